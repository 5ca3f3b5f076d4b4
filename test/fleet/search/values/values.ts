/** Measures what each exception is worth: what the chat gets, and what the judge finds, when the exception is off. */
import { join } from 'node:path';
import { readChat } from '../chat.ts';
import { judge, type Property } from '../judge.ts';
import { play, type Run, type Scenario } from '../scenario.ts';
import { describeRun } from '../shrink.ts';
import { record, type Recording } from './recording.ts';
import { replay } from './replay.ts';
import { stored } from './store.ts';
import { SearchSwitch } from './switch.ts';

/** One row of the table: the exceptions that are switched off together. */
export interface Trial {
  readonly name: string;
  readonly without: readonly string[];
}

export interface ValueOptions {
  readonly trials: readonly Trial[];
  /** If true, each trial is played on the fleet, and not replayed. */
  readonly isOnFleet: boolean;
  readonly recordingsFolder: string;
  /** The results depend on the code and on the options, so each such combination needs a folder of its own. */
  readonly resultsFolder: string;
}

/** How a run with the exceptions differs from the same run without them. */
export interface Difference {
  readonly changesMessage: boolean;
  /** The violated properties that only the run without the exceptions has, and those that only the run with them has. */
  readonly mends: readonly Property[];
  readonly causes: readonly Property[];
  /** How many more lasting harms have their cause named, and how many fewer messages are sent. */
  readonly namedCauses: number;
  readonly savedMessages: number;
}

export interface SeedValues {
  readonly seed: number;
  /** Whether the replay with all exceptions says what the fleet's chat has said. Null if the seed was not replayed. */
  readonly isFaithful: boolean | null;
  /** The differences by the name of the trial. A trial whose exceptions have never applied is left out. */
  readonly differences: Readonly<Record<string, Difference>>;
}

/** A message that comes this much earlier or later counts as changed. */
const toleranceMs = 5_000;

export function valuesOfSeed(scenario: Scenario, options: ValueOptions): Promise<SeedValues> {
  return stored(join(options.resultsFolder, `${scenario.seed}.json.gz`), async () =>
    measure(scenario, await recordingOf(scenario, options), options),
  );
}

/** Returns the story of a seed on the fleet, in the replay, and in each trial that changes a message. */
export async function storiesOfSeed(scenario: Scenario, options: ValueOptions): Promise<string> {
  const recording = await recordingOf(scenario, options);
  const stories = [`On the fleet:\n${describeRun(recording.run)}`];
  await measure(scenario, recording, options, (title, run) => {
    const violations = judge(run).violations.map(({ property, text }) => `${property}: ${text}`);
    stories.push([`${title}:`, describeRun(run), ...violations].join('\n'));
  });
  return stories.join('\n\n');
}

function recordingOf(scenario: Scenario, { recordingsFolder }: ValueOptions): Promise<Recording> {
  return stored(join(recordingsFolder, `${scenario.seed}.json.gz`), () => record(scenario));
}

export async function measure(
  scenario: Scenario,
  { run, frames, applied }: Recording,
  { trials, isOnFleet }: Pick<ValueOptions, 'trials' | 'isOnFleet'>,
  onRun: (title: string, run: Run) => void = () => undefined,
): Promise<SeedValues> {
  const { seed } = scenario;
  if (!isOnFleet && frames === null) return { seed, isFaithful: null, differences: {} };
  const runWith = (exceptions: SearchSwitch): Promise<Run> =>
    isOnFleet ? play(scenario, { adapt: (base) => ({ ...base, exceptions }) }) : replay(run, frames ?? [], exceptions);
  const allOn = new SearchSwitch();
  const usual = isOnFleet ? run : await runWith(allOn);
  const decisive = isOnFleet ? new Set(applied) : allOn.applied;
  const differences: Record<string, Difference> = {};
  onRun('With all exceptions', usual);
  for (const { name, without } of trials) {
    if (!without.some((exception) => decisive.has(exception))) continue;
    const other = await runWith(new SearchSwitch(without));
    differences[name] = differenceOf(usual, other);
    if (differences[name].changesMessage) onRun(`Without ${name}`, other);
  }
  return { seed, isFaithful: isOnFleet ? null : gistOf(usual) === gistOf(run), differences };
}

/** Returns what the judge reads of a chat, without the times. */
function gistOf({ messages, system }: Run): string {
  const statements = readChat(messages, system);
  return JSON.stringify(
    statements.map(({ level, subject, victims }) => [level, subject.ids, victims.map(({ ids }) => ids)]),
  );
}

function differenceOf(usual: Run, without: Run): Difference {
  const usualVerdict = judge(usual);
  const verdictWithout = judge(without);
  const usualViolations = usualVerdict.violations.map(({ property }) => property);
  const violationsWithout = verdictWithout.violations.map(({ property }) => property);
  const savedMessages = without.messages.length - usual.messages.length;
  const isChanged = usual.messages.some(({ atMs, text }, index) => {
    const other = without.messages[index];
    return other?.text !== text || Math.abs(other.atMs - atMs) > toleranceMs;
  });
  return {
    changesMessage: savedMessages !== 0 || isChanged,
    mends: surplusOf(violationsWithout, usualViolations),
    causes: surplusOf(usualViolations, violationsWithout),
    namedCauses: usualVerdict.rightCauses - verdictWithout.rightCauses,
    savedMessages,
  };
}

/** Returns the properties that the first list has more often than the second list. */
function surplusOf(first: readonly Property[], second: readonly Property[]): Property[] {
  const countIn = (list: readonly Property[], wanted: Property): number =>
    list.filter((item) => item === wanted).length;
  return [...new Set(first)].filter((property) => countIn(first, property) > countIn(second, property));
}
