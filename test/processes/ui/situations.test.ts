/** What the page says about made-up networks in known situations, and whether everybody can read and use the page. */
import http from 'node:http';
import { type GatewayMessage, paths } from '@starling/contract';
import type { MonitorChangesMessage, MonitorSnapshotMessage } from '@starling/monitor/api';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { nextMessage } from '../../support/web-socket.ts';
import { desktop, expectReadable, phone } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import type { Situation } from './made-up-network.ts';
import { overlapsIn } from './overlaps.ts';
import { type StandIn, startStandIn } from './stand-in.ts';

/** Release 0.1.0 needed 275 kB with gzip, and the first load may be 20 kB larger. */
const maxFirstLoadKilobytes = 295;

let browser: Browser;

async function open(standIn: StandIn, query = '', options: Parameters<typeof openPage>[2] = {}): Promise<Page> {
  const { page, complaints } = await openPage(browser, standIn.url + query, options);
  onTestFinished(async () => {
    await page.context().close();
    // On a busy machine, a stand-in for 1,000 nodes may answer later than the gateway waits. The page then asks again.
    expect(complaints.filter((complaint) => !complaint.includes('status of 502'))).toEqual([]);
  });
  await page.getByTestId(query.includes('page=network') ? 'answers' : 'headline').waitFor();
  return page;
}

/** Starts a made-up network for the tests of the enclosing `describe`. */
function shareStandIn(nodes: number, situation: Situation): () => StandIn {
  let standIn: StandIn;
  beforeAll(async () => void (standIn = await startStandIn({ nodes, situation, seed: 1 })));
  afterAll(() => standIn?.close());
  return () => standIn;
}

const waitForText = (page: Page, selector: string, hasText: RegExp): Promise<void> =>
  page.locator(selector, { hasText }).first().waitFor();

async function bottomOf(page: Page, selector: string): Promise<number> {
  const box = await page.locator(selector).boundingBox();
  return box === null ? Number.NaN : box.y + box.height;
}

/** Returns the names of the boxes and arrows of the picture that have a mark. */
function markedAs(page: Page, mark: string): Promise<(string | null)[]> {
  return page
    .locator(`[data-mark=${mark}]`)
    .evaluateAll((items) => items.map((item) => item.getAttribute('data-box') ?? item.getAttribute('data-arrow')));
}

function transferredBytes(url: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const request = http.get(url, { headers: { 'accept-encoding': 'gzip' } }, (response) => {
      let bytes = 0;
      response.on('data', (chunk: Buffer) => (bytes += chunk.length)).on('end', () => resolve(bytes));
    });
    request.on('error', reject);
  });
}

