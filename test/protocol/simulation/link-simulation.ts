/**
 * A light simulation of the links between nodes, in virtual time. Monitor, record, blame and verdicts are the real ones; packets
 * are throws of a die. Only the nodes near a fault run a monitor, and the others report good links.
 */
import { limits, pickMany, type Random } from '@starling/gossip';
import type { LinkReading, ProbeResult, ProbeType } from '@starling/runtime';
import { blame, type Reporter } from '../../../services/monitor/src/members/links/blame.ts';
import {
  burstsPerWindow,
  LinkMonitor,
  ticksPerWindow,
} from '../../../services/monitor/src/members/links/link-monitor.ts';
import type { Links } from '../../../services/monitor/src/core/feature/links.ts';
import { type LinkReport, linksKind, noLinks } from '../../../services/monitor/src/members/links/record.ts';
import { mtuSuspicion } from '../../../services/monitor/src/members/links/size-check.ts';
import { type SettledVerdict, Verdicts } from '../../../services/monitor/src/members/links/verdicts.ts';
import { targetDegree } from '../../../services/gossip/src/membership/target-degree.ts';

/** What happens to packets in one direction. */
export interface Impairment {
  readonly lossRatio?: number;
  readonly delayMs?: number;
  readonly isCut?: boolean;
  readonly dropsLarge?: boolean;
}

export interface SimulatedHost {
  readonly id: string;
  readonly zone: string | null;
  readonly ends: LinkEnd[];
  monitor: LinkMonitor | null;
  report: LinkReport;
  /** Replaces the report. */
  lie: LinkReport | null;
}

interface LinkEnd {
  readonly peer: SimulatedHost;
  readonly usualMs: number;
  opposite: LinkEnd;
  outbound: Impairment;
  isOpen: boolean;
  roundTripMs: number | null;
  sent: { packets: number; lost: number };
  received: { packets: number; lost: number };
}

const windowMs = 30_000;
const tickMs = windowMs / ticksPerWindow;
const thresholds = { lossRatio: 0.02, delayMs: 50, findsCuts: true, findsMtu: true };
/** On every link, all the time. */
const backgroundLoss = 0.001;
/** The mean time that busy processes add to a round trip. */
const schedulingMs = 30;

export class LinkSimulation {
  readonly hosts: readonly SimulatedHost[];
  /** Every verdict that was ever shown, once for each time that it began. */
  readonly shown: SettledVerdict[] = [];
  readonly verdicts = new Verdicts(windowMs);
  readonly #random: Random;
  #nowMs = 0;
  #probes: { readonly atMs: number; readonly finish: () => void }[] = [];

  constructor(zones: readonly (string | null)[], random: Random) {
    this.#random = random;
    this.hosts = zones.map((zone, i) => {
      const id = (i + 1).toString(16).padStart(64, '0');
      return { id, zone, ends: [], monitor: null, report: noLinks, lie: null };
    });
    this.#connect();
    for (const host of this.hosts) host.report = goodReportOf(host);
  }

