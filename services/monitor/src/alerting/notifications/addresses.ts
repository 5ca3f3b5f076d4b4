/** Parses the configured notification addresses. They often contain secrets, so error messages never quote them. */
import { groupBy } from '@starling/contract';
import type { Result } from '@starling/gossip';
import type { NamedAddress } from '../../core/feature/receiver-transport.ts';
import { receiverNamePattern } from '../../records/notification-records.ts';
import { distinctChecksumsOf } from './address-checksum.ts';
import { isMailUrl } from './mail-address.ts';
import type { Receiver } from './receiver.ts';
import * as listedReceivers from './receivers/index.ts';

export const receivers: readonly Receiver[] = Object.values(listedReceivers);

/** A destination for notifications: an address, together with the type of service (such as Slack) behind it. */
export interface Sink extends NamedAddress {
  readonly receiver: Receiver;
  /** True if the owner has named the receiver, and this sender has no other address of that name and type. */
  readonly isNamed?: boolean;
  /** Tells the address from other addresses on its server. The stored bundles of a dead sender may lack it. */
  readonly checksum?: number | undefined;
  /** The checksum before checksum-conflicts.ts has raised it. */
  readonly configuredChecksum?: number;
  /** The result of the receiver's `addressWarning`. */
  readonly warning?: string | undefined;
}

export interface SinkIdentity extends Pick<Sink, 'name' | 'isNamed' | 'checksum'> {
  readonly receiver: Pick<Receiver, 'type'>;
}

/**
 * The prefixes, such as `slack:`, that select an address's service type. Mail is recognized by its URL scheme instead.
 */
const types = receivers.filter((receiver) => receiver !== listedReceivers.mail).map(({ type }) => type);
const nextAddress = `(?:[\\w-]+=)?(?:(?:${types.join('|')}):|(?:[\\w-]+:)+/)`;
/**
 * Matches the separators in a list of notification URLs. A comma inside a URL, as in `?tags=a,b`, does not count. A
 * space or `;` before a URL does count, so that two URLs are never mistaken for one.
 */
const separator = new RegExp(`,(?=\\s|,|$|${nextAddress})|\\n|[\\s;](?=(?:[\\w-]+=)?(?:[\\w-]+:)?(?:http|smtp)s?://)`);

/** Matches the beginning of every list that `readSinks` accepts. The chart's schema uses this pattern. */
export const addressListPattern = `^[\\s,;]*($|(${receiverNamePattern.source.slice(1, -1)}=)?(((${types.join('|')}):)?https?|smtps?)://)`;

export function splitAddresses(text: string): string[] {
  const parts = text.split(separator).map((part) => part.replace(/^,|;\s*$/g, '').trim());
  return parts.filter((part) => part !== '');
}

/** Returns the name by which routes address a receiver: the name that the user has given, or else the receiver's type. */
export function receiverNameOf(sinkName: string): string {
  return sinkName.split(' ')[0] ?? '';
}

/**
 * Returns the id under which the senders count what a receiver has taken. A named receiver may have another host on each
 * sender, such as a local relay. Several addresses of one name and type on one sender all get each message, so their hosts count.
 */
export function sinkIdOf({ name, receiver, isNamed }: SinkIdentity): string {
  return isNamed === true ? `${receiverNameOf(name)}=${receiver.type}` : name;
}

/** Returns the id of one of several channels on a server. Unlike the name, this id is the same in any order of the addresses. */
export function channelIdOf(sink: SinkIdentity): string {
  return sink.isNamed === true || sink.checksum === undefined ? sinkIdOf(sink) : `${sink.checksum}@${serverOf(sink)}`;
}

/** Returns each id under which the senders may have counted for a receiver, since other channels come and go. */
export function possibleIdsOf(sink: SinkIdentity): string[] {
  return [...new Set([sinkIdOf(sink), channelIdOf(sink)])];
}

/**
 * Returns the id under which new messages are counted. The channel's id applies only if its server has several channels, and
 * all senders of that server know such ids. So a single channel keeps its debts when its address is corrected.
 * @param all the receivers of all senders
 */
export function presentIdOf(sink: SinkIdentity, all: readonly SinkIdentity[]): string {
  const channels = all.filter((other) => other.isNamed !== true && serverOf(other) === serverOf(sink));
  const checksums = new Set(channels.map(({ checksum }) => checksum));
  return checksums.size > 1 && !checksums.has(undefined) ? channelIdOf(sink) : sinkIdOf(sink);
}

