/** Derives from a node's restarts whether it is in a crash loop, and why it was absent. */
import { formatRoundSpan, formatSpan, type NodeStatus, nounOfMembers } from '@starling/contract';
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import { isAbsence } from '../../core/findings/finding-kinds.ts';
import { type FinderView, type FindingDraft, withText } from '../../core/findings/finder.ts';
import { findRestartLoop } from '../../core/findings/restart-loop.ts';
import { describeRestart, type Restart, restartsKind } from '@starling/telemetry/records';

const minuteMs = 60_000;
/** Three crashes of a node within this time count as a crash loop. */
const loopWindowMs = 15 * minuteMs;
/** If the machine did not reboot, two crashes of the node within this time are enough to count as a crash loop. */
const quickLoopMs = minuteMs;
/**
 * A crash loop counts as over when no crash has happened for this many times the last interval between crashes. A fixed
 * time would not work, because service managers wait longer before each restart.
 */
const holdPeriods = 3;
const minHoldMs = 2 * minuteMs;

export function crashLoopFindings({
  asOf,
  nodes,
  record,
  ageMs,
  localTime,
  isReached,
  nameOf,
}: FinderView): FindingDraft[] {
  return nodes.flatMap((node) => {
    const published = record(restartsKind, node.id)?.filter(({ isAfterCrash }) => isAfterCrash) ?? [];
    const areAllOld = published.every(({ atMs }) => isReached(localTime(node.id, atMs) + loopWindowMs + 1));
    if (node.stopReason === 'retired' || areAllOld) return [];
    const nowMs = Date.parse(asOf.time);
    const crashes = published.map((crash) => ({ ...crash, atMs: nowMs - ageMs(node.id, crash.atMs) }));
    const loop = findLoop(crashes, nowMs);
    return loop === null ? [] : loopFinding(node, nameOf(node.id), loop);
  });
}

/**
 * When a missing node is back, appends the reason for its absence to the finding, such as "the machine rebooted", if it
 * is known.
 */
export function withReasonOfReturn(
  finding: Finding,
  node: Pick<NodeStatus, 'incarnation' | 'labels'> | undefined,
  restarts: readonly Restart[] | undefined,
): Finding {
  if (!isAbsence(finding) || finding.cause === 'crash-loop' || node === undefined) return finding;
  // A reboot explains the absence better than a later restart of the node, such as the restart with a new certificate.
  const boots = restarts?.filter(({ isAfterBoot, atMs }) => isAfterBoot && atMs > startMsOf(finding));
  const last = boots?.at(-1) ?? restarts?.at(-1);
  const hasKeptRunning = node.incarnation === factsOf(finding).incarnation;
  const reason = hasKeptRunning ? 'the node had not restarted' : last && describeRestart(last, node);
  if (reason === undefined) return finding;
  return withText(
    finding,
    `${finding.text} (${reason})`,
    finding.statement && { ...finding.statement, pastDetail: reason },
  );
}

/** Returns the crashes of a crash loop that is still going on, or null. */
function findLoop(crashes: readonly Restart[], nowMs: number): readonly Restart[] | null {
  const [previous, last] = [crashes.at(-2), crashes.at(-1)];
  if (previous === undefined || last === undefined) return null;
  const periodMs = last.atMs - previous.atMs;
  const isQuick = periodMs <= quickLoopMs && !previous.isAfterBoot && !last.isAfterBoot;
  const holdMs = Math.min(Math.max(minHoldMs, holdPeriods * periodMs), loopWindowMs);
  const timesMs = crashes.map(({ atMs }) => atMs);
  const loop = findRestartLoop(timesMs, nowMs, { count: isQuick ? 2 : 3, windowMs: loopWindowMs, holdMs });
  return loop && crashes.filter(({ atMs }) => loop.includes(atMs));
}

function loopFinding(node: NodeStatus, name: string, crashes: readonly Restart[]): FindingDraft {
  const { id, state } = node;
  const times = crashes.map(({ atMs }) => atMs);
  const [firstMs, lastMs] = [Math.min(...times), Math.max(...times)];
  const isOfMachine = crashes.every(({ isAfterBoot }) => isAfterBoot);
  const subject = isOfMachine ? `the ${nounOfMembers([node])}` : 'the Starling process';
  const count = `${crashes.length} restarts in ${formatSpan((lastMs - firstMs) / 1_000)}`;
  return {
    subject: id,
    cause: 'crash-loop',
    severity: 'critical',
    text: `${subject} keeps crashing (${count})${state === 'alive' ? '' : ' and is down now'}`,
    statement: {
      subject: isOfMachine ? name : `Starling on ${name}`,
      present: 'keeps crashing',
      past: 'kept crashing',
      figures: `${crashes.length} restarts in ${formatRoundSpan((lastMs - firstMs) / 1_000)}`,
      remark: state === 'alive' ? '' : 'it is down now',
      end: 'has stopped crashing',
    },
    phrases: ['keeps crashing', 'keep crashing'],
    since: new Date(firstMs).toISOString(),
    evidence: { restarts: crashes.length },
  };
}