describe.skipIf(browserSkipReason !== '')(`The page${browserSkipReason}`, () => {
  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => closeBrowser(browser));

  it.each<[Situation, RegExp, RegExp]>([
    ['partition', /^5 machines are cut off \(since/, /5 machines are cut off.*region us-east-2/s],
    ['cut-off', / is cut off from all 9 other machines \(since .*\)\.$/, /cut off from all 9/],
  ])('says in one row what is wrong: %s', async (situation, headline, cause) => {
    const standIn = await startStandIn({ nodes: 10, situation, seed: 1 });
    onTestFinished(() => standIn.close());
    const page = await open(standIn, '?view=map');
    // The findings of the other side of a partition arrive with the gateway's first comparison of views.
    await expect
      .poll(
        () =>
          page
            .getByTestId('headline')
            .textContent()
            .then((text) => text?.trim()),
        { timeout: 30_000 },
      )
      .toMatch(headline);
    // That comparison also removes the note about silent nodes, which the headline does not mention.
    await expect
      .poll(() => page.locator('[data-cause]').allInnerTexts(), { timeout: 30_000 })
      .toEqual([expect.stringMatching(cause)]);
  });

  it('shows the network at a moment from before the page was opened', async () => {
    const standIn = await startStandIn({ nodes: 10, situation: 'died-last-night', seed: 1 });
    onTestFinished(() => standIn.close());
    const at = (hoursAgo: number) => new Date(Date.now() - hoursAgo * 3_600_000).toISOString();
    const page = await open(standIn, `?view=map&at=${at(11)}`);
    const headline = page.getByTestId('headline');
    await headline.getByText('All 10 machines report.').waitFor();
    expect(await page.title()).toMatch(/^1 needs attention/);
    // Its text changes every second.
    expect(await page.getByTestId('live-state').getAttribute('role')).toBeNull();
    expect(await page.getByTestId('live-state').innerText()).toMatch(/^11 h .* ago$/);
    // Ten hours ago, one of them died.
    const timeline = page.getByRole('slider', { name: 'Time shown' });
    const { x = 0, y = 0, width = 0 } = (await timeline.boundingBox()) ?? {};
    await page.mouse.click(x + width * (1 - 8 / 24), y + 8);
    await headline.getByText(/ is missing \(since .*\)\.$/).waitFor();
    expect(await page.getByTestId('live-state').innerText()).toMatch(/^[78] h .* ago$/);
  });

  describe('of a shop with a dead web server, dead cluster DNS and a memory leak', () => {
    const standIn = shareStandIn(6, 'shop-bad-day');

    it('has faults, services, machines and the gossip on the first screen, within the budget of the first load', async () => {
      const files = [standIn().url];
      const before = (fresh: Page): Promise<unknown> =>
        Promise.resolve(
          fresh.on('request', (request) => request.url().includes('/assets/') && files.push(request.url())),
        );
      const page = await open(standIn(), '', { before });
      await waitForText(page, '[data-testid=trace-sentence]', /^A record of \S+ reaches all machines in \d+ ms\.$/);
      await page.locator('[data-testid=gossip-graph] canvas').waitFor();
      expect(await page.locator('[data-cause]').allInnerTexts()).toEqual([
        expect.stringMatching(/shop is down; nginx .* just before\s+connection refused; it runs on web-1\s+since \d/s),
        expect.stringMatching(
          /cluster DNS fails on all machines.*since \d.*Changed 1 min before.*coredns was rolled out/s,
        ),
        expect.stringMatching(/app-2: memory will run out in .*since \d.*checkout\.service was restarted/s),
      ]);
      await waitForText(page, '[data-check="Cluster DNS"][data-state=down]', /no answer/);
      expect(await page.locator('[data-check][data-state=up] .name').allInnerTexts()).toEqual([
        'API server',
        'Service addresses',
      ]);
      await waitForText(page, '[data-node-name=web-1]', /up \d+ d · ports 80, 443 closed · port 22/);
      await waitForText(page, '[data-node-name=app-2] .of-memory.warning', /Last hour: from (49|50) % to [78]\d %/);
      await waitForText(page, '[data-service="kube-system/coredns"]', /0 of 2 ready/);
      expect(await page.locator('[data-machine] .trace').allInnerTexts()).toContain('starts here');
      const graph = await page.getByTestId('gossip').boundingBox();
      expect(graph?.y).toBeGreaterThan(await bottomOf(page, '[data-cause=running-out]'));
      expect(graph?.width).toBeGreaterThan(0.6 * desktop.width);
      const bytes = await Promise.all(files.map(transferredBytes));
      expect(bytes.reduce((sum, size) => sum + size) / 1_000).toBeLessThan(maxFirstLoadKilobytes);
      await expectReadable(page);

      await page.locator('[data-cause=cluster-dns] .item').press('Enter');
      await waitForText(page, '[data-testid=chain]', /cluster DNS/i);
    });

    it('leads from the leak to its chart with a forecast, and zooms all charts together', async () => {
      const page = await open(standIn(), '?view=map&range=15m');
      await page.locator('[data-cause=running-out] .item').click();
      const memory = page.getByTestId('chart').first();
      await memory.filter({ hasText: /^Memory.*median of others.*forecast\s*full at \d\d:\d\d/s }).waitFor();
      const titles = await page.getByTestId('chart').locator('strong').allInnerTexts();
      expect(titles).toEqual(expect.arrayContaining(['CPU by mode', 'Memory by state', 'Limits of the kernel']));
      expect(titles).not.toContain('Disk /dev/shm');
      await waitForText(page, '.findings', /cluster DNS fails on all machines/);
      await waitForText(
        page,
        '[data-testid=roles]',
        /Kubernetes\s*cordoned.*taint node\.kubernetes\.io\/unschedulable/s,
      );
      await expectReadable(page);
      const description = (): Promise<string | null> => memory.getByRole('img').getAttribute('aria-label');
      const plot = page.locator('[data-title=CPU] .u-over');
      await plot.dragTo(plot, { sourcePosition: { x: 40, y: 50 }, targetPosition: { x: 100, y: 50 }, steps: 4 });
      await expect.poll(description, { timeout: 30_000 }).toMatch(/^Memory: used from [67]\d\.\d % to [67]\d\.\d %/);
      expect(await memory.innerText()).not.toContain('forecast');
    });

    it('leads in three steps of the keyboard to an incident of last week, with its chart', async () => {
      const page = await open(standIn(), '?view=map');
      await page.getByRole('link', { name: 'Incidents' }).press('Enter');
      await page.getByRole('button', { name: 'Month', exact: true }).press('Enter');
      const link = page.getByRole('link', { name: /db-1.* full/ });
      await link.waitFor();
      await expectReadable(page);
      await link.press('Enter');
      await page.getByRole('img', { name: /^Disk \/srv\/data: used from 6\d\.\d % to 9\d\.\d %/ }).waitFor();
      expect(await page.getByTestId('incidents').innerText()).toMatch(
        /Resolved\s+from .*5 h 31 min.*sent by ops-1 to slack.*Changes.*restore-dump\.service was started on db-1/s,
      );
      await waitForText(page, '[data-testid=chart]', /values at .*used\s*9\d\.\d %/s);
      await expectReadable(page);
    });
  });

  it.each<[Situation, RegExp[], string[]]>([
    ['tiers', [/postgres on postgres-\S+ is down(?=.*port 5432 ).*api-\S+ and checkout-/s], ['postgres']],
    [
      'shop-path',
      [/checkout is down.*app-1 cannot reach port 5432 .*nftables\.service was restarted.*on app-1: nc -vz db-1 5432/s],
      ['checkout on app-1 needs postgresql on db-1'],
    ],
    [
      'shop-workload',
      [/payments is down.*shop\/pay is down.*0 of 2 pods.*was rolled out.*kubectl -n shop describe pods pay/s],
      ['pay'],
    ],
    [
      'shop-two-faults',
      [/shop is down.*postgresql on db-1 is down.*checkout.*database/s, /app-2: memory .*was restarted/s],
      ['postgresql'],
    ],
  ])('has a card for each incident, and marks the cause in the picture: %s', async (situation, cards, causes) => {
    // A fleet of this size has a box for each pool. A shop always has six machines.
    const standIn = await startStandIn({ nodes: 40, situation, seed: 1 });
    onTestFinished(() => standIn.close());
    const page = await open(standIn);
    await page.locator('[data-box]').first().waitFor();
    expect(await page.locator('[data-cause]').allInnerTexts()).toEqual(
      cards.map((card) => expect.stringMatching(card)),
    );
    expect(await markedAs(page, 'cause')).toEqual(causes);
    expect(await overlapsIn(page)).toEqual([]);
  });

  it('shows one namespace at an address of its own, and the pods of a workload', async () => {
    const standIn = await startStandIn({ nodes: 6, situation: 'shop-workload', seed: 1 });
    onTestFinished(() => standIn.close());
    const page = await open(standIn, '?namespace=starling');
    await waitForText(page, '[data-testid=headline]', /^No outage is known in the namespace starling\.$/);
    await waitForText(page, '[data-testid=service-count]', /^1 of 1 work$/);
    await page.getByRole('link', { name: 'Show all namespaces (1 more incident)' }).click();
    await page.getByTestId('services').getByRole('link', { name: 'shop/pay' }).click();
    await waitForText(
      page,
      '[data-testid=pods]',
      /ImagePullBackOff\s*app-1\s*2\s*main: OOMKilled, code 137.*limit 500m/s,
    );
    await expectReadable(page);
    await page.getByRole('link', { name: 'namespace shop' }).click();
    await waitForText(page, '[data-testid=service-count]', /^2 of 4 work$/);
    expect(new URL(page.url()).search).toBe('?namespace=shop');
    expect(
      await page.locator('[data-check]').evaluateAll((rows) => rows.map((row) => row.getAttribute('data-check'))),
    ).toEqual(['payments']);
  });

  it('lists a forecast first among what runs out next', async () => {
    const standIn = await startStandIn({ nodes: 6, situation: 'shop-leak', seed: 1 });
    onTestFinished(() => standIn.close());
    const page = await open(standIn);
    await waitForText(page, '[data-testid=outlook]', /Runs out next\s*app-2: memory\s*full in 1\d min/);
    expect(await page.locator('[data-testid=outlook] .what', { hasText: 'app-2: memory' }).count()).toBe(1);
  });

  describe('of a shop with a dead database', () => {
    const standIn = shareStandIn(6, 'shop-database');

    it('shows one card and the paths to the victims, in a picture whose boxes stand where they stood before', async () => {
      const healthy = await startStandIn({ nodes: 6, situation: 'shop', seed: 1 });
      onTestFinished(() => healthy.close());
      const placesOf = async (page: Page): Promise<unknown> => {
        await page.locator('[data-box]').first().waitFor();
        return page.locator('[data-box]').evaluateAll((boxes) => boxes.map((box) => box.getAttribute('style')));
      };
      const calm = await open(healthy);
      const before = await placesOf(calm);
      await waitForText(calm, '[data-testid=outlook]', /Last incident.*\/srv\/data.*was restarted/s);
      await expectReadable(calm);
      const page = await open(standIn());
      expect(await placesOf(page)).toEqual(before);
      expect(await page.locator('[data-cause]').allInnerTexts()).toEqual([
        expect.stringMatching(
          /shop is down.*postgresql on db-1 is down.*checkout.*ause: port 5432 .*Changed just before, on db-1: postgresql-16 .*journalctl -u postgresql\.service/s,
        ),
      ]);
      expect(await markedAs(page, 'affected')).toEqual(
        expect.arrayContaining([
          'nginx on web-1 needs checkout on app-1',
          'checkout on app-1 needs postgresql on db-1',
        ]),
      );
      expect(await page.locator('.victim').allInnerTexts()).toContainEqual(expect.stringMatching(/^checkout\s/));
      const unaffected = page.locator('[data-arrow="checkout on app-2 needs postfix on mail-1"]');
      expect(await unaffected.getAttribute('data-mark')).toBeNull();
      await expectReadable(page);
    });

    it('shows the log lines of a report as text', async () => {
      const evidence = [{ text: 'postgresql on db-1 does not run', lines: ['FATAL: <b>no space</b>'] }];
      const before = async (fresh: Page): Promise<void> => {
        await fresh.route('**/v1/incidents/*/report', async (route) => {
          const json = await (await route.fetch()).json();
          await route.fulfill({ json: { ...json, report: { ...json.report, evidence } } });
        });
      };
      const { page, complaints } = await openPage(browser, standIn().url, { before });
      await page.getByRole('link', { name: 'Report' }).click();
      await waitForText(page, '[data-testid=evidence]', /postgresql on db-1 does not run\s*FATAL: <b>no space<\/b>/);
      await page.context().close();
      expect(complaints).toEqual([]);
    });

    it('finds a unit and its incident by the search, and shows who needs the unit', async () => {
      const page = await open(standIn(), '?search=postgres');
      await waitForText(page, '[data-testid=search-results] [data-testid=incident-row]', /postgresql on db-1 is down/);
      await page.getByRole('searchbox').press('Enter');
      await waitForText(page, 'h1', /^postgresql on db-1$/);
      await waitForText(page, '[data-testid=neighbours]', /Needed by.*checkout\.service on app-1/s);
      await waitForText(page, 'article', /Incidents.*postgresql on db-1 is down.*Changes.*postgresql-16 was upgraded/s);
    });

    it('leads by keyboard to the timeline of the incident, to a service and to a machine', async () => {
      const page = await open(standIn());
      await page.getByRole('link', { name: 'Report' }).press('Enter');
      await waitForText(page, 'h1', /^\w+ is down, (?:probably )?because postgresql on db-1 is down$/);
      await waitForText(page, '[data-testid=overview]', /ause: port 5432 .*postgresql-16 /s);
      await waitForText(page, '[data-testid=advice]', /journalctl -u postgresql\.service/);
      await waitForText(
        page,
        '[data-testid=chain]',
        /shop.*nginx.*web-1, port 443.*app-\d, port 8080.*postgresql.*Cause: /s,
      );
      await waitForText(page, '[data-testid=axis]', /Changes.*upgraded.*People.*alert sent by ops-1/s);
      await waitForText(page, '[data-testid=chart]', /Failed probes of shop\s*failing\s*100/);
      await expectReadable(page);
      await page.keyboard.press('Escape');
      await page.locator('[data-box=shop]').press('Enter');
      await waitForText(
        page,
        'article',
        /is down, (?:probably )?because postgresql on db-1 is down.*certificate until .* \(59 days\).*30 days\s*99\.9\d %/s,
      );
      await expectReadable(page);
      await page.keyboard.press('Escape');
      await page.locator('[data-node-name=app-1]').getByRole('link').press('Enter');
      await waitForText(
        page,
        '[data-testid=roles]',
        /Serves.*checkout :8080.*Needs.*5432 on db-1 fails.*Needed by.*web-1/s,
      );
    });
  });

  it('has the charts of a machine that died an hour ago, on a phone, and says why some are missing', async () => {
    const standIn = await startStandIn({ nodes: 6, situation: 'four-faults', seed: 1 });
    onTestFinished(() => standIn.close());
    const page = await open(standIn, '', { viewport: phone, isMobile: true, hasTouch: true });
    await page.getByText('slow or faulty connection').waitFor();
    await page.locator('[data-testid=node-row][data-state=failed]').tap();
    await page.locator('[data-title=CPU] canvas').waitFor();
    expect(await page.getByRole('button', { pressed: true }).innerText()).toBe('6 h');
    await waitForText(page, 'li', /Disk I\/O.*The others keep these values for 15 minutes only/);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(phone.width);
  });

  // Above 100 nodes the views have the elements of any larger network. On a busy machine, the updates of 1,000 nodes
  // would leave the browser no time for the checks.
  it('has a map, a list and a graph of a large network that everybody can read', async () => {
    const standIn = await startStandIn({ nodes: 150, situation: 'two-causes', seed: 1 });
    onTestFinished(() => standIn.close());
    const page = await open(standIn);
    await page.locator('[data-cause=io-pressure] .item').click();
    await page.getByTestId('map').waitFor();
    await expectReadable(page);
    await page.keyboard.press('v');
    await page.getByTestId('table').waitFor();
    await expectReadable(page);
    await page.getByRole('link', { name: 'Network', exact: true }).click();
    await page.getByTestId('reach-curve').waitFor();
    await page.locator('[data-testid=place] button', { hasText: /us-east-2b 37\s*3 need attention/ }).click();
    await page.locator('[data-testid=place] [aria-expanded=true]').waitFor();
    await expectReadable(page);
  });

  it('says how branches are attached, and leads with the keyboard from a machine to its verified key', async () => {
    const standIn = await startStandIn({ nodes: 11, situation: 'branches', seed: 1 });
    onTestFinished(() => standIn.close());
    const page = await open(standIn, '?page=network');
    await waitForText(page, '[data-testid=answers]', /shop-graz reaches the rest only through graz-1\./);
    expect(await page.getByTestId('answers').innerText()).toMatch(
      /Behind a router: shop-bremen, shop-graz and shop-lyon.*over TCP: lyon-\d \(2 of 4\).*UDP gets no answer/s,
    );
    await expect
      .poll(() => page.locator('[data-machine=vps-1]').innerText(), { timeout: 30_000 })
      .toMatch(/% · [\d.]+ s.*this view/s);
    await page.locator('[data-machine=lyon-1] a').press('Enter');
    await expect
      .poll(() => page.getByTestId('proof').innerText())
      .toMatch(/Ed25519 key\s+(?:[\da-f]{4}\s){16}.*Verified.*vps-1 TCP \(UDP gets no/s);
    await expectReadable(page);
    await page.keyboard.press('Escape');
    await page.locator('[data-machine=lyon-1] a:focus').waitFor();
  });

  describe('with 1,000 nodes, 67 of them in trouble', () => {
    const standIn = shareStandIn(1_000, 'two-causes');

    it('gets a stream that begins with less than 300 kB, and then has less than 100 kB/s', async () => {
      const socket = new WebSocket(`${standIn().url.replace('http', 'ws')}${paths.stream}`);
      onTestFinished(() => socket.terminate());
      let kilobytes = () => 0;
      socket.once('upgrade', ({ socket: { bytesRead }, socket: connection }) => {
        kilobytes = () => (connection.bytesRead - bytesRead) / 1_000;
      });
      await nextMessage<MonitorSnapshotMessage>(socket);
      const firstKilobytes = kilobytes();
      // The clock of the made-up network jumps with its first delivery, so the period begins with the first changes.
      let startMs: number | undefined;
      let seconds = 0;
      await new Promise<void>((resolve) =>
        socket.on('message', (data: Buffer) => {
          const message = JSON.parse(data.toString()) as MonitorChangesMessage | GatewayMessage;
          if (message.type !== 'changes') return;
          startMs ??= Date.parse(message.asOf.time);
          seconds = (Date.parse(message.asOf.time) - startMs) / 1_000;
          if (seconds >= 3) resolve();
        }),
      );
      const perSecond = (kilobytes() - firstKilobytes) / seconds;
      expect(firstKilobytes).toBeLessThan(300);
      expect(perSecond).toBeLessThan(100);
    });

    it('has every cause on the first screen, and leads from a cause to the map and to a chart', async () => {
      const page = await open(standIn());
      expect(await page.getByTestId('headline').innerText()).toMatch(/^9 machines are missing.*; 48 other problems/s);
      const causes = [/9 machines are missing/, /48 machines wait for their disks/, /10 machines are silent/];
      expect(await page.locator('[data-cause]').allInnerTexts()).toEqual(
        causes.map((cause) => expect.stringMatching(cause)),
      );
      // The second size is a desktop at a zoom of 200 %.
      for (const viewport of [phone, { width: desktop.width / 2, height: desktop.height / 2 }, desktop]) {
        await page.setViewportSize(viewport);
        expect(await overlapsIn(page)).toEqual([]);
        expect(await bottomOf(page, '[data-cause=missing]')).toBeLessThanOrEqual(viewport.height);
      }
      await page.locator('[data-cause=io-pressure] .item').click();
      await page.getByTestId('map').waitFor();
      await page.locator('[data-cause] .nodes button').first().click();
      await page.getByTestId('chart').first().getByText('median of others').waitFor();
    });

    it('can be used with the keyboard alone, also in a browser that cannot draw the graph', async () => {
      const withoutCanvas = (fresh: Page): Promise<unknown> =>
        fresh.addInitScript(() => (HTMLCanvasElement.prototype.getContext = () => null));
      const page = await open(standIn(), '?view=list&search=nobody', { before: withoutCanvas });
      const press = (name: string): Promise<void> => page.locator('button', { hasText: name }).press('Enter');
      await page.getByText('None of the 1,000 machines matches “nobody”.').waitFor();
      await press('Clear search');
      await page.keyboard.press('/');
      await page.keyboard.insertText('disks');
      await page.getByText('48 of 1,000 match').waitFor();
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('ArrowDown');
      const name = await page.locator('[data-row-link]:focus').textContent();
      await page.keyboard.press('Enter');
      expect(await page.locator('[data-testid=node-panel] h1').innerText()).toBe(name);
      await page.keyboard.press('Escape');
      await page.locator('[data-row-link]:focus').waitFor();

      const versions = await page.locator('button', { hasText: '2 versions' }).getAttribute('title');
      expect(versions).toMatch(/^Versions are mixed: 0\.2\.0 on \d+ machines; 0\.1\.0 on /);
      await press('2 versions');
      await expect.poll(() => page.locator('input[type=search]').inputValue()).toBe('-0.2.0');

      // Escape clears the search of a menu and then closes the menu, and does not also return to the present.
      await page.locator('[role=slider]').press('ArrowLeft');
      await press('Map');
      await page.getByRole('button', { name: 'Choose a metric' }).press('Enter');
      await page.locator('[role=menu] input:focus').waitFor();
      await page.keyboard.press('v');
      await page.keyboard.press('Escape');
      await expect.poll(() => page.locator('[role=menu] input').inputValue()).toBe('');
      await page.keyboard.press('Escape');
      await page.locator('[role=menu]').waitFor({ state: 'detached' });
      expect([await page.locator('button.live').count(), await page.getByTestId('map').count()]).toEqual([1, 1]);
    });
  });
});
