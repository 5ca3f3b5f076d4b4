/** Reads the counts of one router: from its page of metrics, from its access logs, or from the output of its container. */
import type { Machine } from '../../machine/machine.ts';
import { type Probes, refusedPage } from '../../platform/probes/probes.ts';
import type { CountGap, CountSource } from './counts.ts';
import { LogCounter } from './log-counter.ts';
import { type DeclaredLog, filesSource, flood } from './log-files.ts';
import { commonFormat } from './log-format.ts';
import { MetricsPage, type PageOptions } from './metrics-page.ts';

export interface PagePlan extends PageOptions {
  readonly type: 'page';
  readonly address: string;
  readonly port: number;
  /** The paths to try in turn, until one has the metrics of a router. */
  readonly paths: readonly string[];
}

/** Where the counts of a router are. A plan is plain data, so that a changed configuration shows as another plan. */
export type SourcePlan =
  | PagePlan
  | { readonly type: 'files'; readonly logs: readonly DeclaredLog[]; readonly gap?: CountGap }
  | { readonly type: 'output'; readonly unit: string }
  | { readonly type: 'none'; readonly gap: CountGap };

export type SourceTools = { readonly machine: Machine; readonly probes: Pick<Probes, 'readPage'> };

const pageTimeoutMs = 10_000;
const maxOutputLines = 20_000;

export function openSource(plan: SourcePlan, { machine, probes }: SourceTools): CountSource {
  switch (plan.type) {
    case 'page':
      return pageSource(plan, probes);
    case 'files':
      return filesSource(plan.logs, plan.gap, machine);
    case 'output':
      return outputSource(plan.unit, machine);
    case 'none':
      return { read: () => Promise.resolve({ counters: [], gap: plan.gap }) };
  }
}

function pageSource(plan: PagePlan, probes: SourceTools['probes']): CountSource {
  const { address, port } = plan;
  const page = new MetricsPage(plan);
  let { paths } = plan;
  let hasWorked = false;
  return {
    read: async () => {
      const [path = '', ...others] = paths;
      page.begin();
      const request = { address, port, path, timeoutMs: pageTimeoutMs, onText: (text: string) => page.write(text) };
      const error = probes.readPage === undefined ? 'they cannot be requested' : await probes.readPage(request);
      const counters = error === null ? page.end() : null;
      hasWorked ||= counters !== null;
      if (counters !== null) return { counters, isConfirmed: true };
      if (!hasWorked) paths = [...others, path];
      const text = `its metrics at port ${port}: ${error ?? 'the format is unknown'}`;
      const isRefused = error === refusedPage;
      return { counters: [], gap: { reason: 'requests-unreadable', text, isFault: true, isRefused } };
    },
  };
}

/** A site without visitors logs its first line at the next probe, which comes within this time. */
const firstLineMs = 120_000;

/** The images of nginx and Apache write their access log to the standard output, between the lines of their error log. */
function outputSource(unit: string, { engine, clock }: Machine): CountSource {
  const counter = new LogCounter('output', commonFormat, []);
  const firstLineDueAtMs = clock.now().monotonicMs + firstLineMs;
  let fromMs: number | undefined;
  return {
    read: async () => {
      const startMs = fromMs;
      const untilMs = (fromMs = Math.floor(clock.now().wallMs));
      if (startMs === undefined) return { counters: [] };
      const entries = await engine.readLog(unit, startMs, untilMs, maxOutputLines);
      if (entries === null)
        return { counters: [], gap: { reason: 'requests-unreadable', text: 'the engine gives no log' } };
      counter.write(entries.map(({ atMs, line }) => (atMs >= startMs && atMs < untilMs ? `${line}\n` : '')).join(''));
      const counters = counter.take();
      if (!counter.hasReadLine && clock.now().monotonicMs < firstLineDueAtMs) return { counters: [] };
      if (!counter.hasReadLine)
        return { counters: [], gap: { reason: 'log-format', text: 'its output has had no line of an access log' } };
      return { counters, gap: entries.length >= maxOutputLines ? flood : undefined };
    },
  };
}
