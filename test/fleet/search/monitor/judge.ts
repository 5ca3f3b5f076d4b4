/**
 * Judges the history of each receiver. The rig records what each node could see and reach, so a message is due only
 * once some sender has had the time to send it, and no warning excuses a message that was due.
 */
import {
  type Fault,
  type FinalView,
  type History,
  momentSeconds,
  type NodeState,
  type Report,
  type Setting,
} from './history.ts';

export const limits = {
  /** A sender must have noticed a fault that it could see for this long. A check needs up to 75 s. */
  noticeSeconds: 120,
  /** A sender must deliver what it knows once it could reach the receiver for this long. A retry waits up to 120 s. */
  deliverySeconds: 180,
  /** The time for noticing and delivering the end of a fault. */
  endSeconds: 240,
  /** The end of a problem that comes and goes waits this much longer. */
  flappingSeconds: 600,
  /** Harm that lasts this long needs an alert or a warning, whatever has happened to the nodes. */
  harmSeconds: 200,
  /** A setting must outlive its node once that node has had a peer for this long. */
  spreadSeconds: 15,
  /** A stated duration may exceed the age of its fault by this much. */
  durationSlackSeconds: 30,
} as const;

export const properties = {
  told: 'alerts that a sender could see and deliver, and that arrived in time',
  ended: 'alerts whose end arrived in time',
  truthful: 'ends that were true, and stated a possible duration',
  warned: 'untold harms for which a message had said that Starling could not see or tell',
  kept: 'accepted settings that held on every node, or whose loss was told',
  ran: 'runs in which no node logged or threw an error',
} as const;

export type Property = keyof typeof properties;

/** One test of a property. */
export interface Trial {
  readonly property: Property;
  /** Says what is wrong. Null if the property holds. */
  readonly violation: string | null;
  /** True for a setting that is lost, if a message has told of that loss. */
  readonly isToldLoss?: boolean;
}

export interface Verdict {
  readonly trials: readonly Trial[];
  readonly violations: readonly { readonly property: Property; readonly text: string }[];
  /** How many reports about faults have arrived, and how many of them only repeated the receiver's previous report. */
  readonly reports: number;
  readonly duplicates: number;
}

/** The causes of the findings that say that Starling cannot see a host, cannot reach a receiver, or lacks senders. */
const warningCauses = {
  host: [
    'missing',
    'shut-down',
    'certificate-expired',
    'own-certificate-expired',
    'cut-off',
    'network-cut',
    'no-data',
    'no-longer-watched',
    'source-failed',
  ],
  receiver: ['notifications-failing', 'receiver-lost'],
  senders: ['no-sender', 'too-few-senders'],
};

/** An end with one of these notes does not claim that the fault is over. */
const notesWithoutRecovery: readonly (string | undefined)[] = ['unmeasured', 'unwatched', 'removed', 'replaced'];

export function judge(history: History): Verdict {
  const { receivers, faults, settings, errors } = history;
  const pairs = receivers.flatMap((receiver) =>
    faults.map((fault) => {
      const reports = history.reports.filter((report) => report.receiver === receiver && report.id === fault.id);
      return { history, receiver, fault, reports };
    }),
  );
  const trials = [
    ...pairs.flatMap((pair) =>
      pair.fault.isSilenced === true
        ? [judgeSilence(pair)]
        : [...judgeAlerts(pair), ...judgeEnd(pair), ...judgeTruth(pair), ...judgeWarning(pair)],
    ),
    ...receivers.flatMap((receiver) => judgeOtherEnds(history, receiver)),
    ...settings.flatMap((setting) => judgeSetting(history, setting)),
    trial('ran', errors.length === 0, errors.join('; ')),
  ];
  return {
    trials,
    violations: trials.flatMap(({ property, violation }) => (violation === null ? [] : { property, text: violation })),
    reports: pairs.flatMap(({ reports }) => reports).length,
    duplicates: pairs.flatMap(({ reports }) => reports.filter(isDuplicate)).length,
  };
}

/** One fault, and what one receiver has heard of that fault. */
interface Pair {
  readonly history: History;
  readonly receiver: string;
  readonly fault: Fault;
  readonly reports: readonly Report[];
}

function trial(property: Property, holds: boolean, violation: string): Trial {
  return { property, violation: holds ? null : violation };
}

/** Returns when the node of a host has been able to do something for `seconds` in all, or infinity. */
function whenAble(
  { moments }: History,
  host: string,
  from: number,
  seconds: number,
  isAble: (node: NodeState) => boolean,
): number {
  const able = moments.filter(({ at, nodes }) => at > from && nodes.some((node) => node.host === host && isAble(node)));
  return able[Math.ceil(seconds / momentSeconds) - 1]?.at ?? Infinity;
}

