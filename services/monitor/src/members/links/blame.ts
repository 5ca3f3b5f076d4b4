/**
 * Locates network faults: finds the fewest nodes, node pairs or zones that explain all the bad links that nodes report.
 * Every node computes the same result. A node is blamed only if at least two peers report it, or if its own reports
 * point to it.
 */
import { groupBy } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { type Fault, faults, type LinkFault, linkLimits, type LinkReport } from './record.ts';

/** A live node, together with its published measurements of its network links. */
export interface Reporter {
  readonly id: NodeId;
  readonly zone: string | null;
  readonly report: LinkReport;
}

/** The report of the node `from` that its link to the node `to` is bad. */
export type Testimony = LinkFault & { readonly from: Reporter; readonly to: Reporter };

export type FaultPlace =
  | { readonly type: 'network' }
  /**
   * Where a network fault lies. `names` is sorted, and has one node id, two node ids (`pair`), one zone, or two zones.
   */
  | { readonly type: 'node' | 'pair' | 'zone' | 'zones'; readonly names: readonly string[] };

export interface Verdict {
  readonly fault: Fault;
  readonly place: FaultPlace;
  readonly evidence: readonly Testimony[];
}

/**
 * Busy processes also lengthen round trips. So a link counts as slow only if the rise in its round-trip time is at
 * least this multiple of the event loop lag of its two nodes.
 */
const lagFactor = 4;
/**
 * A slow process can make an MTU probe fail. So a reported MTU fault is ignored if the event loop lags of the link's
 * two nodes add up to more than this.
 */
const maxProbeLagMs = 250;
/**
 * The network path between two zones is blamed only if enough nodes in both zones report the fault. This is the
 * required fraction of a zone's nodes, counting only nodes that have a link to the other zone.
 */
const minZoneShare = 0.25;

export function blame(members: readonly Reporter[]): Verdict[] {
  const byId = new Map(members.map((member) => [member.id, member]));
  const all = members.flatMap((from) =>
    from.report.bad.flatMap(({ peer, ...fault }): Testimony[] => {
      const to = byId.get(peer);
      return to === undefined || to === from ? [] : [{ ...fault, from, to }];
    }),
  );
  return faults.flatMap((fault) => {
    const inquiry = new Inquiry(
      fault,
      members,
      all.filter((one) => one.fault === fault && !isExplainedByLag(one)),
    );
    return inquiry.decide();
  });
}

/** Returns true if a fault at the given node, pair or zone would explain this bad link. */
export function isCauseOf(place: FaultPlace, { from, to }: Testimony): boolean {
  if (place.type === 'network') return true;
  const ends = place.type === 'node' || place.type === 'pair' ? [from.id, to.id] : [from.zone, to.zone];
  return place.names.every((name) => ends.includes(name));
}

function isExplainedByLag(testimony: Testimony): boolean {
  const lagMs = testimony.from.report.lagMs + testimony.to.report.lagMs;
  if (testimony.fault === 'mtu') return lagMs > maxProbeLagMs;
  return testimony.fault === 'delay' && testimony.roundTripMs - testimony.usualRoundTripMs < lagFactor * lagMs;
}

/**
 * Counts a node's links on which it can measure this type of fault. If `zone` is given, only links to that zone count.
 */
function countLinks({ report }: Reporter, fault: Fault, zone: string | null = null): number {
  const totals = zone === null ? report : report.zones.find((one) => one.zone === zone);
  return (fault === 'loss' ? totals?.lossLinks : totals?.links) ?? 0;
}

/** Returns true if the two nodes are in the same zone. Also returns true if the node `member` has no zone. */
function isNear(member: Reporter, other: Reporter): boolean {
  return member.zone === null || member.zone === other.zone;
}

/** Returns true if both ends of a link report the same fault. */
function isMutual({ from, to, fault }: Testimony): boolean {
  return to.report.bad.some((link) => link.peer === from.id && link.fault === fault);
}

function witnessesOf(evidence: readonly Testimony[]): Set<Reporter> {
  return new Set(evidence.map(({ from }) => from));
}

/**
 * Counts the nodes that report a network fault. One node may be lying, so the count is reduced by one unless every
 * reporting node is confirmed by the other end of a link.
 */
function countWitnesses(evidence: readonly Testimony[]): number {
  const confirmed = witnessesOf(evidence.filter(isMutual)).size;
  return Math.max(confirmed, witnessesOf(evidence).size - 1);
}

/**
 * Locates one type of network fault, such as packet loss. The method repeatedly picks a node or zone to blame and
 * removes the bad links that it explains, until no bad link is left.
 */
class Inquiry {
  readonly #fault: Fault;
  readonly #members: readonly Reporter[];
  readonly #open: Set<Testimony>;
  readonly #verdicts: Verdict[] = [];

  constructor(fault: Fault, members: readonly Reporter[], testimony: readonly Testimony[]) {
    this.#fault = fault;
    this.#members = members;
    this.#open = new Set(testimony);
  }

