/** `npm run search -- --monitor`: plays the seeds, and prints the violations and the scores. */
import { writeFileSync } from 'node:fs';
import { monitorScenarioOf } from './generator.ts';
import type { History } from './history.ts';
import { judge, properties, type Property, type Verdict } from './judge.ts';
import { play, type Scenario } from './scenario.ts';

/** Returns the steps, the accepted settings and the reports, in the order of time. */
function describeRun({ senders, sampleSeconds, steps }: Scenario, { settings, reports }: History): string {
  const events = [
    ...steps.map(({ at, act, on, until, by }) => ({
      at,
      text: `step  ${act} ${on}${by === undefined ? '' : ` by ${by} s`}${until === undefined ? '' : `, until ${until} s`}`,
    })),
    ...settings.map(({ at, host, type, name }) => ({ at, text: `set   ${host} accepts the ${type} ${name}` })),
    ...reports.map(({ at, receiver, sender, status, id, note, endNote, sentence }) => ({
      at,
      text: `${receiver.replace('.example', '').padEnd(6)}${status} ${id}${note === undefined ? '' : ` (${[note, endNote].join(' ').trim()})`} from ${sender}: ${sentence}`,
    })),
  ].sort((a, b) => a.at - b.at);
  const lines = events.map(({ at, text }) => `${at.toFixed(0).padStart(5)} s  ${text}`);
  const pace = sampleSeconds === undefined ? 'as by default' : `every ${sampleSeconds} s`;
  return [`The first ${senders} hosts are senders. The nodes measure ${pace}.`, ...lines].join('\n');
}

/** Removes steps, one at a time, for as long as the property is still violated. */
async function shrink(scenario: Scenario, property: Property): Promise<Scenario> {
  let smallest = scenario;
  for (const step of [...scenario.steps].reverse()) {
    const candidate = { ...smallest, steps: smallest.steps.filter((other) => other !== step) };
    const { violations } = judge(await play(candidate));
    if (violations.some((violation) => violation.property === property)) smallest = candidate;
  }
  return smallest;
}

/** Resolves to true if no property is violated. */
export async function replayMonitorSeed(seed: number, shrinks: boolean): Promise<boolean> {
  let scenario = monitorScenarioOf(seed);
  let history = await play(scenario);
  const [first] = judge(history).violations;
  if (shrinks && first !== undefined) {
    scenario = await shrink(scenario, first.property);
    history = await play(scenario);
  }
  console.log(`${JSON.stringify(scenario)}\n\n${describeRun(scenario, history)}\n`);
  for (const { property, text } of judge(history).violations) console.log(`${property}: ${text}`);
  return first === undefined;
}

/** Resolves to true if no property is violated. */
export async function searchMonitorSeeds(
  seeds: readonly number[],
  jsonPath: string | undefined,
  onStory: (seed: number, story: string) => void,
): Promise<boolean> {
  const verdicts: Verdict[] = [];
  const failures: object[] = [];
  for (const seed of seeds) {
    const scenario = monitorScenarioOf(seed);
    const history = await play(scenario).catch((cause: unknown) => {
      throw new Error(`Seed ${seed} could not be played.`, { cause });
    });
    const story = describeRun(scenario, history);
    onStory(seed, story);
    const verdict = judge(history);
    const { violations } = verdict;
    verdicts.push(verdict);
    if (violations.length > 0) failures.push({ scenario, violations, story: story.split('\n') });
    for (const { property, text } of violations) console.log(`seed ${seed}, ${property}: ${text}`);
  }
  const scores = scoresOf(verdicts);
  const cpuSeconds = (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
  console.log(`\n${failures.length} of ${seeds.length} seeds failed, in ${cpuSeconds.toFixed(0)} s of CPU time.`);
  for (const { name, passed, trials, meaning } of scores)
    console.log(`${name.padEnd(9)}${passed} of ${trials} ${meaning}`);
  const summary = { from: seeds[0], seeds: seeds.length, cpuSeconds, scores, failures };
  if (jsonPath !== undefined) writeFileSync(jsonPath, `${JSON.stringify(summary, null, 2)}\n`);
  return failures.length === 0;
}

interface Score {
  readonly name: string;
  readonly passed: number;
  readonly trials: number;
  readonly meaning: string;
}

function scoresOf(verdicts: readonly Verdict[]): Score[] {
  const scores = Object.entries(properties).map(([name, meaning]) => {
    const trials = verdicts.flatMap((verdict) => verdict.trials).filter(({ property }) => property === name);
    return {
      name,
      passed: trials.filter(({ violation }) => violation === null).length,
      trials: trials.length,
      meaning,
    };
  });
  const sum = (field: 'reports' | 'duplicates'): number =>
    verdicts.reduce((total, verdict) => total + verdict[field], 0);
  const settings = verdicts.flatMap(({ trials }) => trials).filter(({ isToldLoss }) => isToldLoss !== undefined);
  const lapsed = settings.filter(({ isToldLoss }) => isToldLoss).length;
  return [
    ...scores,
    { name: 'repeated', passed: sum('duplicates'), trials: sum('reports'), meaning: 'alerts and ends were duplicates' },
    { name: 'lapsed', passed: lapsed, trials: settings.length, meaning: 'accepted settings were lost with a message' },
  ];
}
