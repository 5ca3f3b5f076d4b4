/** Keeps the state and the age of each source, logs changes, and turns both into series for rules and other nodes. */
import { createHash } from 'node:crypto';
import type { MetricDefinition } from '@starling/gossip';
import type { Log } from '@starling/runtime';
import { gauge, type RankedReading, rounding } from './reading.ts';
import type { SourceReport } from './source.ts';

export interface SourceState extends SourceReport {
  /** Since a file was written; for other sources, since they were last read without an error, or else first tried. */
  readonly ageSeconds: number;
}

interface Tracked {
  /** These objects are kept, so that their ids are computed only once. */
  readonly metrics: Readonly<Record<'failed' | 'unmeasured' | 'age', MetricDefinition>>;
  readonly report: SourceReport;
  readonly succeededAtMs: number;
  /** Failed readings in a row. */
  readonly failures: number;
  /** The value of `starling.source.failed`. */
  readonly failed: 0 | 1 | undefined;
  readonly loggedReason: string | undefined;
}

/** A script that rewrites its file, or an exporter that restarts, fails fewer readings in a row. */
const failuresToReport = 3;
/** How many series of each metric about sources are published before the series of users. */
const maxLeading = 8;
/** A name leaves room for the reason in the text of a condition. */
const maxNameBytes = 96;
const maxReasonBytes = 192;

export class SourceStates {
  readonly #log: Pick<Log, 'info' | 'warn'> | undefined;
  #tracked: ReadonlyMap<string, Tracked> = new Map();

  constructor(log?: Pick<Log, 'info' | 'warn'>) {
    this.#log = log;
  }

  /** `reports` must cover all sources; any other source is forgotten. */
  update(reports: readonly SourceReport[], wallMs: number): void {
    const byKey = new Map(reports.map((report) => [`${report.kind} ${report.name}`, report]));
    const before = this.#tracked;
    this.#tracked = new Map([...byKey].map(([key, report]) => [key, this.#track(report, before.get(key), wallMs)]));
  }

  list(wallMs: number): readonly SourceState[] {
    return [...this.#tracked.values()].map((tracked) => ({ ...tracked.report, ageSeconds: ageOf(tracked, wallMs) }));
  }

  /** A source that is well costs the network nothing, except for the age of a file. */
  readings(wallMs: number): readonly RankedReading[] {
    const counts = new Map<string, number>();
    const reading = (metric: MetricDefinition, isPublished: boolean) => {
      const count = (counts.get(metric.name) ?? 0) + Number(isPublished);
      counts.set(metric.name, count);
      const rank = !isPublished ? 'local' : count <= maxLeading ? 'machine' : 'detail';
      return { metric, rank } as const;
    };
    return [...this.#tracked.values()].flatMap((tracked): readonly RankedReading[] => {
      const { kind, state, reason = '', isTimeout } = tracked.report;
      const { failed, metrics } = tracked;
      const cause = state === 'failed' ? { reason: shorten(reason, maxReasonBytes), isTimeout } : {};
      const isAgePublished = failed === 1 || kind === 'file';
      return [
        { ...reading(metrics.failed, failed === 1), value: failed, ...cause },
        state === 'unmeasured'
          ? { ...reading(metrics.unmeasured, true), value: 1 }
          : { ...reading(metrics.age, isAgePublished), value: ageOf(tracked, wallMs) },
      ];
    });
  }

  // oxlint-disable-next-line complexity
  #track(report: SourceReport, previous: Tracked | undefined, wallMs: number): Tracked {
    const { kind, name, state, reason } = report;
    if (state === 'pending' && previous !== undefined) return previous;
    const failures = state === 'failed' ? (previous?.failures ?? 0) + 1 : 0;
    const logged = previous?.loggedReason;
    // The numbers in a reason, such as a line number, may change with each reading.
    const loggedReason = reason?.replaceAll(/\d+/g, '0');
    if (loggedReason !== logged) {
      if (state === 'failed') this.#log?.warn(`Cannot read ${kind} ${name}: ${reason}`);
      else if (kind === 'selection') this.#log?.warn(`The selection ${name} matches nothing: ${reason}`);
      else if (state === 'unmeasured') this.#log?.info(`The ${kind} ${name} is not measured: ${reason}`);
      else this.#log?.info(`The ${kind} ${name} can be read again`);
    }
    const isWell = state === 'ok' || state === 'unmeasured';
    const failed = isWell ? 0 : failures >= failuresToReport ? 1 : previous?.failed;
    const succeededAtMs = state === 'ok' ? wallMs : (previous?.succeededAtMs ?? wallMs);
    const metrics = previous !== undefined && previous.report.reason === reason ? previous.metrics : metricsOf(report);
    return { report, succeededAtMs, failures, failed, loggedReason, metrics };
  }
}

function metricsOf({ kind, name, reason = '' }: SourceReport): Tracked['metrics'] {
  const attributes = { kind, source: shorten(name, maxNameBytes) };
  const listed = { ...attributes, reason: shorten(reason, maxReasonBytes) };
  return {
    failed: gauge('starling.source.failed', '', rounding.whole, attributes),
    unmeasured: gauge('starling.source.unmeasured', '', rounding.whole, listed),
    age: gauge('starling.source.age', 's', rounding.whole, attributes),
  };
}

/** For `sources` of a reading. */
export function sourceId({ kind, name }: Pick<SourceReport, 'kind' | 'name'>): string {
  return `${kind} ${shorten(name, maxNameBytes)}`;
}

function ageOf({ report, succeededAtMs }: Tracked, wallMs: number): number {
  return Math.max(0, wallMs - (report.modifiedAtMs ?? succeededAtMs)) / 1_000;
}

/** Fits a text into an attribute. A hash stands for the middle of a long one, so that different names stay different. */
function shorten(text: string, maxBytes: number): string {
  const printable = text.replaceAll(/\p{Cc}/gu, ' ');
  const bytes = Buffer.from(printable);
  if (bytes.length <= maxBytes) return printable;
  const kept = maxBytes / 2 - 6;
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 6);
  return `${bytes.toString('utf8', 0, kept)}…${hash}…${bytes.toString('utf8', bytes.length - kept)}`.replaceAll(
    '\uFFFD',
    '',
  );
}