  decide(): Verdict[] {
    if (this.#open.size === 0) return [];
    this.#blameAreas();
    // First blame single nodes, judging only by links within their zone. Links between zones could make a bad path
    // between the zones look like a bad node.
    this.#blameNodes(true);
    this.#blameZonePairs();
    this.#blameNodes(false);
    this.#blameRest();
    return this.#verdicts;
  }

  #convict(place: FaultPlace, candidates: Iterable<Testimony> = this.#open): void {
    const evidence = [...candidates].filter((one) => this.#open.has(one) && isCauseOf(place, one));
    for (const one of evidence) this.#open.delete(one);
    if (evidence.length > 0) this.#verdicts.push({ fault: this.#fault, place, evidence });
  }

  /**
   * Blames a whole zone if more than two thirds of its nodes report that all their links inside the zone are bad.
   * Blames the whole network if more than two thirds of all nodes report that.
   */
  #blameAreas(): void {
    const near = [...this.#open].filter(({ from, to }) => isNear(from, to));
    const swamped = [...groupBy(near, ({ from }) => from)].flatMap(([member, named]) =>
      named.length >= Math.min(linkLimits.badLinks, countLinks(member, this.#fault, member.zone)) ? member : [],
    );
    const zones = groupBy(this.#members, ({ zone }) => zone);
    const swampedZones = groupBy(swamped, ({ zone }) => zone);
    const isEverywhere = swampedZones.size > 1 || zones.size === 1;
    // Blame a whole zone or network only with at least four affected nodes. In a zone of three, two bad nodes make
    // every link look bad.
    const minNodes = 4;
    if (isEverywhere && swamped.length >= minNodes && swamped.length > (2 / 3) * this.#members.length)
      return this.#convict({ type: 'network' });
    for (const [zone, { length }] of swampedZones)
      if (zone !== null && length >= minNodes && length > (2 / 3) * (zones.get(zone)?.length ?? 0))
        this.#convict({ type: 'zone', names: [zone] });
  }

  /**
   * Blames individual nodes, starting with the node that has the largest share of bad links. A blamed node's links are
   * then set aside, so that its healthy peers are not blamed for them.
   */
  #blameNodes(needsNearLinks: boolean): void {
    const cases = [...groupBy([...this.#open], ({ to }) => to)]
      .map(([member, against]) => ({ member, against, share: this.#badShare(against, member, null) }))
      .sort((a, b) => b.share - a.share || b.against.length - a.against.length || (a.member.id < b.member.id ? -1 : 1));
    for (const { member, against } of cases) {
      const open = against.filter((one) => this.#open.has(one));
      if (witnessesOf(open).size < 2 || this.#badShare(open, member, null) <= 0.5) continue;
      const near = open.filter(({ from }) => isNear(member, from));
      if (needsNearLinks && this.#badShare(near, member, member.zone) <= 0.5) continue;
      this.#convict({ type: 'node', names: [member.id] });
    }
  }

  #badShare(against: readonly Testimony[], accused: Reporter, zone: string | null): number {
    return Math.min(1, countWitnesses(against) / Math.max(1, countLinks(accused, this.#fault, zone)));
  }

  #blameZonePairs(): void {
    const crossing = [...this.#open].filter(({ from, to }) => from.zone !== null && to.zone !== null);
    const namesOf = ({ from, to }: Testimony): string[] => [from.zone ?? '', to.zone ?? ''].sort();
    for (const group of groupBy(crossing, (one) => JSON.stringify(namesOf(one))).values()) {
      const [a = '', b = ''] = namesOf(group[0] as Testimony);
      const isAffected = (side: string, other: string): boolean => {
        const ofSide = group.filter(({ from }) => from.zone === side);
        const linked = this.#members.filter((one) => one.zone === side && countLinks(one, this.#fault, other) > 0);
        return countWitnesses(ofSide) >= Math.max(2, minZoneShare * linked.length);
      };
      if (a !== b && isAffected(a, b) && isAffected(b, a)) this.#convict({ type: 'zones', names: [a, b] }, group);
    }
  }

  #blameRest(): void {
    // Both ends of a link see real packet loss or delay, so discard a fault that only one end reports. The exception is
    // when the other end's list of bad links is full, and so had no room for this link.
    const isContradicted = (one: Testimony): boolean =>
      (one.fault === 'loss' || one.fault === 'delay') &&
      !isMutual(one) &&
      one.to.report.bad.length < linkLimits.badLinks;
    for (const one of this.#open) if (isContradicted(one)) this.#open.delete(one);
    const unconfirmed = [...this.#open].filter((one) => !isMutual(one));
    // If a node reports several bad links and no peer confirms them, blame the reporting node.
    for (const [witness, named] of groupBy(unconfirmed, ({ from }) => from))
      if (new Set(named.map(({ to }) => to)).size > 1) this.#convict({ type: 'node', names: [witness.id] }, named);
    const namesOf = ({ from, to }: Testimony): string[] => [from.id, to.id].sort();
    for (const group of groupBy([...this.#open], (one) => namesOf(one).join()).values())
      this.#convict({ type: 'pair', names: namesOf(group[0] as Testimony) }, group);
  }
}
