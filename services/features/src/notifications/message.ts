/** The content of a notification, and its wording for all receivers. */
import { describeGroup, type Finding, formatSpan, incidentIdOf, resolvedText, timeOf } from '@starling/contract';
import { type WithdrawalReason, withdrawalTexts } from '../conditions/withdrawals.js';

export interface MessageItem {
  readonly finding: Finding;
  readonly status: 'begun' | 'ended';
  /** The `zone` label of the finding's subject. */
  readonly zone?: string | undefined;
  /** Qualifies the status. `missed` means that the problem ended before this receiver was notified of its start. */
  readonly note?:
    'flapping' | 'silence-ended' | 'silenced' | 'removed' | 'missed' | 'test' | WithdrawalReason | undefined;
  /** Counts how often the problem has been announced as new. All senders agree on the number. */
  readonly occurrence?: number | undefined;
  /** Whether an earlier message has announced this occurrence, as when a warning becomes critical. */
  readonly isUpdate?: boolean | undefined;
  /** How long a resolved problem lasted; absent if this sender did not see its end. */
  readonly durationSeconds?: number | undefined;
  /** Whether the finding of a resolved problem has its worst value instead of its last value. */
  readonly isPeak?: boolean | undefined;
  /**
   * Set only in a reminder: the alert's original labels, which may differ from the labels that the finding would get
   * now.
   */
  readonly labels?: Readonly<Record<string, string>>;
}

export interface Notification {
  /** Ongoing problems come first, worst first, followed by ended problems. */
  readonly items: readonly [MessageItem, ...MessageItem[]];
  /** ISO 8601. Set if the message sums up what the receiver missed since then. */
  readonly missedSince?: string;
}

export interface MessageContext {
  readonly cluster: string;
  /** The name of this node. */
  readonly sender: string;
  readonly pageUrl: string | null;
  /** Whether the network has a sender of a release without sender records (PROTOCOL 4.10). */
  readonly hasOldSenders: boolean;
  readonly now: Date;
}

export interface TextFormat {
  /** Maximum size of all lines together, in bytes of UTF-8 after escaping. */
  readonly maxBytes: number;
  /** A further limit, for services that count characters. */
  readonly maxCharacters?: number;
  /** Escapes one line, so that the receiver shows it as plain text. */
  readonly escape?: (line: string) => string;
  /** If true, the line of an ongoing problem does not begin with its severity. */
  readonly omitsSeverity?: boolean;
}

export const maxNamedProblems = 20;
/** Maximum length of a line before escaping, so that the first problem fits in the smallest message. */
const maxLineLength = 400;
/** Room for the line that counts the rest. */
const restBytes = 40;

const endings: Readonly<Record<string, string>> = {
  flapping: '. It comes and goes: no further message until it has stayed away for 10 minutes',
  'silence-ended': '. Its silence has ended',
};
const beginnings: Readonly<Record<string, string>> = {
  ...withdrawalTexts,
  removed: 'No longer watched, because the node shut down or was forgotten',
  silenced: 'Silenced',
  missed: 'Began and ended',
};

/** Returns the sentence for one problem, such as `node-4: /data is 97.1 % full, since 14:20 UTC (zone b)`. */
export function sentenceOf(item: MessageItem, now: Date): string {
  const { finding, status, zone, note, isPeak, durationSeconds } = item;
  const place =
    zone === undefined || finding.subject.type === 'zone' ? '' : ` (${/^zone\b/i.test(zone) ? zone : `zone ${zone}`})`;
  const sentence = `${describeGroup([finding], now.toISOString())}${place}`;
  if (status === 'begun') return `${sentence}${endings[note ?? ''] ?? ''}`;
  const beginning = beginnings[note ?? ''];
  if (beginning !== undefined) return `${beginning}: ${sentence}`;
  const problem = describeGroup([{ ...finding, sentence: finding.text }], now.toISOString());
  return [
    resolvedText(`${finding.name}${place}`, problem),
    ...(isPeak === true ? ['That was the worst value'] : []),
    ...(durationSeconds === undefined ? [] : [`The problem lasted ${formatSpan(durationSeconds)}`]),
  ].join('. ');
}

/** One escaped line for each problem, as many as fit, and then the number of the others. */
export function linesOf({ items, missedSince }: Notification, now: Date, format: TextFormat): string[] {
  const { maxBytes, maxCharacters = maxBytes, escape = (line: string): string => line, omitsSeverity = false } = format;
  const lines =
    missedSince === undefined ? [] : [`Messages have not arrived since ${timeOf(missedSince, now.toISOString())}:`];
  let named = 0;
  for (const item of items.slice(0, maxNamedProblems)) {
    const severity = omitsSeverity || item.status === 'ended' ? '' : `${severityWords[item.finding.severity]}: `;
    const line = escape(shorten(`${severity}${sentenceOf(item, now)}`));
    const text = [...lines, line].join('\n');
    if (Buffer.byteLength(text) + restBytes > maxBytes || text.length + restBytes > maxCharacters) break;
    lines.push(line);
    named++;
  }
  return named === items.length ? lines : [...lines, `and ${items.length - named} more`];
}

/** The whole text for a chat: the cluster, the problems, and the link. */
export function chatTextOf(message: Notification, context: MessageContext, format: TextFormat): string {
  const link = linkOf(message, context);
  const footer = [`Cluster ${context.cluster}`, ...(link === null ? [] : [link])].join(': ');
  const maxBytes = format.maxBytes - Buffer.byteLength(footer);
  return [...linesOf(message, context.now, { ...format, maxBytes }), footer].join('\n');
}

/**
 * Returns the address of the incident if the message is about one problem, and otherwise of its node or of the
 * overview. The web UI of an earlier release ignores the incident and shows the node. Null if the address of the web UI
 * is not set.
 */
export function linkOf({ items }: Pick<Notification, 'items'>, { pageUrl, now }: MessageContext): string | null {
  if (pageUrl === null) return null;
  const url = new URL(pageUrl);
  const { node, key, since } = items[0].finding;
  if (node !== '' && items.every(({ finding, note }) => finding.node === node && note !== 'removed'))
    url.searchParams.set('node', node);
  if (items.length === 1 && items[0].note !== 'test')
    url.searchParams.set('incident', incidentIdOf(key, since === null ? now.getTime() : Date.parse(since)));
  return url.href;
}

/** Returns the worst severity of the ongoing problems, or `resolved` if all problems have ended. */
export function levelOf({ items: [first] }: Notification): Finding['severity'] | 'resolved' {
  return first.status === 'ended' ? 'resolved' : first.finding.severity;
}

/** Slack and the chats that imitate it read mentions and links between `<` and `>`. */
export function escapeEntities(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

const severityWords = { warning: 'Warning', critical: 'Critical' } as const;

function shorten(line: string): string {
  const characters = Array.from(line);
  return characters.length <= maxLineLength ? line : `${characters.slice(0, maxLineLength - 1).join('')}…`;
}
