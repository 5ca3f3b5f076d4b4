/** The content of a notification, and the wording that all notification services share. */
import { describePlace, describeZone, formatRoundSpan, timeOf } from '@starling/contract';
import {
  describeAcknowledgement,
  describeFinding,
  describeOpening,
  describeRecovery,
  describeStart,
  factsOf,
  type Finding,
  type FirstCommand,
  firstCommandOf,
  type Harm,
  incidentIdOf,
  type IncidentRow,
  isOnlyLead,
  linesOfRow,
  rowsOfIncident,
} from '@starling/monitor/api';
import { isAbsence } from '../../core/findings/finding-kinds.ts';
import type { Removal } from '../../core/incidents/problem.ts';
import { withdrawalTexts } from '../../core/rules/withdrawals.ts';

export interface IncidentSummary {
  readonly id: string;
  /** The `key` and the `cause` of the finding that is the incident's cause. */
  readonly causeKey: string;
  readonly kind: string;
  /** The worst severity of the cause and its victims. */
  readonly severity: Finding['severity'];
  /** The line that lists the victims. Only the item of a cause with victims has this field. */
  readonly affected?: string;
  /** The names in that line, if the cause also lists services at risk. */
  readonly affectedNames?: readonly string[];
  /** Only in an end: the line without the harm, for a message that has already said that the harm is over. It may be empty. */
  readonly alsoAffected?: string | undefined;
}

export interface MessageItem {
  readonly finding: Finding;
  readonly status: 'begun' | 'ended';
  /** The availability zone of the affected machines. */
  readonly zone?: string | undefined;
  /**
   * An optional remark that qualifies the notification. For example, `missed` means that the problem was over before
   * its alert could be delivered.
   */
  readonly note?: keyof typeof endings | keyof typeof beginnings | 'superseded' | 'acknowledged' | 'test' | undefined;
  /** The remark that `missed` has replaced, such as `removed`. A missed problem with this field may not be over. */
  readonly endNote?: MessageItem['note'];
  /** The decision behind the note `removed`, if the sender knows that decision. */
  readonly removal?: Removal | undefined;
  /** The title of the last alert about a problem that has ended. The message about the end repeats that title. */
  readonly title?: string | undefined;
  /** The incident of which the problem is the cause or a victim. Absent in a `notifications.json` of 0.2.0. */
  readonly incident?: IncidentSummary | undefined;
  /** The names of the receivers that do not get the item, because of the policy's routes. */
  readonly except?: readonly string[] | undefined;
  /** Which occurrence of this problem the message is about, counted from 1. All nodes agree on the number. */
  readonly occurrence?: number | undefined;
  /** True if an earlier message has already announced the problem, as when a warning becomes critical. */
  readonly isUpdate?: boolean | undefined;
  /** True if the problem ends, and people know it only from the list of victims in a message about another problem. */
  readonly wasOnlyListed?: boolean | undefined;
  /** How long a resolved problem lasted; absent if this node did not see the problem end. */
  readonly durationSeconds?: number | undefined;
  /** True if a "resolved" message shows the problem's worst value instead of its last value. */
  readonly isPeak?: boolean | undefined;
  /**
   * The labels with which this alert was first sent to Alertmanager. Repeats of the alert must use the same labels, or
   * Alertmanager would treat them as a new alert.
   */
  readonly labels?: Readonly<Record<string, string>>;
}

export interface Notification {
  /** The problems in this message: ongoing problems first, worst first, followed by ended problems. */
  readonly items: readonly [MessageItem, ...MessageItem[]];
  /**
   * Set only on a summary of notifications whose delivery failed earlier. The value is the time at which the oldest of
   * them was queued, in ISO 8601.
   */
  readonly missedSince?: string;
}

export interface MessageContext {
  readonly cluster: string;
  /** The name of this node. */
  readonly sender: string;
  readonly pageUrl: string | null;
  readonly now: Date;
  /** How far `now`, and the times of the findings, are ahead of the clocks of most nodes. */
  readonly clockErrorMs?: number;
}