  /** As the overlay does (PROTOCOL 6.1, 6.10): all but two of the links sought stay in the zone. */
  #connect(): void {
    const target = targetDegree(this.hosts.length, { type: 'logarithmic' });
    for (const isFarRound of [false, true])
      for (const host of pickMany(this.#random, this.hosts, this.hosts.length)) {
        const wanted = isFarRound || host.zone === null ? target : target - limits.farConnections;
        const candidates = this.hosts.filter(
          (other) =>
            other !== host &&
            (host.zone === null || (other.zone !== host.zone) === isFarRound) &&
            other.ends.length < target + limits.surplusConnections &&
            !host.ends.some(({ peer }) => peer === other),
        );
        for (const other of pickMany(this.#random, candidates, Math.max(0, wanted - host.ends.length))) {
          const usualMs = host.zone === other.zone ? 0.3 : 5 + 80 * this.#random();
          const [here, there] = [newEnd(other, usualMs), newEnd(host, usualMs)];
          [here.opposite, there.opposite] = [there, here];
          host.ends.push(here);
          other.ends.push(there);
        }
      }
  }

  /** Gives these hosts a monitor. */
  watch(hosts: Iterable<SimulatedHost>): void {
    for (const host of hosts) {
      host.monitor = new LinkMonitor(this.#linksOf(host), windowMs);
      for (const [i, { peer }] of pickMany(this.#random, [...host.ends.entries()], host.ends.length))
        host.monitor.onConnected(peer.id, i, String(i));
    }
  }

  impair(impairmentOf: (from: SimulatedHost, to: SimulatedHost) => Impairment): void {
    for (const host of this.hosts) for (const end of host.ends) end.outbound = impairmentOf(host, end.peer);
    for (const host of this.hosts)
      for (const [i, end] of host.ends.entries()) {
        if (end.outbound.isCut !== true && end.opposite.outbound.isCut !== true) continue;
        end.isOpen = false;
        host.monitor?.onDisconnected(end.peer.id, i);
      }
  }

  advance(seconds: number): void {
    const watched = this.hosts.filter(({ monitor }) => monitor !== null);
    const zones = new Map(this.hosts.map(({ id, zone }) => [id, zone]));
    const zoneOf = (id: string) => zones.get(id) ?? null;
    for (let tick = 0; tick < (seconds * 1_000) / tickMs; tick++) {
      this.#nowMs += tickMs;
      const probes = this.#probes;
      this.#probes = probes.filter(({ atMs }) => atMs > this.#nowMs);
      for (const { atMs, finish } of probes) if (atMs <= this.#nowMs) finish();
      const reports = watched.map(({ id, report }) => [id, report] as const);
      const isSuspect = mtuSuspicion(reports, zoneOf);
      for (const { id, monitor, ends } of watched) {
        const isMtuReported = (peer: string) => isSuspect(id, peer);
        for (const { peer, isOpen } of ends) if (!isOpen) monitor?.onPublished(peer.id, this.#nowMs);
        monitor?.tick(thresholds, { isAlive: () => true, isMtuReported }, this.#nowMs);
        for (let i = 0; monitor?.isBursting && i < burstsPerWindow / ticksPerWindow; i++) monitor.burst();
      }
      if (tick % 5 !== 4) continue;
      for (const host of watched) {
        const report = host.monitor?.report(host.id, zoneOf, 1) ?? noLinks;
        host.report = linksKind.decode(linksKind.encode(report)) ?? noLinks;
      }
      this.#judge();
    }
  }

  #judge(): void {
    const before = new Set(this.verdicts.settled.map(({ id }) => id));
    const members: Reporter[] = this.hosts.map(({ id, zone, report, lie }) => ({ id, zone, report: lie ?? report }));
    this.verdicts.update(blame(members), { monotonicMs: this.#nowMs, wallMs: this.#nowMs });
    this.shown.push(...this.verdicts.settled.filter(({ id }) => !before.has(id)));
  }

  #linksOf(host: SimulatedHost): Links {
    const endOf = (index: number | string) => host.ends[Number(index)] as LinkEnd;
    return {
      read: (connection) => this.#read(endOf(connection)),
      requestEcho: (connection) => this.#echo(endOf(connection)),
      probe: (address, type, onResult) => {
        const result = this.#probe(endOf(address), type);
        this.#probes.push({ atMs: this.#nowMs + (result === 'passed' ? 0 : 3_600), finish: () => onResult(result) });
      },
      isDiscovered: () => false,
      busyMs: () => 0,
    };
  }

  #isLost({ outbound: { lossRatio = 0, isCut = false } }: LinkEnd): boolean {
    return isCut || this.#random() < lossRatio + backgroundLoss;
  }

  /** A quiet link: of three packets in a second, the loss of two would be noticed. */
  #read(end: LinkEnd): LinkReading {
    const { roundTripMs, sent, received } = end;
    const traffic = { packets: 3, lost: Number(this.#isLost(end)) + Number(this.#isLost(end)) };
    [end.roundTripMs, end.sent, end.received] = [null, { packets: 0, lost: 0 }, { packets: 0, lost: 0 }];
    return { roundTripMs, loss: { traffic, sent, received } };
  }

  #echo(end: LinkEnd): void {
    if (!end.isOpen || !this.#transmit(end) || !this.#transmit(end.opposite)) return;
    const delayMs = (end.outbound.delayMs ?? 0) + (end.opposite.outbound.delayMs ?? 0);
    const ms = end.usualMs + delayMs - schedulingMs * Math.log(1 - this.#random());
    end.roundTripMs = Math.min(end.roundTripMs ?? ms, ms);
  }

  #transmit(end: LinkEnd): boolean {
    const lost = Number(this.#isLost(end));
    end.sent.packets += 1;
    end.sent.lost += lost;
    end.opposite.received.packets += 1;
    end.opposite.received.lost += lost;
    return lost === 0;
  }

  #probe(end: LinkEnd, type: ProbeType): ProbeResult {
    if (type.startsWith('large') && end.outbound.dropsLarge === true) return 'lost';
    const passes = () => !this.#isLost(end) && !this.#isLost(end.opposite);
    return passes() || passes() || passes() ? 'passed' : 'lost';
  }
}

function newEnd(peer: SimulatedHost, usualMs: number): LinkEnd {
  const counts = { sent: { packets: 0, lost: 0 }, received: { packets: 0, lost: 0 } };
  // The caller sets `opposite`.
  return { peer, usualMs, outbound: {}, isOpen: true, roundTripMs: null, ...counts } as LinkEnd;
}

function goodReportOf({ ends }: SimulatedHost): LinkReport {
  const totalsOf = (links: number) => ({ links, lossLinks: links, lossRatio: 0, roundTripMs: 1 });
  const zones = [...new Set(ends.flatMap(({ peer }) => peer.zone ?? []))].map((zone) => ({
    zone,
    ...totalsOf(ends.filter(({ peer }) => peer.zone === zone).length),
  }));
  return { ...totalsOf(ends.length), lagMs: 1, zones, bad: [] };
}
