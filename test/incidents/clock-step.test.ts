/** Real nodes on loopback. The wall clock of one node is set while that node has a condition. */
import { type EventsResponse, type FindingsResponse, paths } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { deadlineMs, fillQueues, queueSettings } from '../compatibility/programs.js';
import { type NodeProcess, ProcessNetwork } from '../integration/node-process.js';
import { eventually } from '../support/eventually.js';

/** The step stays within the validity of the test certificates. */
const stepMs = -30 * 60_000;
/** Nodes date a record by its age, which they know only roughly on a busy machine. */
const toleranceMs = 10_000;

/** With this script, each SIGURG sets the clock of the process wrong, or right again. */
const steppingClock = `const realNow = Date.now;
  let offsetMs = 0;
  Date.now = () => realNow() + offsetMs;
  process.on('SIGURG', () => (offsetMs = ${stepMs} - offsetMs));`;

/** Waits until the node reports the condition, and reports a wrong clock or none. Returns the start of the condition. */
function startOn(node: NodeProcess, isClockWrong: boolean): Promise<number> {
  const probe = async (): Promise<number | null> => {
    const { findings = [] } = (await node.get<FindingsResponse>(paths.findings)) ?? {};
    const since = findings.find(({ cause }) => cause === 'queue-full')?.since;
    return since && findings.some(({ cause }) => cause === 'clock') === isClockWrong ? Date.parse(since) : null;
  };
  return eventually(`${node.program.name} has the condition, and a wrong clock: ${isClockWrong}`, probe, deadlineMs);
}

it('the start of a finding and its events stay where they are while the clock of its host is wrong', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const start = (name: string, seeds: string[], more = {}): Promise<NodeProcess> =>
    network.start(name, seeds, { ...queueSettings(network, name), ...more });
  const observer = await start('observer', []);
  const NODE_OPTIONS = `--import=data:text/javascript;base64,${Buffer.from(steppingClock).toString('base64')}`;
  const stepping = await start('stepping', [observer.address], { NODE_OPTIONS });
  fillQueues(stepping, { a: 2 });
  const startMs = await startOn(observer, false);

  stepping.signal('SIGURG');
  const late = await start('late', [observer.address]);
  expect(await startOn(observer, true)).toBe(startMs);
  expect(Math.abs((await startOn(late, true)) - startMs)).toBeLessThan(toleranceMs);
  for (const node of [observer, late, stepping]) {
    const { asOf, events } = (await node.get<EventsResponse>(paths.events)) as EventsResponse;
    const agesMs = events.map(({ time }) => Date.parse(asOf.time) - Date.parse(time));
    expect(agesMs.length).toBeGreaterThan(0);
    expect(agesMs.filter((ageMs) => ageMs < -toleranceMs || ageMs > -stepMs / 2)).toEqual([]);
  }

  stepping.signal('SIGURG');
  expect(await startOn(observer, false)).toBe(startMs);
  expect(Math.abs((await startOn(stepping, false)) - startMs)).toBeLessThan(toleranceMs);
});
