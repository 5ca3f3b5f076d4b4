/** Publishes this machine's evidence for the graph, and scans early when a finding elsewhere awaits its cause. */
import { subjectId } from '../../core/causes/subject.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { endingsKind } from './endings.ts';
import { portUnitsKind, suspicionsKind } from './evidence.ts';
import type { ExpectationMonitor } from './monitor.ts';

/** However many findings appear, they cause at most one early scan in this time. */
const minSearchGapMs = 5_000;
/** Ports with waiting connections count as suspicious for this long after a search. A stall is confirmed by then. */
const searchMs = 120_000;
const maxClockJitterMs = 1_000;

type Context = Needs<'clock' | 'graph' | 'publish' | 'scheduler' | 'self'>;

export class EvidencePublisher {
  readonly #context: Context;
  readonly #monitor: ExpectationMonitor;
  readonly #scan: () => Promise<void>;
  /** The wall clock minus the monotonic clock. Jitter is ignored, because it would change the date of each suspicion. */
  #clockOffsetMs = Number.NEGATIVE_INFINITY;
  /** When the last early scan ran, or when the next one will run, on the monotonic clock. */
  #searchAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: Context, monitor: ExpectationMonitor, scan: () => Promise<void>) {
    this.#context = context;
    this.#monitor = monitor;
    this.#scan = scan;
  }

  lookForCause(): void {
    const nowMs = this.#context.clock.now().monotonicMs;
    if (this.#searchAtMs > nowMs) return;
    this.#searchAtMs = Math.max(nowMs, this.#searchAtMs + minSearchGapMs);
    this.#context.scheduler.after(this.#searchAtMs - nowMs, () => {
      this.#monitor.hurry();
      return this.#scan();
    });
  }

  /** Call this method after each scan. */
  publish(): void {
    const { wallMs, monotonicMs } = this.#context.clock.now();
    const { graph, self, publish } = this.#context;
    const units = this.#monitor.portUnits((port) => graph().clientsOf(subjectId('port', self.id, port)).length > 0);
    publish(portUnitsKind, units);
    publish(endingsKind, this.#monitor.endings(), { isUrgent: true });
    const offsetMs = wallMs - monotonicMs;
    if (Math.abs(offsetMs - this.#clockOffsetMs) > maxClockJitterMs) this.#clockOffsetMs = offsetMs;
    const suspicions = this.#monitor
      .suspicions(monotonicMs - this.#searchAtMs < searchMs)
      .map((suspicion) => ({ ...suspicion, sinceMs: Math.round(this.#clockOffsetMs + suspicion.sinceMs) }));
    publish(suspicionsKind, suspicions, { isUrgent: true });
  }
}