export interface TextFormat {
  /** Maximum size of all lines together, in bytes of UTF-8 after escaping. */
  readonly maxBytes: number;
  /** Maximum length of the text in characters, for services that limit characters instead of bytes. */
  readonly maxCharacters?: number;
  /** Escapes one line, so that the chat service shows it as plain text. */
  readonly escape?: (line: string) => string;
  /** If true, the line of an ongoing problem does not begin with its severity. */
  readonly omitsSeverity?: boolean;
  /** The title above the lines. The lines of a single problem then leave out what that title says. */
  readonly title?: string | undefined;
  /**
   * Formats a command for a line of its own, or returns null if the service cannot show the command unchanged. Without
   * this function, a command follows its label.
   */
  readonly formatCommand?: (command: string) => string | null;
}

export const maxNamedProblems = 20;
/** Maximum length of one problem's line, so that at least one problem fits even in the smallest message. */
const maxLineLength = 400;
/** A longer first command is left out, because a shortened command would be wrong. */
const maxFirstCommandLength = 170;
/** Bytes reserved for a message's final line, "and N more". */
const restBytes = 40;

const endings = {
  flapping: 'It comes and goes: no further message until it lasts, or has stayed away for 10 minutes',
  lasting: 'It came and went, and now it lasts',
  'silence-ended': 'Its silence has ended',
  'new-cause': 'This is the cause of an earlier message',
  unacknowledged: 'It is no longer acknowledged',
  'new-harm': 'More is affected now',
  reminder: 'This is a reminder: nobody has acknowledged it',
  outlasted: 'It has not recovered with its cause',
  'cause-unseen': 'It still fails, and its cause can no longer be observed',
  'cause-ruled-out': 'The cause that was named before no longer explains this problem',
} as const;
const beginnings = {
  ...withdrawalTexts,
  removed: 'No longer watched, because the machine shut down or was forgotten',
  silenced: 'Silenced',
  replaced: 'Replaced by another finding',
  missed: 'Began and ended',
  harmless: 'Nothing is affected any more',
  welcome: 'Starling has started',
} as const;

/** Each text completes a sentence whose subject is a machine. */
const removalTexts: Readonly<Record<Removal, string>> = {
  forgotten: 'was removed from Starling, because it was forgotten',
  // A replica leaves at every shutdown, and nobody knows yet whether a pod of its name will return.
  left: 'was removed from Starling, because it has left the network',
  revoked: 'was removed from Starling, because it was revoked',
  replaced: 'has a successor of the same name, as after a reinstallation',
};

/** Returns the note that another sender has named, or undefined if no message about a problem has such a note. */
export function readNote(text: string): MessageItem['note'] {
  const isKnown = [...Object.keys(endings), ...Object.keys(beginnings), 'superseded', 'acknowledged'].includes(text);
  return isKnown ? (text as MessageItem['note']) : undefined;
}

export function isVictim({ finding, incident }: MessageItem): boolean {
  return incident !== undefined && incident.causeKey !== finding.key;
}

/** Returns the severity for people, to whom a warning that takes a critical service down is critical. */
export function severityOf({ finding, incident }: MessageItem): Finding['severity'] {
  return incident?.causeKey === finding.key ? incident.severity : finding.severity;
}

/** Returns the sentence for one problem, such as `node-4 is missing, since 14:20 UTC (zone b)`. */
export function sentenceOf(item: MessageItem, now: Date): string {
  const { finding, status, note } = item;
  const sentence = `${describeOpening([finding], now.toISOString())}${placeOf(item)}`;
  if (note === 'acknowledged' && finding.acknowledged)
    return `${describeAcknowledgement(finding.acknowledged)}: ${sentence}`;
  const remark = remarkOf(item);
  if (status === 'begun') return remark === undefined ? sentence : `${sentence}. ${remark}`;
  if (remark === undefined) return `Resolved: ${recoveryOf(item, now, harmOfSuspect(item))}`;
  if (isRemovedMachine(item))
    return `${item.removal === 'replaced' ? 'Replaced' : 'No longer watched'}: ${describeRemoval(item)}`;
  if (note !== 'missed') return `${remark}: ${sentence}`;
  if (item.endNote !== undefined)
    return `Its alert did not arrive. ${sentenceOf({ ...item, note: item.endNote }, now)}`;
  const pastOf = (ended: Finding | Harm): string =>
    describeFinding(ended, 'past', describeStart(ended, now.toISOString()));
  return `${remark}: ${finding.harm === undefined ? '' : `${pastOf(finding.harm)}; `}${pastOf(finding)}${placeOf(item)}`;
}

