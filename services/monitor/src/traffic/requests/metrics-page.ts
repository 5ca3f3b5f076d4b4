/**
 * Turns successive pages of Prometheus text into the requests between them. Most lines of a page are buckets that nobody
 * needs, so a line is skipped by its name or by its last label. The labels of a series are parsed only once.
 */
import { groupBy } from '@starling/contract';
import { sumOf } from '../../records/request-counts.ts';
import { copyOf, type Counter, type CounterLabel, type Counts, noCounts, slowFromMs } from './counts.ts';
import {
  type Counted,
  type Labels,
  type MetricFormat,
  metricFormats,
  type Outcome,
  type Role,
  withWholeClusterName,
} from './metric-formats.ts';
import { SiteIndex, type SiteNames } from './site-names.ts';

export interface PageOptions {
  /** The declared sites, for a router that labels its series with the header `Host`. */
  readonly sites?: readonly SiteNames[];
  /** True if an error without a status may be the router's own 404 or 401, and so proves no failure. */
  readonly mayRejectByError?: boolean;
}

interface Metric {
  readonly format: MetricFormat;
  readonly role: Role;
}

/** The sums of one counter on the present page. */
interface Target {
  /** Unique within the page. The targets of several servers or layers may share the key of a counter. */
  readonly id: string;
  readonly key: string;
  layer: Counted['layer'];
  readonly label: CounterLabel;
  counts: Counts;
  fast: number;
  handled: number;
  errors: number;
  slowAfterMs: number;
  meanMs?: number;
  previousMeanMs?: number;
}

interface Series {
  /** Null for a series that is left out. */
  readonly target: Target | null;
  readonly outcome: Outcome | null;
  value: number;
  page: number;
}

export const maxPageBytes = 64 * 1_024 * 1_024;
const maxSeries = 100_000;
const maxLineLength = 16_384;
/** HAProxy averages the durations of about this many requests. */
const meanWindow = 1_024;
const metrics: ReadonlyMap<string, Metric> = new Map(
  metricFormats.flatMap((format) =>
    Object.entries(format.roles).map(([name, role]) => [format.prefix + name, { format, role }] as const),
  ),
);

export class MetricsPage {
  readonly #options: PageOptions;
  readonly #sites: SiteIndex;
  readonly #series = new Map<string, Series>();
  #targets = new Map<string, Target>();
  #page = 0;
  #hasBaseline = false;
  #length = 0;
  #rest = '';
  #isOfRouter = false;
  /** The name of the metric of the previous line, with its brace. The lines of a metric follow each other. */
  #lineStart = '{';
  #metric: Metric | undefined;
  /** The bucket that divides fast from slow answers, as the last label of its line. */
  #bounds = new Map<Metric, { readonly label: string; readonly ms: number }>();

  constructor(options: PageOptions = {}) {
    this.#options = options;
    this.#sites = new SiteIndex(options.sites ?? []);
  }

