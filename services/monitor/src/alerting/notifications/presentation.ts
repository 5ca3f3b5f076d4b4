/**
 * The parts that every receiver shows in its own way: a title, the rows of each incident, and links. For example:
 *
 *     Critical: shop is down, because postgresql on db-1 is down
 *     Since 14:20 UTC: HTTP status 502
 *     Also affected: checkout
 *     Cause: port 5432 has stopped listening
 *     Changed just before, on db-1: postgresql-16 was upgraded
 *     Try first, on db-1:
 *     journalctl -u postgresql.service --since "2027-01-04 14:19 UTC"
 *     [Open] [Acknowledge]
 */
import { printable } from '@starling/contract';
import { linesOfRow, muteNameOf, titleOf } from '@starling/monitor/api';
import {
  firstCommandOfItem,
  leadingItemsOf,
  levelOf,
  linesOf,
  linkOf,
  type MessageContext,
  type MessageItem,
  needsAction,
  type Notification,
  rowsOf,
  type TextFormat,
} from './message.ts';

export interface Link {
  readonly label: 'Open' | 'Acknowledge';
  readonly url: string;
}

export interface Presentation {
  /** The first word of the title, such as `Critical` or `Resolved`. */
  readonly state: string;
  /** Names the first problem without measured values, so that all messages about the problem name it alike. */
  readonly subject: string;
  readonly title: string;
  readonly level: ReturnType<typeof levelOf>;
  /** True for an end or an acknowledgement, which must not wake anybody. */
  readonly isCalming: boolean;
  /** A line such as `Try first, on db-1: top`, or null. */
  readonly firstCommand: string | null;
  /** A line such as `Way back, on web-1: ln -sfn releases/41 /srv/shop/current` with any note below it, or null. */
  readonly wayBack: string | null;
  /** Empty if the address of the web UI is not set. */
  readonly links: readonly Link[];
  /** The links, if services accept them as buttons, and otherwise empty. */
  readonly buttons: readonly Link[];
}

/** Slack's header takes 150 characters, and the state needs the rest. */
const maxSubjectLength = 115;
/** Discord and Pushover take no longer URL. */
const maxButtonUrlLength = 512;

export function present(message: Notification, context: MessageContext): Presentation {
  const [first] = message.items;
  const others = leadingItemsOf(message.items).length - 1;
  const level = levelOf(message);
  const state = stateOf(first, level);
  const more = others > 0 ? `, and ${others} more` : '';
  const subject = shorten(subjectOf(first)) + more;
  const links = linksOf(linkOf(message, context), needsAction(first) && first.finding.acknowledged === undefined);
  const runRows = rowsOf(first).filter(({ type }) => type === 'run');
  const examining = runRows.find(({ command = '' }) => command === firstCommandOfItem(first)?.command);
  const wayBack = runRows.find((row) => row !== examining);
  return {
    state,
    subject,
    title: `${state}: ${subject}`,
    level,
    isCalming: level === 'resolved' || first.note === 'acknowledged',
    firstCommand: examining ? linesOfRow(examining).join('\n') : null,
    wayBack: wayBack ? linesOfRow(wayBack).join('\n') : null,
    links,
    buttons: links.every(({ url }) => isButtonUrl(url)) ? links : [],
  };
}

/** Returns the escaped lines of the problems, within the limits of the format. Each command has a line of its own. */
export function bodyLinesOf(message: Notification, context: MessageContext, format: TextFormat): string[] {
  return fitLines(message, context, format, [], []);
}

export interface ChatFormat extends TextFormat {
  /** Formats the escaped title. */
  readonly emphasize?: (title: string) => string;
  /** True if the service gets `buttons`, so that the text needs the links only where there are no buttons. */
  readonly hasButtons?: boolean;
  readonly formatLink?: (link: Link) => string;
}

