/** Real nodes: what was a finding at some moment is also in the past of the node that saw it, even after that node crashed. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FindingsResponse, IncidentsResponse } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { deadlineMs, fillQueues, queueSettings, run, startGateway, today } from '../compatibility/programs.js';
import { expectInPast } from './fleet/past.js';
import { eventually } from '../support/eventually.js';
import { type NodeProcess, ProcessNetwork } from '../integration/node-process.js';

function untilCauses(node: NodeProcess, causes: readonly string[]): Promise<FindingsResponse> {
  let answer: FindingsResponse | null = null;
  const found = (): string[] => answer?.findings.map(({ cause }) => cause) ?? [];
  const probe = async (): Promise<FindingsResponse | null> => {
    answer = await node.get<FindingsResponse>('/v1/findings');
    return causes.every((cause) => found().includes(cause)) ? answer : null;
  };
  return eventually(() => `the causes include ${causes.join()}, not only ${found().join()}`, probe, deadlineMs);
}

it('a crash loop and a resolved condition are in the past of a node that has crashed since', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const observer = await network.start('observer', [], queueSettings(network, 'observer'));
  const startLooping = (): Promise<NodeProcess> =>
    network.start('looping', [observer.address], queueSettings(network, 'looping'));
  await observer.self();
  fillQueues(observer, { a: 9 });
  for (let crashes = 0; crashes < 2; crashes++) {
    const looping = await startLooping();
    await looping.self();
    await looping.kill();
  }
  await startLooping();
  const moment = await untilCauses(observer, ['crash-loop', 'queue-full']);
  await expectInPast(moment, (path) => observer.get(path));

  fillQueues(observer, { a: 0 });
  const file = join(observer.program.dataDir, 'incidents-recent.json');
  const isSaved = (): boolean => {
    const { incidents = [] } = JSON.parse(existsSync(file) ? readFileSync(file, 'utf8') : '{}') as Partial<
      Pick<IncidentsResponse, 'incidents'>
    >;
    const outcomes = incidents.map(({ finding, outcome }) => `${finding.cause} ${outcome}`);
    return outcomes.includes('queue-full resolved') && outcomes.includes('crash-loop open');
  };
  await eventually('the end of the condition is saved', isSaved, deadlineMs);
  await observer.kill();
  const restarted = network.run(observer.program);
  await expectInPast(moment, (path) => restarted.get(path));

  const { url } = await startGateway(network, today.gateway, [restarted]);
  const { incidents } = JSON.parse(
    (await run(today.cli, ['incidents', '--cause', 'queue-full', '--json', '--url', url])).stdout,
  ) as IncidentsResponse;
  expect(incidents).toMatchObject([{ outcome: 'resolved', worstValue: 9, source: 'observed' }]);
  const { stdout } = await run(today.cli, ['incidents', incidents[0]?.id ?? '', '--url', url]);
  expect(stdout).toMatch(/^observer: Queue a is full\n[^]*\nWhat to do +`starling rules`/);
});
