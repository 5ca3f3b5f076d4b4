/** A sender of the last release beside today's sender must neither repeat nor lose a cause or a victim. */
import { renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { it } from 'vitest';
import { ProcessNetwork } from '../integration/node-process.ts';
import type { ReceivedNotification } from '../integration/notification-server.ts';
import { noRules } from '../../support/cluster-process.ts';
import { deadlineMs, queueSettings, today } from './programs.ts';
import { released } from './released-build.ts';
import { lastRelease, skipReason } from './releases.ts';

const poll = { timeout: deadlineMs, interval: 250 };
/** The names of these rules make the second finding a victim of the first. */
const rules = {
  ...(JSON.parse(noRules) as object),
  'disk-stalled': { metric: 'test_fault', above: 0, critical: 0.5, over: '0s', keep: '0s', text: 'disk' },
  'job-failed': { metric: 'test_fault', above: 0, text: 'job' },
};

it.skipIf(skipReason !== '')(
  `a cause and its victim are each sent once beside a sender of ${lastRelease}${skipReason}`,
  { timeout: 300_000 },
  async ({ expect, onTestFinished }) => {
    const network = await ProcessNetwork.open();
    const received: string[] = [];
    let accepted = ['old-1', 'new-1'];
    const webhook = createServer((request, response) => {
      void json(request).then((body) => {
        const { sender, status, findings } = body as ReceivedNotification;
        if (!accepted.includes(sender)) return void response.writeHead(503).end();
        received.push(
          ...findings.filter(({ text }) => text in { disk: 0, job: 0 }).map(({ text }) => `${status} ${text}`),
        );
        response.end();
      });
    });
    await new Promise<void>((resolve) => webhook.listen(0, '127.0.0.1', resolve));
    onTestFinished(async () => {
      await network.close();
      webhook.close().closeAllConnections();
    });
    const notify = { STARLING_NOTIFY: `http://127.0.0.1:${(webhook.address() as AddressInfo).port}` };
    const oldProgram = await network.prepare('old-1', [], { ...queueSettings(network, 'old-1'), ...notify });
    const oldNode = network.run({ ...oldProgram, script: released.node });
    const settings = {
      ...queueSettings(network, 'new-1'),
      ...notify,
      STARLING_RULES: join(network.folder, 'faults.json'),
    };
    writeFileSync(settings.STARLING_RULES, JSON.stringify(rules));
    const newNode = network.run({
      ...(await network.prepare('new-1', [oldNode.address], settings)),
      script: today.node,
    });
    const setFault = (value: number): void => {
      const file = join((settings as Record<string, string>)['STARLING_TEXTFILES'] ?? '', 'fault');
      writeFileSync(file, `test_fault ${value}\n`);
      renameSync(file, `${file}.prom`);
    };
    const view = (): Promise<MonitorNodesResponse | null> => newNode.get<MonitorNodesResponse>('/v1/nodes');
    const expectAll = (...statuses: string[]): Promise<void> =>
      expect
        .poll(() => [...received].sort(), poll)
        .toEqual(statuses.flatMap((status) => [`${status} job`, `${status} disk`]).sort());
    await expect.poll(view, poll).toMatchObject({ counts: { alive: 2 } });

    setFault(1);
    await expectAll('begun');
    expect((await view())?.findings).toContainEqual(expect.objectContaining({ text: 'job', role: 'affected' }));
    // The old sender ends only what it knows as announced, and the new sender must not repeat that end.
    accepted = ['old-1'];
    setFault(0);
    await expectAll('begun', 'ended');
    accepted = ['old-1', 'new-1'];
    setFault(1);
    await expectAll('begun', 'ended', 'begun');
  },
);