/** Returns a whole message as one text: the title, the body, the links and the network's name. */
export function chatTextOf(message: Notification, context: MessageContext, format: ChatFormat): string {
  const { title, links, buttons } = present(message, context);
  const { escape = String, emphasize = String, formatLink = plainLinkOf } = format;
  const closing = [
    ...(format.hasButtons === true && buttons.length > 0 ? [] : links.map(formatLink)),
    ...footerOf(context),
  ];
  return fitLines(message, context, format, [emphasize(escape(title))], closing).join('\n');
}

export function plainLinkOf({ label, url }: Link): string {
  return `${label}: ${url}`;
}

/**
 * Breaks up mentions with a zero-width space. An `@` inside a word or before a number is no mention and stays, because
 * people copy commands such as `journalctl -u postgresql@16-main`.
 */
export function withoutMentions(line: string): string {
  return line.replaceAll(/(?<![a-z\d])@(?!\d+(?: |$))/gi, '@\u200b');
}

/** Formats a command for a chat with Markdown, which would otherwise copy the command with its escapes. */
export function asMarkdownCode(command: string): string | null {
  // Some chats replace `<!channel>` and `<users/all>` even within code.
  return /`|<[!@#\w]/.test(command) ? null : `\`${command}\``;
}

/** Returns the line that names the network. The default name tells a reader nothing, and gets no line. */
export function footerOf({ cluster }: MessageContext): string[] {
  return cluster === 'starling' ? [] : [`Starling network ${cluster}`];
}

/** Gives the problems the room that the opening and the closing lines leave. */
function fitLines(
  message: Notification,
  { now }: MessageContext,
  format: TextFormat,
  opening: readonly string[],
  closing: readonly string[],
): string[] {
  const fixed = [...opening, '', ...closing].join('\n');
  const subject = subjectOf(message.items[0]);
  const lines = linesOf(message, now, {
    formatCommand: format.escape ?? String,
    ...format,
    maxBytes: format.maxBytes - Buffer.byteLength(fixed),
    maxCharacters: (format.maxCharacters ?? format.maxBytes) - fixed.length,
    title: subject.length <= maxSubjectLength ? subject : undefined,
  });
  return [...opening, ...lines, ...closing];
}

function subjectOf({ finding, note, title }: MessageItem): string {
  return note === 'test' ? `Test message from ${finding.name}` : (title ?? titleOf([finding]));
}

function stateOf(item: MessageItem, level: Presentation['level']): string {
  const { finding, status, note, endNote = note, removal } = item;
  if (removal === 'replaced') return 'Replaced';
  if (note === 'acknowledged') return 'Acknowledged';
  if (note === 'welcome') return 'Started';
  // The victims have recovered, but the muted cause, which the title names, still lasts.
  if (note === 'harmless' && muteNameOf(finding) !== null) return 'Muted again';
  if (status === 'ended' && ![undefined, 'missed', 'harmless'].includes(endNote)) return 'No longer watched';
  return { critical: 'Critical', warning: 'Warning', resolved: 'Resolved' }[level];
}

function shorten(text: string): string {
  const line = printable(text);
  // The cut must not split a surrogate pair.
  return line.length <= maxSubjectLength ? line : `${line.slice(0, maxSubjectLength - 1).replace(/\p{Cs}$/u, '')}…`;
}

/** The second link opens a form in the web UI, so a chat that fetches a preview of the link acknowledges nothing. */
function linksOf(address: string | null, offersAcknowledgement: boolean): Link[] {
  if (address === null) return [];
  const open: Link = { label: 'Open', url: address };
  const url = new URL(address);
  if (!offersAcknowledgement || !url.searchParams.has('incident')) return [open];
  url.searchParams.set('action', 'acknowledge');
  return [open, { label: 'Acknowledge', url: url.href }];
}

/** Telegram rejects a whole message if the host of a button has no dot, so such an address is sent as text everywhere. */
function isButtonUrl(url: string): boolean {
  return url.length <= maxButtonUrlLength && /^(?:[\d.]+|(?:[a-z\d-]+\.)+[a-z]{2,})$/.test(new URL(url).hostname);
}