/** Returns a name without the number that tells it from its namesakes on one sender. */
export function serverOf({ name }: Pick<Sink, 'name'>): string {
  return name.replace(/ #\d+$/, '');
}

export function readSinks(text: string): Result<readonly Sink[]> {
  const sinks: Sink[] = [];
  for (const part of splitAddresses(text)) {
    const sink = readSink(part);
    if (!sink.ok) return { ok: false, reason: `item ${sinks.length + 1}: ${sink.reason}` };
    const { name } = sink.value;
    const namesakes = sinks.filter((other) => serverOf(other) === name);
    sinks.push({ ...sink.value, name: namesakes.length === 0 ? name : `${name} #${namesakes.length + 1}` });
  }
  for (const channels of groupBy(sinks, serverOf).values()) {
    const checksums = distinctChecksumsOf(channels.map(({ url }) => url()));
    for (const [i, sink] of channels.entries()) sinks[sinks.indexOf(sink)] = { ...sink, checksum: checksums[i] };
  }
  const ids = sinks.map(sinkIdOf);
  const isShared = (sink: Sink): boolean => ids.filter((id) => id === sinkIdOf(sink)).length > 1;
  return { ok: true, value: sinks.map((sink) => (isShared(sink) ? { ...sink, isNamed: false } : sink)) };
}

/**
 * Parses an address with an optional name and type, as in `phone=ntfy:https://ntfy.sh/my-topic`. Without a type, the type is
 * recognized from the URL, and defaults to a webhook.
 */
export function readSink(written: string): Result<Sink> {
  const [, name, text = written] = /^([\w-]+)=(.*)$/s.exec(written) ?? [];
  if (name !== undefined && (!receiverNamePattern.test(name) || name === 'heartbeat'))
    return {
      ok: false,
      reason: 'the name before "=" must have at most 24 lower-case letters, digits or hyphens, and not be "heartbeat"',
    };
  const [, type, address = text] = /^([a-z]+):(https?:\/\/.*)$/s.exec(text) ?? [];
  if (hasUnescapedPassword(address)) return { ok: false, reason: unescapedPasswordReason };
  const url = parseReceiverUrl(address);
  if (url === null || (type !== undefined && !types.includes(type)))
    return {
      ok: false,
      reason: `it is not an smtp:// or smtps:// address, nor an http:// or https:// address, alone or after one of ${types.join(':, ')}:`,
    };
  const receiver = receivers.find((named) => named.type === type) ?? recognizeReceiver(url);
  receiver.completeUrl?.(url);
  const reason = receiver.addressError?.(url) ?? null;
  if (reason !== null) return { ok: false, reason };
  const warning = receiver.addressWarning?.(url);
  const sink = { name: `${name ?? receiver.type} ${url.host}`, receiver, warning, url: () => new URL(url) };
  return { ok: true, value: name === undefined ? sink : { ...sink, isNamed: true } };
}

function parseReceiverUrl(address: string): URL | null {
  return /^(?:http|smtp)s?:\/\//.test(address) && URL.canParse(address) ? new URL(address) : null;
}

function recognizeReceiver(url: URL): Receiver {
  if (isMailUrl(url)) return listedReceivers.mail;
  const receiver = receivers.find(({ recognizes }) => recognizes?.(url)) ?? listedReceivers.webhook;
  const completed = new URL(url);
  receiver.completeUrl?.(completed);
  // If the URL is not valid for the recognized service, treat it as a plain webhook. A `node.env` of release 0.1.0
  // may hold such a URL, which must not keep the node from starting.
  return (receiver.addressError?.(completed) ?? null) === null ? receiver : listedReceivers.webhook;
}

const unescapedPasswordReason =
  'it has "@" after its host. Write "/", "?" and "#" in a password as %2F, %3F and %23, and "@" in a path as %40';
const usualPort = /^(?:80|443|[3589]000|80[0-9]{2}|8443|9093)$/;
const pathWithFolder = /^\/[^/?#@]+\/[^#]*$/;
const pathOfMailbox = /^\/[\w.+-]*@[\w:-]+(?:\.[a-z][a-z\d-]*)+(?:\?[^#]*)?$/i;

/**
 * Detects a URL whose password contains an unescaped "/", "?" or "#". In `https://user:2024#Pw@host/x`, a parser takes
 * `user:2024` for the host and port, and this part of the secret would then be shown to users. The sign of this mistake
 * is an "@" in an unusual place after the host.
 */
function hasUnescapedPassword(address: string): boolean {
  const [, host = '', port = '', rest = ''] =
    /^\w+:\/\/(?=[^/?#]*[/?#])(?:[^/?#]*@)?([^/?#:[@]*):([^/?#]*)([/?#].*)$/s.exec(address) ?? [];
  if (usualPort.test(port) || host === 'localhost' || /^[\d.]+$/.test(host)) return false;
  if (/^\d+$/.test(port) && (pathWithFolder.test(rest) || pathOfMailbox.test(rest))) return false;
  return rest.replace(/\?[\w.-]+=[^#]*/, '').includes('@');
}

export function readHeartbeatAddress(text: string): Result<NamedAddress> {
  // Reject a list of URLs. It would be parsed as one URL, and the first server would receive the second URL's secret.
  if (/[,;\s]https?:\/\//.test(text)) return { ok: false, reason: 'it takes one address, not a list' };
  if (hasUnescapedPassword(text)) return { ok: false, reason: unescapedPasswordReason };
  const url = parseUrl(text);
  if (url === null) return { ok: false, reason: 'it is not an http:// or https:// address' };
  return { ok: true, value: { name: `heartbeat ${url.host}`, url: () => new URL(url) } };
}

function parseUrl(text: string): URL | null {
  return /^https?:\/\//.test(text) && URL.canParse(text) ? new URL(text) : null;
}