/** Returns the earliest of the times that `timeOf` gives for the hosts of the run. */
function earliest({ moments }: History, timeOf: (host: string) => number): number {
  return Math.min(...[...new Set(moments.flatMap(({ members }) => members))].map(timeOf));
}

function canSee({ sees }: NodeState, { host }: Fault): boolean {
  return host === undefined || sees.includes(host);
}

/** A node knows of a fault that it could see for long enough, or that it has itself told to any receiver. */
function whenAlertIsDue({ history, receiver, fault }: Pair, from: number): number {
  return earliest(history, (host) => {
    const seenAt = whenAble(history, host, from, limits.noticeSeconds, (node) => canSee(node, fault));
    const toldAt = history.reports.find(
      ({ at, id, sender, status }) => at > from && id === fault.id && sender === host && status === 'begun',
    )?.at;
    const knownAt = Math.min(seenAt <= fault.to ? seenAt : Infinity, toldAt ?? Infinity);
    return whenAble(history, host, knownAt, limits.deliverySeconds, ({ reaches }) => reaches.includes(receiver));
  });
}

function isAlert({ status, note }: Report): boolean {
  return status === 'begun' || note === 'missed';
}

/** An alert that was closed while its fault lasts, as "no longer measured", must come again once the fault is seen. */
function judgeAlerts(pair: Pair): Trial[] {
  const { receiver, fault, reports } = pair;
  const closings = reports.filter(({ status, at }) => status === 'ended' && at < fault.to).map(({ at }) => at);
  return [fault.from, ...closings].flatMap((from, index) => {
    const due = whenAlertIsDue(pair, from);
    const isFirst = index === 0;
    if (due === Infinity || (!isFirst && due > fault.to)) return [];
    const isTold = reports.some((report) => isAlert(report) && report.at > from && report.at <= due);
    const what = isFirst ? `of ${fault.id}` : `again of ${fault.id}, which was closed at ${from} s,`;
    return trial('told', isTold, `${receiver} has not heard ${what} by ${due} s`);
  });
}

function endSecondsOf(reports: readonly Report[]): number {
  return limits.endSeconds + (reports.some(({ note }) => note === 'flapping') ? limits.flappingSeconds : 0);
}

function judgeEnd({ history, receiver, fault, reports }: Pair): Trial[] {
  const alert = reports.findLast(({ status }) => status === 'begun');
  if (alert === undefined) return [];
  const due = earliest(history, (host) =>
    whenAble(
      history,
      host,
      Math.max(fault.to, alert.at),
      endSecondsOf(reports),
      (node) => canSee(node, fault) && node.reaches.includes(receiver),
    ),
  );
  if (due === Infinity) return [];
  const isEnded = reports.slice(reports.indexOf(alert) + 1).some(({ at }) => at <= due);
  return [trial('ended', isEnded, `${receiver} still has ${fault.id} as open at ${due} s`)];
}

/** The disturbances cause alerts of their own. The rig has no truth about them, so the nodes say which are over. */
function judgeOtherEnds(history: History, receiver: string): Trial[] {
  const from = history.end - limits.endSeconds;
  const reachedAt = earliest(history, (host) =>
    whenAble(history, host, from, limits.endSeconds, ({ reaches }) => reaches.includes(receiver)),
  );
  const others = history.reports.filter(
    (report) => report.receiver === receiver && !history.faults.some(({ id }) => id === report.id),
  );
  return [...new Set(others.map(({ key }) => key))].flatMap((key) => {
    const reports = others.filter((report) => report.key === key);
    const last = reports.at(-1);
    if (last === undefined || reachedAt === Infinity || history.openKeys.includes(key)) return [];
    if (last.status === 'begun' && last.at + endSecondsOf(reports) > history.end) return [];
    return trial('ended', last.status === 'ended', `${receiver} still has "${last.sentence}" as open at the end`);
  });
}

function judgeTruth({ receiver, fault, reports }: Pair): Trial[] {
  return reports
    .filter(({ status }) => status === 'ended')
    .map(({ at, note, endNote = note, durationSeconds = 0 }) => {
      const end = `at ${at} s, ${receiver} heard that ${fault.id} has ended${note === undefined ? '' : ` (${note})`}`;
      if (at < fault.to && !notesWithoutRecovery.includes(endNote))
        return trial('truthful', false, `${end}, which is false`);
      const isPossible = durationSeconds <= at - fault.from + limits.durationSlackSeconds;
      return trial('truthful', isPossible, `${end} after ${durationSeconds} s, but it began at ${fault.from} s`);
    });
}

