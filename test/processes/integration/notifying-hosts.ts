/** Three real nodes with a rule on a queue, of which some send notifications. */
import { execFile } from 'node:child_process';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { FindingsResponse } from '@starling/monitor/api';
import { expect, onTestFinished } from 'vitest';
import { noRules } from '../../support/cluster-process.ts';
import { type NodeProcess, ProcessNetwork } from './node-process.ts';

export const poll = { timeout: 90_000, interval: 250 };
const command = join(import.meta.dirname, '../../../services/cli/bin/starling.mjs');

/** Three hosts, of which the first `senders` notify these addresses. */
export async function startHosts(senders: number, addresses: readonly string[]) {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const [rules, textFiles] = [join(network.folder, 'rules.json'), join(network.folder, 'metrics')];
  const own = { queue: { metric: 'queue', above: 10, critical: 20, text: 'The queue is long' } };
  writeFileSync(
    rules,
    JSON.stringify({ ...(JSON.parse(noRules) as object), ...own, 'notifications-failing': undefined }),
  );
  mkdirSync(textFiles);
  /** The queue is on the first host. */
  const setQueue = (length: number) => {
    writeFileSync(join(textFiles, 'next'), `queue ${length}\n`);
    renameSync(join(textFiles, 'next'), join(textFiles, 'queue.prom'));
  };
  // A rule that matches nothing would be a finding.
  setQueue(0);
  const hosts: NodeProcess[] = [];
  for (let i = 0; i < 3; i++)
    hosts.push(
      await network.start(
        `host-${i + 1}`,
        hosts.slice(0, 2).map(({ address }) => address),
        {
          STARLING_RULES: rules,
          STARLING_SAMPLE_INTERVAL: '1s',
          STARLING_API_PLAINTEXT: 'true',
          ...(i === 0 && { STARLING_TEXTFILES: textFiles }),
          ...(i < senders && { STARLING_NOTIFY: addresses.join() }),
        },
      ),
    );
  for (const host of hosts)
    await expect.poll(() => get(host, '/v1/self'), poll).toMatchObject({ counts: { alive: 3 } });
  return { network, hosts: hosts as [NodeProcess, NodeProcess, NodeProcess], setQueue };
}

const urlOf = ({ program }: NodeProcess) => `http://127.0.0.1:${program.apiPort}`;
export const get = <T>(host: NodeProcess, path: string) =>
  fetch(`${urlOf(host)}${path}`).then(
    (answer) => answer.json() as Promise<T>,
    () => null,
  );
export const findingsOf = async (host: NodeProcess) =>
  (await get<FindingsResponse>(host, '/v1/findings'))?.findings ?? [];
export const starling = async (host: NodeProcess, ...args: string[]) =>
  (await promisify(execFile)(process.execPath, [command, ...args, '--url', urlOf(host)])).stdout;
