/**
 * Keeps the list of the machine's local services, whose clients the kernel does not name: the services behind Unix sockets,
 * and behind loopback ports with unnamed clients. Each port of the machine may need them (local-needs.ts).
 */
import type { FeatureContext } from '../../core/feature/feature.ts';
import { noteBlindSpot } from '@starling/telemetry/records';
import { type LocalService, localServicesKind } from '../common/local-services-record.ts';
import { endingOfUnit } from '../../machine/endings.ts';
import { ifUnread } from '@starling/telemetry/machine';
import { scanIntervalMs } from '../../machine/machine.ts';
import { publicUnitName } from '../../machine/unit-names.ts';
import { type EdgeLedger, edgeLimits } from './edges.ts';

type Context = Pick<FeatureContext, 'self' | 'machine' | 'network' | 'clock' | 'scheduler' | 'publish' | 'blindSpots'>;

const intervalMs = 60_000;
/** However many findings await their cause, they start at most one scan in this time. */
const minGapMs = 2_000;

export class LocalServices {
  readonly #context: Context;
  readonly #edges: EdgeLedger;
  /** A service stays listed for a day after it was last seen, so that its end can explain a long outage. */
  readonly #known = new Map<string, { readonly ports: readonly number[]; readonly seenAtMs: number }>();
  #services: readonly LocalService[] = [];
  #isScheduled = false;

  constructor(context: Context, edges: EdgeLedger) {
    this.#context = context;
    this.#edges = edges;
    context.scheduler.every(intervalMs, () => this.#scan().catch(ifUnread));
    context.machine.systemd.onRunChange((unit) => {
      if (this.#known.has(publicUnitName(unit))) this.scanSoon();
    });
  }

  scanSoon(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#context.scheduler.after(minGapMs, () => {
      this.#isScheduled = false;
      return this.#scan().catch(ifUnread);
    });
  }

  async #scan(): Promise<void> {
    const context = this.#context;
    const { monotonicMs: nowMs } = context.clock.now();
    const sockets = await context.machine.unixSockets.read();
    const ports = (await context.machine.inventory(scanIntervalMs).ports()) ?? [];
    const listeners = sockets.ok ? sockets.value : [];
    const unnamed = this.#edges.earned.filter(({ node, units }) => node === context.self.id && units.length === 0);
    const usedPorts = ports.filter(({ name }) => unnamed.some(({ port }) => String(port) === name));
    const candidates = [...listeners.map(({ unit }) => unit), ...usedPorts.map(({ owner }) => owner?.traits.service)];
    for (const unit of new Set(candidates.filter((name) => name?.endsWith('.service') === true))) {
      const own = ports.filter(({ name, owner }) => owner?.traits.unit === unit && !name.endsWith('/udp'));
      const hasClients = listeners.some((listener) => listener.unit === unit && listener.accepted.length > 0);
      // Many servers that other machines use also open a Unix socket, which nobody uses.
      if (unit !== undefined && (hasClients || own.every(({ isLoopbackOnly }) => isLoopbackOnly)))
        this.#note(
          publicUnitName(unit),
          own.map(({ port }) => port),
          nowMs,
        );
    }
    for (const [unit, { seenAtMs }] of this.#known)
      if (nowMs - seenAtMs > edgeLimits.maxKeptMs) this.#known.delete(unit);
    noteBlindSpot(context, 'Unix sockets', sockets.ok ? null : sockets.reason);
    this.#services = await this.#withEndings(nowMs);
    context.publish(localServicesKind, this.#services, { isUrgent: true });
  }

  /** A service that is stopping closes its ports before its sockets, so the known ports stay. */
  #note(unit: string, ports: readonly number[], nowMs: number): void {
    this.#known.set(unit, { ports: ports.length > 0 ? ports : (this.#known.get(unit)?.ports ?? []), seenAtMs: nowMs });
  }

  /** systemd is asked once for each service that has lost its socket. The finding `unit-failed` reports a failure. */
  async #withEndings(nowMs: number): Promise<LocalService[]> {
    const { machine, clock } = this.#context;
    const listed = [...this.#known].sort(([, a], [, b]) => b.seenAtMs - a.seenAtMs);
    const running = listed.some(([, { seenAtMs }]) => seenAtMs < nowMs) ? machine.systemd.invocations() : undefined;
    const isGone = (unit: string): boolean => this.#known.get(unit)?.seenAtMs !== nowMs && running?.has(unit) === false;
    const gone = listed.flatMap(([unit, { ports }]) => (ports.length === 0 && isGone(unit) ? unit : []));
    const ended = this.#services.filter(({ unit, endedAtMs }) => endedAtMs > 0 && gone.includes(unit));
    const states = await machine.systemd.show(gone.filter((name) => !ended.some(({ unit }) => unit === name)));
    return listed.map(([unit, { ports }]) => {
      const service = ended.find((other) => other.unit === unit) ?? { unit, ports, endedAtMs: 0, wasStopped: false };
      const state = states?.get(unit);
      if (state === undefined || !['inactive', 'failed'].includes(state.ActiveState ?? '')) return service;
      const ending = endingOfUnit(state);
      // systemd forgets the times of a stopped unit that nothing refers to.
      const exitMs = Number(state.ActiveExitTimestampMonotonic) / 1_000;
      const agoMs = exitMs > 0 ? machine.host.monotonicMs() - exitMs : minGapMs;
      const endedAtMs = Math.round(clock.now().wallMs - agoMs);
      return ending === 'by-itself' ? service : { ...service, endedAtMs, wasStopped: ending === 'on-request' };
    });
  }
}