/** Returns the line that an end or an acknowledgement has below its title, or null for an alert. */
function newsBelowTitleOf(item: MessageItem, now: Date): string | null {
  const { finding, status, note } = item;
  if (note === 'acknowledged' && finding.acknowledged) return describeAcknowledgement(finding.acknowledged);
  if (isRemovedMachine(item)) return describeRemoval(item);
  if (note === 'welcome') return `Starling is ${finding.text}`;
  if (note === 'missed') return sentenceOf(item, now);
  return status === 'ended' ? (remarkOf(item) ?? recoveryOf(item, now, finding.harm)) : null;
}

/** The end of a witnessed cause may say what the alert could not, such as why a machine was missing. */
function pastCauseRowsOf(item: MessageItem, now: Date): IncidentRow[] {
  const { finding, status } = item;
  const followsHarm = status === 'ended' && finding.harm !== undefined && remarkOf(item) === undefined;
  return followsHarm && !isOnlyLead(finding) ? [{ type: 'why', text: recoveryOf(item, now, undefined) }] : [];
}

/** Returns the whole body of a message about one problem. */
function rowsBelowTitleOf(item: MessageItem, now: Date, title: string): IncidentRow[] {
  const news = newsBelowTitleOf(item, now);
  if (news !== null)
    return [
      { type: 'visitors', text: news },
      ...pastCauseRowsOf(item, now),
      ...rowsOf(item, item.status === 'ended' ? title : undefined),
    ];
  const { finding, zone } = item;
  const [first, ...rest] = rowsOf(item, title, describeStart(finding.harm ?? finding, now.toISOString()));
  // Some receivers reject a message without a body.
  if (first === undefined || first.type === 'run')
    return [{ type: 'visitors', text: sentenceOf(item, now) }, ...rowsOf(item)];
  const remark = remarkOf(item);
  const isPlaced = zoneOf(item) !== undefined;
  // The zone belongs to the cause, and the first line of an incident with harm is about that harm.
  const place = placeOf(item, finding.harm === undefined);
  const opening = { ...first, text: `${first.text}${place}${remark === undefined ? '' : `. ${remark}`}` };
  const zoneRows: IncidentRow[] =
    isPlaced && finding.harm !== undefined ? [{ type: 'why', text: `Zone of the cause: ${zone}` }] : [];
  const isEarly = ({ type }: IncidentRow): boolean => type === 'visitors' || type === 'why';
  return [opening, ...rest.filter(isEarly), ...zoneRows, ...rest.filter((row) => !isEarly(row))];
}

/** A lead that was listed only for the sake of its harm ends with that harm, so only the harm is known to have recovered. */
function harmOfSuspect({ finding }: MessageItem): Harm | undefined {
  return isOnlyLead(finding) && finding.suspicion !== undefined ? finding.harm : undefined;
}

/** @param harm the harm whose recovery stands in place of the recovery of the item's own finding */
function recoveryOf(item: MessageItem, now: Date, harm: Harm | undefined): string {
  const { finding, isPeak } = item;
  const { durationSeconds } = harm ?? item;
  return describeRecovery(harm ?? finding, {
    place: placeOf(item, harm === undefined),
    duration: durationSeconds === undefined ? undefined : formatRoundSpan(durationSeconds),
    start: describeStart(harm ?? finding, now.toISOString()),
    isPeak,
  });
}