/** Harm is told, or a message has said that Starling could not see or tell the harm. Any receiver may get that message. */
function judgeWarning(pair: Pair): Trial[] {
  const { history, receiver, fault, reports } = pair;
  const harmful = history.moments.filter(
    ({ at, members }) =>
      at > fault.from && at <= fault.to && (fault.host === undefined || members.includes(fault.host)),
  );
  if (reports.some(isAlert) || harmful.length * momentSeconds < limits.harmSeconds) return [];
  // An alert that was due counts as lost, whatever warning there was.
  if (whenAlertIsDue(pair, fault.from) < Infinity) return [];
  const isWarned = history.reports.some(
    (report) => explains(report, pair) && report.at <= fault.to && closingOf(history, report) > fault.from,
  );
  return [trial('warned', isWarned, `${receiver} never heard of ${fault.id}, and no message had warned of that`)];
}

function explains({ status, cause, name, sentence }: Report, { receiver, fault: { host } }: Pair): boolean {
  if (status !== 'begun') return false;
  if (warningCauses.receiver.includes(cause)) return sentence.includes(receiver);
  if (warningCauses.host.includes(cause)) return host !== undefined && (name === host || sentence.includes(host));
  return warningCauses.senders.includes(cause);
}

function closingOf({ reports }: History, { key, receiver, at }: Report): number {
  const isEnd = (report: Report): boolean =>
    report.key === key && report.receiver === receiver && report.status === 'ended' && report.at >= at;
  return reports.find(isEnd)?.at ?? Infinity;
}

function judgeSilence({ receiver, fault, reports }: Pair): Trial {
  const alert = reports.find(isAlert);
  return trial('kept', alert === undefined, `at ${alert?.at} s, ${receiver} heard of the silenced ${fault.id}`);
}

function judgeSetting(history: History, setting: Setting): Trial[] {
  const { at, host, type, name } = setting;
  const isCancelled =
    type === 'silence' && history.settings.some((other) => other.type === 'cancellation' && other.name === name);
  const couldSpread = whenAble(history, host, at, limits.spreadSeconds, ({ peers }) => peers.length > 0) < Infinity;
  if (isCancelled || !couldSpread) return [];
  const lacking = history.views.filter((view) => !holds(view, setting)).map((view) => view.host);
  const isToldLoss =
    lacking.length > 0 &&
    (history.reports.some((report) => tellsLoss(report, setting)) || isShownLoss(history, setting));
  const violation = `the ${type} ${name}, which ${host} accepted at ${at} s, is lost on ${lacking.join(', ')}`;
  return [{ ...trial('kept', lacking.length === 0 || isToldLoss, violation), isToldLoss }];
}

function holds({ silences, checks, unacknowledged }: FinalView, { type, name }: Setting): boolean {
  return {
    silence: silences.includes(name),
    cancellation: !silences.includes(name),
    acknowledgement: !unacknowledged.includes(name),
    check: checks.includes(name),
  }[type];
}

/** A message can name a lost check, or say "It is no longer acknowledged". No message tells of a lost silence. */
function tellsLoss({ at, status, id, note, sentence }: Report, { at: acceptedAt, type, name }: Setting): boolean {
  if (status !== 'begun' || at <= acceptedAt) return false;
  if (type === 'acknowledgement') return id === name && note === 'unacknowledged';
  return type === 'check' && id !== `check:${name}` && mentions(sentence, name);
}

/**
 * A network whose senders are all gone can send no message. Every node must then name the lost check in its status, and an
 * earlier message must have warned that the network lacks senders.
 */
function isShownLoss(history: History, { type, name }: Setting): boolean {
  const { moments, reports, views, end } = history;
  const hasSender = moments.some(
    ({ at, nodes }) => at > end - limits.endSeconds && nodes.some(({ reaches }) => reaches.length > 0),
  );
  const isWarned = reports.some(
    (report) =>
      warningCauses.senders.includes(report.cause) &&
      report.status === 'begun' &&
      closingOf(history, report) === Infinity,
  );
  const isShown = views.every(({ warnings = [] }) => warnings.some((text) => mentions(text, name)));
  return type === 'check' && !hasSender && isWarned && isShown;
}

function mentions(sentence: string, name: string): boolean {
  return new RegExp(`\\b${name}\\b`).test(sentence);
}

function isDuplicate({ status, note }: Report, index: number, reports: readonly Report[]): boolean {
  const previous = reports[index - 1];
  if (previous?.status !== status) return false;
  return note === undefined || note === 'missed' || note === previous.note;
}