  begin(): void {
    this.#page++;
    this.#length = 0;
    this.#rest = '';
    this.#isOfRouter = false;
    this.#lineStart = '{';
    this.#bounds = new Map();
    for (const target of this.#targets.values()) Object.assign(target, noSums());
  }

  /** Takes the next piece of the page. Returns false if the page exceeds a limit. */
  write(piece: string): boolean {
    let start = 0;
    for (let end; (end = piece.indexOf('\n', start)) >= 0; start = end + 1)
      this.#readLine(start === 0 ? this.#rest + piece.slice(0, end) : piece.slice(start, end));
    this.#rest = start === 0 ? this.#rest + piece : piece.slice(start);
    this.#length += piece.length;
    return this.#length <= maxPageBytes && this.#rest.length <= maxLineLength && this.#series.size < maxSeries;
  }

  /** Call this method after a whole page. Returns null if the page is of no known router. */
  end(): Counter[] | null {
    this.#readLine(this.#rest);
    if (!this.#isOfRouter) return null;
    this.#targets = new Map();
    for (const [key, { page, target }] of this.#series)
      if (page !== this.#page) this.#series.delete(key);
      else if (target !== null) this.#targets.set(target.id, target);
    const counters = withOwnFailures(
      withOneLayer([...this.#targets.values()]).map((target) => this.#counterOf(target)),
    );
    const hadBaseline = this.#hasBaseline;
    this.#hasBaseline = true;
    return hadBaseline ? counters : [];
  }

  #readLine(text: string): void {
    let line = text;
    if (!line.startsWith(this.#lineStart)) {
      line = withWholeClusterName(line);
      const brace = line.indexOf('{');
      this.#isOfRouter ||= metricFormats.some(({ prefix }) => line.startsWith(prefix));
      if (brace < 0 || line.startsWith('#')) return;
      this.#lineStart = line.slice(0, brace + 1);
      this.#metric = metrics.get(line.slice(0, brace));
    }
    const metric = this.#metric;
    if (metric === undefined) return;
    const close = line.lastIndexOf('}');
    if (metric.role === 'bucket' && !this.#isBound(metric, line, close)) return;
    const value = Number.parseFloat(line.slice(close + 1));
    const key = line.slice(0, close);
    const series = this.#series.get(key) ?? this.#addSeries(key, metric);
    if (!(value >= 0 && Number.isFinite(value))) return;
    // The series of a status appears with its first answer, so a new series counts from zero, as after a restart.
    const increase = value < series.value ? value : value - series.value;
    series.value = value;
    series.page = this.#page;
    if (series.target !== null) this.#add(series.target, series, metric, increase);
  }

  /** The buckets of a series ascend, so the first bucket that is long enough is the bound for the whole page. */
  #isBound(metric: Metric, line: string, close: number): boolean {
    const bound = this.#bounds.get(metric);
    if (bound !== undefined) return line.endsWith(bound.label, close);
    const label = line.slice(line.lastIndexOf('le="'), close);
    const ms = Number.parseFloat(label.slice('le="'.length)) * metric.format.unitMs;
    if (ms >= slowFromMs) this.#bounds.set(metric, { label, ms });
    return ms >= slowFromMs;
  }

  #add(target: Target, { outcome, value }: Series, metric: Metric, increase: number): void {
    const { counts } = target;
    const { role, format } = metric;
    if (role === 'answers' || role === 'timed-answers') {
      counts.requests += increase;
      if (outcome !== null && outcome !== 'good') counts[outcome] = (counts[outcome] ?? 0) + increase;
    }
    if (role === 'timed' || role === 'timed-answers') counts.timed += increase;
    else if (role === 'sum') counts.durationMs += increase * format.unitMs;
    else if (role === 'mean') target.meanMs = value * format.unitMs;
    else if (role === 'handled' || role === 'errors') target[role] += increase;
    else if (role === 'bucket') {
      target.fast += increase;
      target.slowAfterMs = this.#bounds.get(metric)?.ms ?? 0;
    }
  }

  #addSeries(key: string, { format }: Metric): Series {
    const copy = copyOf(key);
    const labels: Labels = Object.fromEntries(
      Array.from(copy.matchAll(/[{,]\s*(\w+)="((?:[^"\\]|\\.)*)"/g), ([, name = '', value]) => [name, value]),
    );
    const outcome = format.outcomeOf(labels);
    const target = outcome === null ? null : this.#targetOf(format.targetOf(labels));
    const series = { target, outcome, value: 0, page: 0 };
    this.#series.set(copy, series);
    return series;
  }

  #targetOf(counted: Counted | null): Target | null {
    if (counted === null) return null;
    const { layer, host, ...label } = counted;
    const named =
      host === undefined
        ? { key: label.backend ?? (label.isOfRouter === true ? 'router' : 'all'), label }
        : this.#siteOf(host);
    if (named === null) return null;
    const id = layer === undefined ? named.key : `${named.key} ${layer.server} ${layer.name}`;
    const target = this.#targets.get(id) ?? { id, ...named, layer, slowAfterMs: 0, ...noSums() };
    if (layer?.hasAllAnswers === true) target.layer = layer;
    this.#targets.set(id, target);
    return target;
  }

  /** Caddy writes `_other` for a header `Host` that has a port or matches a wildcard, so all sites share that counter. */
  #siteOf(host: string): Pick<Target, 'key' | 'label'> | null {
    const { sites } = this.#sites;
    if (host === '_other' && sites.length > 1)
      return { key: 'other hosts', label: { hosts: [...new Set(sites.flat())] } };
    const hosts = host === '_other' ? sites[0] : this.#sites.find(host);
    return hosts === undefined ? null : { key: `host ${hosts[0]}`, label: { hosts } };
  }

  #counterOf(target: Target): Counter {
    const { key, label, counts, meanMs, previousMeanMs, slowAfterMs } = target;
    if (slowAfterMs > 0) counts.slow = Math.max(0, counts.timed - target.fast);
    // Caddy 2.6 leaves its own errors out of the histogram, whereas later versions count them in both metrics.
    const withoutStatus = Math.max(0, Math.min(target.errors, target.handled - counts.requests));
    counts.requests += withoutStatus;
    counts[this.#options.mayRejectByError === true ? 'rejected' : 'failed'] += withoutStatus;
    if (meanMs !== undefined) {
      // A mean stays high long after the slow answers have ended, but then each fast answer lowers it.
      const isFalling = meanMs < (previousMeanMs ?? 0) * (1 - Math.min(counts.requests, meanWindow) / meanWindow / 4);
      counts.timed = counts.requests;
      counts.slow = meanMs > slowFromMs && !isFalling ? counts.requests : 0;
      counts.durationMs = meanMs * counts.requests;
      target.previousMeanMs = meanMs;
    }
    return { key, ...label, counts, slowAfterMs };
  }
}

/** Keeps the layer that has all answers of its server, or else the busiest layer. */
function withOneLayer(targets: readonly Target[]): Target[] {
  const rankOf = ({ layer }: Target): number => Number(layer?.hasAllAnswers);
  return [...groupBy(targets, ({ key, layer }) => `${key} ${layer?.server}`).values()].flatMap((layers) =>
    [...layers].sort((a, b) => rankOf(b) - rankOf(a) || b.handled - a.handled).slice(0, 1),
  );
}

/** The router's counter keeps all requests, but only the bad answers that no backend has counted, such as a 503 without a server. */
function withOwnFailures(counters: readonly Counter[]): Counter[] {
  const backends = counters.filter(({ isOfRouter }) => isOfRouter !== true);
  return counters.map((counter) => {
    if (counter.isOfRouter !== true) return counter;
    const ownOf = (outcome: 'failed' | 'rejected' | 'redirected'): number =>
      Math.max(0, (counter.counts[outcome] ?? 0) - sumOf(backends, ({ counts }) => counts[outcome] ?? 0));
    const own = { failed: ownOf('failed'), ownRejected: ownOf('rejected'), ownRedirected: ownOf('redirected') };
    return { ...counter, counts: { ...noCounts(), requests: counter.counts.requests, ...own } };
  });
}

function noSums(): Pick<Target, 'counts' | 'fast' | 'handled' | 'errors'> {
  return { counts: noCounts(), fast: 0, handled: 0, errors: 0 };
}
