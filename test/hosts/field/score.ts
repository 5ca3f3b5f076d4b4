/** Words the results of the field trial. */
import type { Harm } from './harm.ts';
import type { Judgement, Statement, Verdict } from './judge.ts';
import { control, type FaultGroup, faultGroups } from './stack.ts';

export interface CaseResult extends Judgement {
  readonly name: string;
  readonly site: number;
  /** The time from which the chat was read for this case. */
  readonly fromMs: number;
  /** False if the staging failed, or if the visitors did not fare as the case intends. Such a case is not scored. */
  readonly isStaged: boolean;
  readonly group?: FaultGroup | undefined;
  readonly harm: Harm;
}

export interface RunResult {
  readonly cases: readonly CaseResult[];
  /** The statements that arrived before anything was staged. */
  readonly whileHealthy: readonly Statement[];
  /** The later statements that name no site. */
  readonly aboutNoSite: readonly Statement[];
  /** The machine's load average, sampled while the cases were observed. */
  readonly loads: readonly number[];
}

const verdictsOfFaults: readonly Verdict[] = ['right cause', 'no cause', 'wrong cause', 'no message'];

/** Returns one line with the counts of all runs of a stack. */
export function describeScore(runs: readonly RunResult[]): string {
  const cases = runs.flatMap((run) => run.cases);
  const staged = cases.filter(({ isStaged }) => isStaged);
  const faults = staged.filter(({ verdict }) => verdictsOfFaults.includes(verdict));
  const acts = staged.filter((result) => !faults.includes(result) && result.name !== control);
  const count = (results: readonly CaseResult[], verdict: Verdict): number =>
    results.filter((result) => result.verdict === verdict).length;
  const aboutControls = cases.filter(({ name }) => name === control).flatMap(({ statements }) => statements);
  const others = [...aboutControls, ...runs.flatMap((run) => [...run.whileHealthy, ...run.aboutNoSite])];
  const loads = runs.flatMap((run) => run.loads);
  const meanLoad = loads.reduce((sum, load) => sum + load, 0) / loads.length;
  return [
    `${faults.length} faults: ${verdictsOfFaults.map((verdict) => `${count(faults, verdict)} ${verdict}`).join(', ')}`,
    `${faults.filter(({ isFirst }) => isFirst).length} first, ${faults.filter(({ isAmongThree }) => isAmongThree).length} among three, ${faults.filter(({ isFalse }) => isFalse).length} false`,
    `${count(acts, 'false alarm')} of ${acts.length} ordinary acts sent a message`,
    `${others.filter(({ isAlert }) => isAlert).length} other alerts`,
    ...(staged.length < cases.length ? [`${cases.length - staged.length} not staged`] : []),
    `load ${meanLoad.toFixed(1)}, at most ${loads.reduce((a, b) => Math.max(a, b), 0).toFixed(1)}`,
  ].join('; ');
}

/** Returns one line for each group of faults. A fault without a group belongs to the extent of its harm. */
export function describeGroups(runs: readonly RunResult[]): string[] {
  const faults = runs
    .flatMap((run) => run.cases)
    .filter(({ isStaged, verdict }) => isStaged && verdictsOfFaults.includes(verdict));
  return [...faultGroups, 'none'].flatMap((name) => {
    const own = faults.filter(({ group, harm }) => (group ?? harm.extent) === name);
    const counts = [
      `${own.filter(({ firstAlertAtMs }) => firstAlertAtMs !== undefined).length} of ${own.length} told`,
      `${own.filter(({ isFirst }) => isFirst).length} first`,
      `${own.filter(({ isFalse }) => isFalse).length} false`,
    ];
    return own.length === 0 ? [] : `${name === 'none' ? 'no visitor harmed' : name}: ${counts.join(', ')}`;
  });
}

/** Returns each case with its verdict and its messages, followed by the messages that belong to no case. */
export function describeRun({ cases, whileHealthy, aboutNoSite }: RunResult): string {
  const quote = (title: string, statements: readonly Statement[]): string[] =>
    statements.length === 0 ? [] : [title, ...statements.map(({ text }) => indent(text))];
  return [
    ...cases.flatMap(describeCase),
    ...quote('Before anything was staged:', whileHealthy),
    ...quote('About no site:', aboutNoSite),
  ].join('\n');
}

function describeCase(result: CaseResult): string[] {
  const { name, site, group, harm, verdict, firstAlertAtMs, rightCauseAtMs, quotesLine } = result;
  const after = (atMs: number): string => `after ${Math.round((atMs - result.fromMs) / 1_000)} s`;
  const facts = [
    result.isStaged ? verdict : `NOT STAGED (${verdict})`,
    ...(result.isAmongThree ? [result.isFirst ? 'culprit first' : 'culprit among three'] : []),
    `${harm.extent === 'none' ? 'no' : harm.extent} harm: ${harm.failedVisits} of ${harm.visits} visits failed, ${harm.slowVisits} were slow`,
    ...(firstAlertAtMs === undefined ? [] : [`first alert ${after(firstAlertAtMs)}`]),
    ...(rightCauseAtMs === undefined ? [] : [`cause named ${after(rightCauseAtMs)}`]),
    ...(rightCauseAtMs === undefined || result.linksCauseToSite ? [] : ['the cause does not list the site']),
    ...(quotesLine === undefined ? [] : [quotesLine ? 'useful line' : 'no useful line']),
    ...(result.claimsRecovery ? ['FALSELY RESOLVED'] : []),
  ];
  return [
    `${name} (site ${site}${group === undefined ? '' : `, ${group}`}): ${facts.join('; ')}`,
    ...result.statements.map(({ atMs, text }) => indent(`${after(atMs)}: ${text}`)),
  ];
}

function indent(text: string): string {
  return `    ${text.replaceAll('\n', '\n        ')}`;
}
