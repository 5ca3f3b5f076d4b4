/** A host asks its sites as a visitor does, and its peers confirm that the ports can be reached from outside. */
import type {
  ProbeRequest,
  ProbeResult as ServiceProbeResult,
} from '../../services/monitor/src/platform/probes/probes.ts';
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import type { Duration } from './rig/time.ts';

const settings = { STARLING_ENTRANCES: 'notify' };

async function expectTexts(fleet: Fleet, duration: Duration, ...patterns: RegExp[]): Promise<void> {
  await fleet.run(duration);
  expect(fleet.takeTexts(), fleet.describe()).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
}

type Answer = Partial<ServiceProbeResult>;

/** Starts a host with both address families, whose nginx has the given servers. `server.answer` may be replaced. */
async function startHost(servers: string, answer: (request: ProbeRequest) => Answer = () => ({})) {
  const server = { answer, requests: [] as ProbeRequest[] };
  const configure = ({ files }: Machine, text: string): void =>
    files.write('/etc/nginx/nginx.conf', `http { ${text} }`);
  const prepare = (machine: Machine): void => {
    configure(machine, servers);
    machine.node.adapt = (base, process) => {
      const probe = async (request: ProbeRequest): Promise<ServiceProbeResult> => {
        server.requests.push(request);
        const { status = 200, durationMs = 10, ...rest } = server.answer(request);
        await process.sleep(Math.min(durationMs, request.timeoutMs));
        if (durationMs > request.timeoutMs)
          return { outcome: 'response-timeout', status: 0, durationMs: request.timeoutMs, certificate: null };
        const tls = request.target.protocol === 'https' && { certificateFailure: null };
        return {
          outcome: status < 500 ? 'passed' : 'wrong-status',
          status,
          durationMs,
          certificate: null,
          ...tls,
          ...rest,
        };
      };
      const interfaces = () => ({
        eth0: [machine.address, 'fd00::1'].map((address) => ({ address, internal: false })),
      });
      Object.assign(base.machine, { interfaces });
      return { ...base, probes: { ...base.probes, probe } };
    };
  };
  const machines = [{ name: 'web-1', isSender: true, services: [{ ...nginx, ports: [443] }], prepare }];
  const fleet = await Fleet.start({ machines, settings, warmUp: '150s' });
  const host = fleet.machine('web-1');
  return { fleet, server, node: host.node, edit: (text: string) => configure(host, text) };
}

const shop = (body = ''): string => `server { listen 443 ssl; server_name shop.example; ${body} }`;
const nameOf = ({ headers }: ProbeRequest): string => headers?.['host'] ?? '';