/** Returns a remark such as ` (cluster west, zone b)`. The remark leaves out a cluster that the finding names itself. */
function placeOf(item: MessageItem, hasZone = true): string {
  const { node, name, evidence, kubernetesCluster = '' } = item.finding;
  const cluster = kubernetesCluster && describePlace({ type: 'cluster', name: kubernetesCluster });
  const isQualified = node === '' ? name.endsWith(`@${kubernetesCluster}`) : name.startsWith(`${kubernetesCluster}/`);
  const isNamed = cluster === '' || isQualified || name === cluster || evidence['namedCluster'] === kubernetesCluster;
  const zone = hasZone ? zoneOf(item) : undefined;
  const places = [isNamed ? '' : cluster, zone === undefined ? '' : describeZone(zone)].filter((place) => place !== '');
  return places.length === 0 ? '' : ` (${places.join(', ')})`;
}

function zoneOf({ finding, zone, status }: MessageItem): string | undefined {
  // The machines of a finding about requests are the router's machines, and the failing backend may run elsewhere.
  if (factsOf(finding).counted !== undefined) return undefined;
  return (isOnlyLead(finding) && status === 'begun') || finding.subject.type === 'zone' ? undefined : zone;
}

function remarkOf(item: MessageItem): string | undefined {
  const { finding, status, note, removal } = item;
  if (note === 'removed' && removal !== undefined) return `No longer reported, since ${describeRemoval(item)}`;
  if (note === 'new-cause' && isOnlyLead(finding)) return 'This is a new lead for an earlier message';
  const texts: Readonly<Partial<Record<string, string>>> = status === 'begun' ? endings : beginnings;
  return texts[note ?? ''];
}

function isRemovedMachine({ finding, note }: MessageItem): boolean {
  return note === 'removed' && isAbsence(finding) && finding.node !== '';
}

function describeRemoval({ finding, removal }: MessageItem): string {
  return `${finding.name} ${removal === undefined ? 'was removed from Starling' : removalTexts[removal]}`;
}

/** Returns the items that get a line of their own. A victim is listed under its cause if the message has that cause. */
export function leadingItemsOf(items: readonly MessageItem[]): MessageItem[] {
  const keys = new Set(items.map(({ finding }) => finding.key));
  return items.filter((item) => !isVictim(item) || !keys.has(item.incident?.causeKey ?? ''));
}

export function needsAction({ status, note }: MessageItem): boolean {
  return status === 'begun' && note !== 'acknowledged' && note !== 'test';
}

/** Returns the rows below an item's sentence, or below the given title. An end lists only its victims. */
export function rowsOf(item: MessageItem, title?: string, start?: string): IncidentRow[] {
  const { finding, status, incident } = item;
  const { affected, affectedNames } = incident ?? {};
  if (status === 'begun')
    return rowsOfIncident([finding], { title, start, affected, affectedNames, firstCommand: firstCommandOfItem(item) });
  const isHarmNamed = (title === undefined ? harmOfSuspect(item) : finding.harm) !== undefined;
  const line = (isHarmNamed ? incident?.alsoAffected : undefined) ?? affected ?? '';
  return line === '' ? [] : [{ type: 'visitors', text: line }];
}

export function firstCommandOfItem(item: MessageItem): FirstCommand | null {
  const { finding } = item;
  // A message knows only the name of the finding's own machine.
  const [, node = ''] = (finding.about ?? '').split('/');
  if (!needsAction(item) || (node !== '' && node !== finding.node)) return null;
  const first = firstCommandOf(finding, { edges: [] }, () => finding.name);
  return first !== null && first.command.length <= maxFirstCommandLength ? first : null;
}

