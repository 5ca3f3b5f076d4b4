/**
 * Watches the kernel's counters of failed connections. They cost far less to read than the table of sockets, and a refused
 * connection leaves no other evidence. The counters cover the whole machine, so only a rise above their usual rate counts.
 */
import { provisionalMs } from '../../platform/learning.ts';
import { ownNamespace } from '../../machine/connections.ts';
import type { Machine } from '../../machine/machine.ts';
import { parseTcpCounters } from '@starling/telemetry/machine';
import { traceWindowMs } from './flows.ts';

const windowMs = 60_000;
/** The usual rate is an average over about this time. */
const usualOverMs = 30 * 60_000;
const minSurge = 2;
/** A provisional rate is learned anew once the events have been far rarer for this time (platform/learning.ts). */
const recoveryMs = 3 * windowMs;

/** Notices when events, such as refused connections, become more than twice as frequent as usual. */
export class Surge {
  #recent: { readonly atMs: number; readonly count: number }[] = [];
  #usualPerWindow = 0;
  #observedMs = 0;
  #startedAtMs: number | null = null;
  /** When the events became far rarer than usual; null while they are not. */
  #rareSinceMs: number | null = null;
  /** When the present surge began; null while the rate is usual. */
  sinceMs: number | null = null;

  /** The number of events in the last minute. */
  recentCount = 0;

  /** Returns how many events are usual in a time. */
  usualIn(timeMs: number): number {
    return (this.#usualPerWindow * timeMs) / windowMs;
  }

  /** @param isHeld true during a known fault, whose rate must not become the usual rate */
  add(count: number, elapsedMs: number, nowMs: number, isHeld: boolean): void {
    this.#recent = [...this.#recent.filter(({ atMs }) => nowMs - atMs < windowMs), { atMs: nowMs, count }];
    const total = this.#recent.reduce((sum, recent) => sum + recent.count, 0);
    this.recentCount = total;
    const isSurging = total >= minSurge + 2 * this.#usualPerWindow;
    this.sinceMs = isSurging ? (this.sinceMs ?? nowMs) : null;
    this.#forgetEarlyFault(total, nowMs);
    // The first minutes of a surge do not count as usual either, because a fault needs that time to be confirmed.
    if (isHeld || (this.sinceMs !== null && nowMs - this.sinceMs < 3 * windowMs)) return;
    this.#observedMs = Math.min(usualOverMs, this.#observedMs + elapsedMs);
    this.#usualPerWindow += ((total - this.#usualPerWindow) * elapsedMs) / Math.max(windowMs, this.#observedMs);
  }

  #forgetEarlyFault(total: number, nowMs: number): void {
    this.#startedAtMs ??= nowMs;
    const isRare = nowMs - this.#startedAtMs < provisionalMs && 4 * total + minSurge <= this.#usualPerWindow;
    this.#rareSinceMs = isRare ? (this.#rareSinceMs ?? nowMs) : null;
    if (nowMs - (this.#rareSinceMs ?? nowMs) < recoveryMs) return;
    this.#usualPerWindow = total;
    this.#observedMs = recoveryMs;
  }
}

export class Counters {
  /** Connections of other programs than Starling that another machine has refused. */
  readonly refusals = new Surge();
  /** Connections of other programs than Starling that any machine has refused, including this machine. */
  readonly failedOpens = new Surge();
  /** Packets that were not acknowledged in time. */
  readonly timeouts = new Surge();
  /** Resets that this machine has sent, as it does to a client of a closed port. */
  readonly resets = new Surge();
  /** The number of connections that were opened from or to this machine since its boot. */
  opened = 0;
  /** The recent rate of accepted connections, per `traceWindowMs`. */
  accepted = 0;
  #previous: { readonly atMs: number; readonly values: ReadonlyMap<string, number | undefined> } | null = null;

  /** True while unusually many connections are refused by other machines, or get no answer. */
  get isSurging(): boolean {
    return (this.refusals.sinceMs ?? this.timeouts.sinceMs) !== null;
  }

  /**
   * Reads the counters of a network namespace, and returns false if the process of that namespace has ended.
   * @param ownRefusals the number of this process's own connections that were refused since the previous call
   * @throws ReadError
   */
  read(machine: Machine, directory: string, nowMs: number, ownRefusals: number, isHeld: boolean): boolean {
    const snmp = machine.read(`${directory}/snmp`);
    const isOwn = directory === ownNamespace;
    if (snmp === '' && !isOwn) return false;
    const values = isOwn ? parseTcpCounters(snmp + machine.read(`${directory}/netstat`)) : estimatedCounters(snmp);
    this.#add(values, nowMs, ownRefusals, isHeld);
    return true;
  }

  #add(values: ReadonlyMap<string, number | undefined>, nowMs: number, ownRefusals: number, isHeld: boolean): void {
    const previous = this.#previous;
    this.#previous = { atMs: nowMs, values };
    this.opened = (values.get('ActiveOpens') ?? 0) + (values.get('PassiveOpens') ?? 0);
    if (previous === null) return;
    const rise = (name: string): number => Math.max(0, (values.get(name) ?? 0) - (previous.values.get(name) ?? 0));
    // A firewall's ICMP answer counts as `LockDroppedIcmps` if it arrives during `connect`. A half-open port scan raises
    // `AttemptFails` without any `ActiveOpens`. A refusal within this machine also counts as a sent reset.
    const failed = Math.min(rise('ActiveOpens'), rise('AttemptFails') + rise('LockDroppedIcmps'));
    const elapsedMs = nowMs - previous.atMs;
    this.accepted = (rise('PassiveOpens') * traceWindowMs) / elapsedMs;
    // A server resets port scans and abandoned connections all day, and these resets must not hide a refusal.
    const unusualResets = Math.max(0, rise('OutRsts') - this.resets.usualIn(elapsedMs));
    this.refusals.add(Math.max(0, failed - unusualResets - ownRefusals), elapsedMs, nowMs, isHeld);
    this.failedOpens.add(Math.max(0, failed - ownRefusals), elapsedMs, nowMs, isHeld);
    this.timeouts.add(rise('TCPTimeouts'), elapsedMs, nowMs, isHeld);
    this.resets.add(rise('OutRsts'), elapsedMs, nowMs, isHeld);
  }
}

/** A machine may have a hundred namespaces, so two counters of `snmp` stand in for the counters of the larger `netstat`. */
function estimatedCounters(snmp: string): Map<string, number> {
  const tcp = countersIn(snmp, /^Tcp: (.*)\nTcp: (.*)$/m);
  const icmp = countersIn(snmp, /^Icmp: (.*)\nIcmp: (.*)$/m);
  return new Map([
    ['ActiveOpens', tcp('ActiveOpens')],
    ['PassiveOpens', tcp('PassiveOpens')],
    ['AttemptFails', tcp('AttemptFails')],
    ['OutRsts', tcp('OutRsts')],
    ['LockDroppedIcmps', icmp('InDestUnreachs')],
    ['TCPTimeouts', tcp('RetransSegs')],
  ]);
}

/** Returns a function that reads one counter. `pattern` matches a protocol's line of names and its line of values. */
function countersIn(text: string, pattern: RegExp): (name: string) => number {
  const [, nameLine = '', valueLine = ''] = pattern.exec(text) ?? [];
  const names = nameLine.split(' ');
  const values = valueLine.split(' ');
  return (name) => Number(values[names.indexOf(name)]) || 0;
}
