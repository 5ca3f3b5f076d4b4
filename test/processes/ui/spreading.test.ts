/** Tests in a real browser that the page "Network" shows how a record really travels between three real nodes. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { deadlineMs, startGateway, today } from '../compatibility/programs.ts';
import { openUdpRelay } from '../conformance/udp-relay.ts';
import { ProcessNetwork } from '../integration/node-process.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';

const linkDelayMs = 200;

describe.skipIf(browserSkipReason !== '')(`The page "Network"${browserSkipReason}`, () => {
  it('shows the delay of one slow link only for the machine behind that link', async () => {
    const [network, browser] = await Promise.all([ProcessNetwork.open(), launchBrowser()]);
    onTestFinished(async () => void (await Promise.all([closeBrowser(browser), network.close()])));
    const [hubPort, farPort, unusedPort] = await freePorts(3);
    const hubAddress = `127.0.0.1:${hubPort}`;
    const relay = await openUdpRelay(hubAddress, { delayMs: linkDelayMs });
    onTestFinished(() => relay.close());
    // No node advertises a working address, so the only connections are those to the seeds.
    const settings = { STARLING_ADVERTISE: `127.0.0.1:${unusedPort}`, STARLING_TRACES: 'true' };
    const hub = await network.start('hub', [], { ...settings, STARLING_LISTEN: hubAddress });
    await hub.self();
    await Promise.all([
      network.start('near', [hubAddress], settings),
      network.start('far', [relay.address], { ...settings, STARLING_LISTEN: `127.0.0.1:${farPort}` }),
    ]);
    const { url } = await startGateway(network, today.gateway, [hub]);

    const { page, complaints } = await openPage(browser, `${url}/?page=network`);
    await page.locator('[data-machine=far] a').waitFor();
    await page.getByLabel('Signed by').selectOption({ label: 'near' });
    const readArrivals = async (): Promise<unknown> => {
      const rows = await page.locator('[data-origin=near] [data-arrival]').allInnerTexts();
      return rows.map((row) => {
        const [machine, delay = '', via, hops] = row.split('\t');
        const delayMs = Number.parseFloat(delay.replace('<', '')) * (delay.endsWith(' ms') ? 1 : 1_000);
        return { machine, via, hops, slowLinks: Math.round(delayMs / linkDelayMs) };
      });
    };
    await expect.poll(readArrivals, { timeout: deadlineMs }).toEqual([
      { machine: 'hub', via: 'near', hops: '1', slowLinks: 0 },
      { machine: 'far', via: 'hub', hops: '2', slowLinks: 1 },
    ]);
    await page
      .locator('[data-machine=far]')
      .getByText(/\+[12]\d\d ms/)
      .waitFor();
    await page.getByText(/^A record of near reaches all machines in [12]\d\d ms\.$/).waitFor();
    expect(complaints).toEqual([]);
  });
});