it('an allow-list is one warning that outlasts a restart, and a page that refuses everybody is critical', async () => {
  const { fleet, server, node, edit } = await startHost(shop());
  edit(shop('allow 198.51.100.0/24; deny all;'));
  server.answer = () => ({ status: 403 });
  await expectTexts(fleet, '7m', /^Warning: Starling has a new blind spot.*shop\.example on web-1 \(an access rule/s);
  node.restart();
  await expectTexts(fleet, '2m');
  edit(shop());
  server.answer = () => ({});
  await expectTexts(fleet, '6m', /^Resolved: Starling/);
  edit(shop('deny all;'));
  server.answer = () => ({ status: 403 });
  await expectTexts(fleet, '3m', /^Critical: the site shop\.example on web-1 is down.*403/s);
});

it('an upgrade from 0.6.0 pages for a broken site, and not for a site that admits only the loopback address', async () => {
  const { fleet, server, node } = await startHost(shop() + shop().replace('shop', 'admin'));
  node.stop();
  await fleet.run('2s');
  expect(node.storedFiles.delete('entrance-pasts.json')).toBe(true);
  server.answer = (request) => ({ status: nameOf(request) === 'admin.example' ? 403 : 500 });
  node.start();
  await expectTexts(fleet, '4m', /^Critical: the site shop\.example on web-1 is down(?!.*admin)/s);
  expect((await fleet.api('listChecks')).unwatched?.sites).toContainEqual(
    expect.objectContaining({ name: 'admin.example', reason: expect.stringContaining('access rule') }),
  );
});

it('the names of a site take turns, fail together as one incident, and are named when they fail alone', async () => {
  const names = ['shop.example', 'www.shop.example', 'a.example', 'b.example', 'c.example'];
  const body = `server_name ${names.slice(1).join(' ')};`;
  const valid = () => ({ certificateNames: names });
  const { fleet, server, node, edit } = await startHost(shop(`${body} listen [::]:443 ssl;`), valid);
  server.requests.length = 0;
  await expectTexts(fleet, '5m');
  expect(server.requests.map((request) => `${nameOf(request)} ${request.target.host}`).sort()).toEqual(
    [...names, ...Array<string>(4).fill('shop.example')]
      .map((name) => `${name} 10.78.0.1`)
      .concat('shop.example fd00::1')
      .sort(),
  );
  server.answer = () => ({ ...valid(), status: 500 });
  await expectTexts(
    fleet,
    '5m',
    /^Critical: the site shop\.example on web-1 is down(?!.*(?:www|IPv6|[abc]\.example))/s,
  );
  server.answer = valid;
  await expectTexts(fleet, '2m', /^Resolved/);

  node.restart();
  await fleet.run('20s');
  const lost = ['www.shop.example', 'a.example'];
  server.answer = (request) => ({
    certificateNames: names.filter((name) => !lost.includes(name)),
    certificateFailure: lost.includes(nameOf(request)) ? 'certificate-name' : null,
  });
  await expectTexts(fleet, '3m', /^Critical: the site (?:www\.shop|a)\.example on web-1 is down.*for another name/s);
  server.answer = valid;
  await expectTexts(fleet, '3m', /^Resolved/);

  edit(shop(body));
  server.answer = ({ target }) => (target.host === 'fd00::1' ? { outcome: 'refused', status: 0 } : valid());
  await expectTexts(fleet, '7m', /^Warning: the site shop\.example@IPv6 on web-1 .*connection refused/s);
});

it('a new installation names its broken sites once', async () => {
  const servers = ['shop', 'blog', 'wiki'].map((name) => shop().replace('shop', name)).join('');
  const answers: Record<string, Answer> = {
    'shop.example': { status: 500 },
    'blog.example': { certificateFailure: 'certificate-expired' },
  };
  const { fleet, node } = await startHost(servers, (request) => answers[nameOf(request)] ?? {});
  await expectTexts(
    fleet,
    '3m',
    /^Warning: web-1 has 2 sites that were broken.*blog\.example \(an expired certificate\) and shop\.example \(a status/s,
  );
  node.restart();
  await expectTexts(fleet, '6m');
  expect((await fleet.api('getCheck', { params: { id: 'blog.example' } })).check.entrance?.note).toMatch(/expired/);
});

it('a page of 3.5 s that takes 6 s is slow and not down, and two slow minutes send nothing', async () => {
  const { fleet, server } = await startHost(shop(), () => ({ durationMs: 3_500 }));
  await expectTexts(fleet, '3m');
  server.answer = () => ({ durationMs: 6_000 });
  await expectTexts(fleet, '2m');
  server.answer = () => ({ durationMs: 3_500 });
  await expectTexts(fleet, '2m');
  server.answer = () => ({ durationMs: 6_000 });
  await expectTexts(fleet, '5m', /^Warning: the site shop\.example on web-1 is slow.*6\.0 s/s);
});

it('a fast page that takes 12 s is slow too, and a page that never comes is down', async () => {
  const { fleet, server } = await startHost(shop());
  await expectTexts(fleet, '3m');
  server.answer = () => ({ durationMs: 12_000 });
  await expectTexts(fleet, '6m', /^Warning: the site shop\.example on web-1 is slow.*12\.0 s instead of 10 ms/s);
  server.answer = () => ({ durationMs: Number.POSITIVE_INFINITY });
  await expectTexts(fleet, '3m', /Critical: the site shop\.example on web-1 is down/);
});

it('a peer tells of a closed firewall, but takes neither a partition nor a stopped server for one', async () => {
  const fleet = await Fleet.start({
    machines: [
      { name: 'web-1', services: [nginx] },
      { name: 'db-1', isSender: true },
    ],
    settings,
    warmUp: '150s',
  });
  const causesDuring = async (minutes: number): Promise<string[]> => {
    const causes = new Set<string>();
    for (let step = 0; step < 6 * minutes; step++) {
      await fleet.run('10s');
      for (const { cause } of fleet.findings()) causes.add(cause);
    }
    return [...causes];
  };
  const heal = fleet.network.isolate(['web-1']);
  expect(await causesDuring(3)).not.toContain('site-blocked');
  heal();
  await fleet.run('1m');
  fleet.machine('web-1').service('nginx').stop();
  expect(await causesDuring(3)).not.toContain('site-blocked');
  fleet.machine('web-1').service('nginx').start();
  await fleet.run('2m');
  fleet.takeTexts();

  const open = fleet.network.impair({ to: ['web-1'], port: 80 });
  await expectTexts(fleet, '3m', /^Warning: the site web-1:80 cannot be reached from db-1.*port 80.*firewall/s);
  fleet.machine('db-1').node.restart();
  await expectTexts(fleet, '2m');
  open();
  await expectTexts(fleet, '3m', /^Resolved: the site web-1:80 can be reached again/);
});

it('a firewall that fails a balancer too is one incident', async () => {
  const fleet = await Fleet.start({
    machines: [
      { name: 'web-1', services: [nginx] },
      { name: 'lb-1', isSender: true, services: [{ ...nginx, calls: ['web-1:80'] }] },
    ],
    settings,
    warmUp: '4m',
  });
  fleet.network.impair({ to: ['web-1'], port: 80 });
  await expectTexts(fleet, '4m', /^Critical: the site lb-1:80 is down/);
});

it('a node that stalls during its requests does not call a site slow', async () => {
  const { fleet, server, node } = await startHost(shop());
  await expectTexts(fleet, '3m');
  server.answer = () => (node.pause(2_500), { durationMs: 2_500 });
  await fleet.run('6m');
  expect(fleet.takeTexts().join(), fleet.describe()).not.toMatch(/shop\.example/);
});
