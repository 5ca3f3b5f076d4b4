/** Success and duration of each collector, mount, text file and exporter. Only this node exports them; they are not gossiped. */
import type { Registry } from '@starling/http';
import { Gauge } from 'prom-client';

export interface MeasuredSource {
  readonly kind: string;
  readonly name: string;
  readonly state: string;
  readonly durationMs?: number | undefined;
}

export function addSourceMetrics(registry: Registry, sources: () => readonly MeasuredSource[]): void {
  const add = (name: string, help: string, valueOf: (source: MeasuredSource) => number | undefined) =>
    new Gauge({
      name,
      help,
      labelNames: ['kind', 'source'],
      registers: [registry],
      collect() {
        this.reset();
        for (const source of sources().filter(({ state }) => state === 'ok' || state === 'failed')) {
          const value = valueOf(source);
          if (value !== undefined) this.set({ kind: source.kind, source: source.name }, value);
        }
      },
    });
  add(
    'starling_source_success',
    '1 if the last reading of a collector, mount, text file or exporter succeeded',
    ({ state }) => Number(state === 'ok'),
  );
  add(
    'starling_source_duration_seconds',
    'Duration of the last reading of a collector, mount, text file or exporter',
    ({ durationMs }) => (durationMs === undefined ? undefined : durationMs / 1_000),
  );
}