/** Returns the escaped lines of a notification: each incident that fits with its rows, followed by "and N more". */
export function linesOf({ items, missedSince }: Notification, now: Date, format: TextFormat): string[] {
  const { maxBytes, maxCharacters = maxBytes, omitsSeverity = false, title } = format;
  const lines =
    missedSince === undefined ? [] : [`Messages have not arrived since ${timeOf(missedSince, now.toISOString())}:`];
  const fits = (added: readonly string[]): boolean => {
    const text = [...lines, ...added].join('\n');
    return Buffer.byteLength(text) + restBytes <= maxBytes && text.length + restBytes <= maxCharacters;
  };
  const leading = leadingItemsOf(items);
  let named = 0;
  for (const item of leading.slice(0, maxNamedProblems)) {
    const severity =
      omitsSeverity || item.status === 'ended' || item.note === 'acknowledged'
        ? ''
        : `${severityWords[severityOf(item)]}: `;
    const rows: IncidentRow[] =
      title !== undefined && leading.length === 1
        ? rowsBelowTitleOf(item, now, title)
        : [{ type: 'visitors', text: `${severity}${sentenceOf(item, now)}` }, ...rowsOf(item)];
    const fitting = fittingLinesOf(rows, format, fits);
    if (fitting.length === 0) break;
    lines.push(...fitting);
    named++;
  }
  return named === leading.length ? lines : [...lines, `and ${leading.length - named} more`];
}

/**
 * Returns the lines of one incident, or nothing if its first row does not fit. The commands get their room before the other
 * rows. A command is whole or absent, while other rows are shortened.
 */
function fittingLinesOf(
  rows: readonly IncidentRow[],
  format: TextFormat,
  fits: (lines: readonly string[]) => boolean,
): string[] {
  const kept = rows.map((): readonly string[] => []);
  const rankOf = ([index, { type }]: readonly [number, IncidentRow]): number =>
    index === 0 ? 0 : type === 'run' ? 1 : 2;
  for (const [index, row] of [...rows.entries()].sort((a, b) => rankOf(a) - rankOf(b))) {
    const lines = formatRow(row, format);
    if (fits([...kept.flat(), ...lines])) kept[index] = lines;
    else if (row.type !== 'run') break;
  }
  return kept.flat();
}

function formatRow(row: IncidentRow, { escape = String, formatCommand }: TextFormat): string[] {
  const { type, text, command, note } = row;
  if (type !== 'run') return [escape(shorten(text))];
  const formatted = command === undefined ? '' : (formatCommand ?? escape)(command);
  // The zero-width space that breaks up a mention would be pasted too, and `shop@all.service` would name another unit.
  if (formatted === null || formatted.includes('\u200b')) return [];
  if (command === undefined || formatCommand === undefined) return linesOfRow(row).map((line) => escape(line));
  return [escape(`${text}:`), formatted, ...(note === undefined ? [] : [escape(note)])];
}

/**
 * Returns the link to the web UI for a notification, or null if the UI's address is not configured. A message about one
 * problem links to its incident. Other messages link to the affected node or to the overview.
 */
export function linkOf({ items }: Pick<Notification, 'items'>, { pageUrl, now }: MessageContext): string | null {
  if (pageUrl === null) return null;
  const url = new URL(pageUrl);
  const leading = leadingItemsOf(items);
  const { node, key, since } = items[0].finding;
  if (node !== '' && leading.every(({ finding, note }) => finding.node === node && note !== 'removed'))
    url.searchParams.set('node', node);
  if (leading.length === 1 && items[0].note !== 'test' && items[0].note !== 'welcome')
    url.searchParams.set(
      'incident',
      items[0].incident?.id ?? incidentIdOf(key, since === null ? now.getTime() : Date.parse(since)),
    );
  return url.href;
}

/** Returns the worst severity of the ongoing problems, or `resolved` if all problems have ended. */
export function levelOf({ items: [first] }: Notification): Finding['severity'] | 'resolved' {
  // An acknowledgement must not wake anybody.
  if (first.note === 'acknowledged') return 'warning';
  return first.status === 'ended' ? 'resolved' : severityOf(first);
}

/**
 * Escapes `&`, `<` and `>`, because Slack and similar chats read mentions and links between `<` and `>`. The `&&` of a command
 * stays: it begins no entity, and many receivers of a webhook would show `&amp;` as it is.
 */
export function escapeEntities(text: string): string {
  return text
    .replaceAll(/ && |&/g, (found) => (found === '&' ? '&amp;' : found))
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
}

const severityWords = { warning: 'Warning', critical: 'Critical' } as const;

function shorten(line: string): string {
  const characters = Array.from(line);
  return characters.length <= maxLineLength ? line : `${characters.slice(0, maxLineLength - 1).join('')}…`;
}
