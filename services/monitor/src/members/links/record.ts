/**
 * The wire format of a node's link report (record kind 1,024): its loss and round-trip totals, and up to four bad links
 * (PROTOCOL 4.18).
 */
import { zoneOf } from '@starling/contract';
import { fromHex, type NodeId, nodeIdBytes, Reader, toHex, truncateText, Writer } from '@starling/gossip/format';
import type { NetworkResponse } from '@starling/monitor/api';
import type { RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

/** The types of link faults, worst first. */
export const faults = ['cut', 'mtu', 'loss', 'delay'] as const;
export type Fault = (typeof faults)[number];

export type LinkFault =
  | { readonly fault: 'cut' | 'mtu' }
  /** The loss ratios of the packets that the reporting node sent, and of the packets that it should have received. */
  | { readonly fault: 'loss'; readonly sentLossRatio: number; readonly receivedLossRatio: number }
  | { readonly fault: 'delay'; readonly roundTripMs: number; readonly usualRoundTripMs: number };

export type FaultyLink = LinkFault & { readonly peer: NodeId };

export interface LinkTotals {
  /** The number of links: open connections, plus faulty paths to peers that are not connected. */
  readonly links: number;
  /** The number of links whose loss is measured. */
  readonly lossLinks: number;
  /** The mean loss ratio of the links, in the worse direction; null if not measured. */
  readonly lossRatio: number | null;
  /** The median round-trip time over the links, taking each link's shortest recent sample; null if not measured. */
  readonly roundTripMs: number | null;
}

/** How a node is attached to the network. The schema of `GET /v1/network` explains the fields. */
export type Attachment = NonNullable<NetworkResponse['nodes'][number]['attachment']>;

/** The index of a reason is its number on the wire. */
const tcpReasons = [undefined, 'udp-unanswered', 'no-quic', 'setting'] as const;

export interface LinkReport extends LinkTotals {
  /** The reporting node's usual event loop lag. Its measured round trips are too long by about this much. */
  readonly lagMs: number;
  /** The link count, loss and round-trip time for each zone in which the reporting node has peers. */
  readonly zones: readonly (LinkTotals & { readonly zone: string })[];
  readonly bad: readonly FaultyLink[];
  /** The peers that have just connected from another IP address; absent if there are none. */
  readonly moved?: readonly NodeId[];
  /** Absent in stored bundles from before 0.9.0. */
  readonly attachment?: Attachment;
}

export const linkLimits = { badLinks: 4, moved: 4, zones: 8, zoneBytes: 63, links: 1_000, durationMs: 60_000 } as const;
/** Scale factors for the wire, where loss ratios and milliseconds are sent as integers. */
const perRatio = 10_000;
const perMs = 100;

/** Returns a node's zone, truncated to the length that link reports allow, or null if the node has no zone. */
export function shortZoneOf(labels: Readonly<Record<string, string>>): string | null {
  const zone = zoneOf(labels);
  return zone ? truncateText(zone, linkLimits.zoneBytes) : null;
}

const ratioSteps = (ratio: number): number => Math.round(Math.min(1, Math.max(0, ratio)) * perRatio);
const durationSteps = (ms: number): number => Math.round(Math.min(linkLimits.durationMs, Math.max(0, ms)) * perMs);

function writeTotals(writer: Writer, { links, lossLinks, lossRatio, roundTripMs }: LinkTotals): void {
  writer.varint(Math.min(links, linkLimits.links)).varint(Math.min(lossLinks, linkLimits.links));
  writer.varint(lossRatio === null ? 0 : 1 + ratioSteps(lossRatio));
  writer.varint(roundTripMs === null ? 0 : 1 + durationSteps(roundTripMs));
}

function readTotals(reader: Reader): LinkTotals {
  const [links, lossLinks] = [reader.varintUpTo(linkLimits.links), reader.varintUpTo(linkLimits.links)];
  const [loss, roundTrip] = [reader.varintUpTo(1 + perRatio), reader.varintUpTo(1 + linkLimits.durationMs * perMs)];
  return {
    links,
    lossLinks,
    lossRatio: loss === 0 ? null : (loss - 1) / perRatio,
    roundTripMs: roundTrip === 0 ? null : (roundTrip - 1) / perMs,
  };
}

function figuresOf(link: LinkFault): readonly [number, number] {
  if (link.fault === 'loss') return [ratioSteps(link.sentLossRatio), ratioSteps(link.receivedLossRatio)];
  return link.fault === 'delay' ? [durationSteps(link.roundTripMs), durationSteps(link.usualRoundTripMs)] : [0, 0];
}

/**
 * Decodes one bad link. Returns an empty list if the type of fault is unknown because it comes from a later release.
 */
function readBadLink(reader: Reader): FaultyLink[] {
  const peer = toHex(reader.bytes(nodeIdBytes));
  const fault = faults[reader.u8()];
  const max = fault === 'loss' ? perRatio : linkLimits.durationMs * perMs;
  const [first, second] = [reader.varintUpTo(max), reader.varintUpTo(max)];
  if (fault === 'loss') return [{ peer, fault, sentLossRatio: first / perRatio, receivedLossRatio: second / perRatio }];
  if (fault === 'delay') return [{ peer, fault, roundTripMs: first / perMs, usualRoundTripMs: second / perMs }];
  return fault === undefined ? [] : [{ peer, fault }];
}

const attachmentBytes = 8;

function writeAttachment(writer: Writer, attachment: Attachment): void {
  writer.u8(Number(attachment.isBehindRouter)).u8(tcpReasons.indexOf(attachment.tcpReason));
  for (const count of [attachment.connections, attachment.outsideConnections, attachment.tcpConnections])
    writer.varint(Math.min(count, linkLimits.links));
}

function readAttachment(reader: Reader): Attachment {
  const isBehindRouter = (reader.u8() & 1) === 1;
  const tcpReason = tcpReasons[reader.u8()];
  return {
    isBehindRouter,
    connections: reader.varintUpTo(linkLimits.links),
    outsideConnections: reader.varintUpTo(linkLimits.links),
    tcpConnections: reader.varintUpTo(linkLimits.links),
    ...(tcpReason !== undefined && { tcpReason }),
  };
}

/**
 * Decodes the optional list of peers with a new IP address, and the optional attachment. Other trailing bytes come from a
 * later release, and are ignored.
 */
function readAdditions(reader: Reader): Pick<LinkReport, 'moved' | 'attachment'> {
  const count = reader.remaining > 0 ? reader.u8() : 0;
  if (count > linkLimits.moved || reader.remaining < count * nodeIdBytes) return {};
  const moved = Array.from({ length: count }, () => toHex(reader.bytes(nodeIdBytes)));
  return { ...(count > 0 && { moved }), ...(reader.remaining > 0 && { attachment: readAttachment(reader) }) };
}

function encode(report: LinkReport): Uint8Array {
  const writer = new Writer().varint(durationSteps(report.lagMs));
  writeTotals(writer, report);
  const zones = report.zones.slice(0, linkLimits.zones);
  writer.u8(zones.length);
  for (const totals of zones) writeTotals(writer.text(truncateText(totals.zone, linkLimits.zoneBytes)), totals);
  const bad = report.bad.slice(0, linkLimits.badLinks);
  writer.u8(bad.length);
  for (const link of bad) {
    const [first, second] = figuresOf(link);
    writer.bytes(fromHex(link.peer) ?? new Uint8Array(nodeIdBytes));
    writer.u8(faults.indexOf(link.fault)).varint(first).varint(second);
  }
  const moved = report.moved?.slice(0, linkLimits.moved) ?? [];
  if (moved.length > 0 || report.attachment !== undefined) writer.u8(moved.length);
  for (const peer of moved) writer.bytes(fromHex(peer) ?? new Uint8Array(nodeIdBytes));
  if (report.attachment !== undefined) writeAttachment(writer, report.attachment);
  return writer.finish();
}

function decode(payload: Uint8Array): LinkReport | null {
  const reader = new Reader(payload);
  const lagMs = reader.varintUpTo(linkLimits.durationMs * perMs) / perMs;
  const { links, lossLinks, lossRatio, roundTripMs } = readTotals(reader);
  const zones = Array.from({ length: reader.varintUpTo(linkLimits.zones) }, () => ({
    zone: reader.text(linkLimits.zoneBytes),
    ...readTotals(reader),
  }));
  const bad = Array.from({ length: reader.varintUpTo(linkLimits.badLinks) }, () => readBadLink(reader)).flat();
  const additions = readAdditions(reader);
  return reader.failed ? null : { links, lossLinks, lossRatio, roundTripMs, lagMs, zones, bad, ...additions };
}

export const noLinks: LinkReport = {
  links: 0,
  lossLinks: 0,
  lossRatio: null,
  roundTripMs: null,
  lagMs: 0,
  zones: [],
  bad: [],
};

const totalsBytes = 10;

/**
 * @clause 4.18
 * The record has the totals of the links of its origin, and its bad ones:
 *
 *     links  = varint lag | totals | u8 count (0 to 8) | count x ( text zone | totals ) | u8 count (0 to 4) | count x bad
 *     totals = varint links | varint links whose loss is measured | varint loss + 1 | varint round trip + 1
 *     bad    = bytes[32] node id | u8 fault (0 cut, 1 mtu, 2 loss, 3 delay) | varint first | varint second
 *
 * A loss is in ten-thousandths, and a time in 10 µs, up to 60 s. In `totals`, 0 stands for not measured, and there are
 * at most 1,000 links. A zone has at most 63 bytes. `lag` is how late the timers of the origin usually are, or 60 s if
 * it is overloaded. `first` and `second` are the loss of sent and of received packets, or the round trip and the usual
 * one; otherwise 0. Readers skip a fault that they do not know. Bad links within the zone of the origin come first.
 *
 * An optional list follows: `u8 count (0 to 4) | count x bytes[32] node id`. It names the peers that have connected to
 * the origin from another IP address in the last two windows. A reader then reports no cut to such a node until the
 * address that it knows has answered again, unless the cut is more than four windows old.
 *
 * An optional attachment follows that list. The web UI draws it.
 *
 *     attachment = u8 flags | u8 TCP reason | varint connections | varint connections to other places | varint TCP connections
 *
 * Bit 0 of the flags says that the origin is behind a router (6.16). The reason is 0 without a TCP connection, 1 if UDP
 * gets no answer, 2 without a QUIC library, and 3 for a setting. A member's place is its label `k8s.cluster.name`, or
 * else its zone. If all members have the same cluster, their zones are the places.
 */
export const linksKind: RecordKind<LinkReport> = {
  name: 'links',
  number: kindNumbers.links,
  priority: 'essential',
  summary:
    'Loss and round trip of the links of the node, in total and by zone, at most four bad links, and how the node is attached.',
  maxBytes:
    7 +
    attachmentBytes +
    linkLimits.moved * nodeIdBytes +
    totalsBytes +
    linkLimits.zones * (1 + linkLimits.zoneBytes + totalsBytes) +
    linkLimits.badLinks * (nodeIdBytes + 9),
  examples: [
    noLinks,
    {
      links: 5,
      lossLinks: 4,
      lossRatio: 0.025,
      roundTripMs: 0.42,
      lagMs: 1.5,
      zones: [{ zone: 'zone-a', links: 2, lossLinks: 0, lossRatio: null, roundTripMs: 200 }],
      bad: [
        { peer: '01'.repeat(nodeIdBytes), fault: 'cut' },
        { peer: '02'.repeat(nodeIdBytes), fault: 'mtu' },
        { peer: '03'.repeat(nodeIdBytes), fault: 'loss', sentLossRatio: 0.1, receivedLossRatio: 0 },
        { peer: '04'.repeat(nodeIdBytes), fault: 'delay', roundTripMs: 200.5, usualRoundTripMs: 0.3 },
      ],
    },
    {
      ...noLinks,
      attachment: {
        isBehindRouter: true,
        connections: 3,
        outsideConnections: 2,
        tcpConnections: 1,
        tcpReason: 'no-quic',
      },
    },
  ],
  encode,
  decode,
};
