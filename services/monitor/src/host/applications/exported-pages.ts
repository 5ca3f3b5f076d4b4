/**
 * Keeps the whole page of each container and pod, with its buckets and with masked labels, for the node's own `/metrics`.
 * Prometheus thus gets the totals as the application wrote them, without a scrape of its own for that application.
 */
import { labelsOfReplica } from '@starling/contract';
import { metricIdOf } from '@starling/gossip';
import { type OriginalSeries, type PrometheusSeries, TextReader } from '@starling/telemetry/machine';
import { type Labels, toLabels } from '@starling/telemetry/prometheus';
import { pageLimits } from './replica.ts';
import { scrapeIntervalMs } from './rising-total.ts';
import { SeriesNames } from './series-names.ts';
import { isSelected, type Obstacle, type Page, type Target } from './target.ts';

const limits = { seriesOfOne: 10_000, seriesOfAll: 50_000, charactersOfSeries: 250 } as const;
/** A counter outlasts its page, so that a Prometheus with an interval of a minute still gets the last total. */
const servedMs = { gauge: 2 * scrapeIntervalMs, counter: 120_000 } as const;
/** Prometheus honors the labels of this page, so an application must not set the labels of a pod or of a target. */
const takenLabels = ['starling_replica', 'namespace', 'pod', 'job', 'instance', 'kubernetes_node'];
const boundLabels = { bucket: 'le', quantile: 'quantile', creation: '' } as const;

interface ExportedPage {
  readonly series: readonly OriginalSeries[];
  /** The served labels by the names and labels on the page, since masking is costly. Null for an invalid series. */
  readonly masked: ReadonlyMap<string, Labels | null>;
  /** The monotonic time of the request. */
  readonly readAtMs: number;
}

export class ExportedPages {
  readonly #labelSecret: Uint8Array;
  /** By the name of the replica, so that a pod replaces an earlier pod with the same labels. */
  readonly #pages = new Map<string, ExportedPage>();
  #seriesOfOne: number = limits.seriesOfOne;

  constructor(labelSecret: Uint8Array) {
    this.#labelSecret = labelSecret;
  }

  /** Shares the room between the targets of a round, and forgets the pages that are no longer served. */
  beginRound(targets: readonly Target[], nowMs: number): void {
    const count = targets.filter(isExported).length;
    this.#seriesOfOne = Math.min(limits.seriesOfOne, Math.floor(limits.seriesOfAll / Math.max(1, count)));
    for (const [name, { readAtMs }] of this.#pages) if (nowMs - readAtMs > servedMs.counter) this.#pages.delete(name);
  }

  /** Returns null for a target whose page is not exported. */
  readerFor(target: Target): TextReader | null {
    if (!isExported(target)) return null;
    const series = this.#seriesOfOne;
    const seriesCharacters = series * limits.charactersOfSeries;
    const { page } = target;
    return new TextReader((name) => isSelected(page, name), {
      ...pageLimits,
      series,
      seriesCharacters,
      keepsDetails: true,
    });
  }

  /** Takes a page that was read to its end or to a limit. Returns why whole metrics are left out, if any are. */
  take(target: Target, reader: TextReader, readAtMs: number): Obstacle | null {
    const { series: lines, omitted, cut } = reader.result();
    const masked = new Map<string, Labels | null>();
    const mask = this.#maskerOf(target, masked);
    const invalidNames = new Set<string>();
    const series = lines.flatMap((line): OriginalSeries | [] => {
      const { name, type, family, value, detail } = line;
      const labels = mask(line);
      if (labels === null) invalidNames.add(family.name);
      return labels === null || detail === 'creation' ? [] : { name, type, family, value, labels };
    });
    const whole = series.filter(({ family }) => !cut.has(family.name) && !invalidNames.has(family.name));
    this.#pages.set(target.name, { series: whole, masked, readAtMs });
    // The scrape itself reports an invalid line. The name of an invalid series may contain a secret.
    const [first, ...others] = reader.isFull ? [...omitted, ...cut.difference(invalidNames)] : omitted;
    const named = others.length === 0 ? first : `${first} and ${others.length} more`;
    if (reader.isFull) return describeCut(`${named === undefined ? '' : `${named}, and `}the rest of the page`);
    return named === undefined ? null : describeCut(named);
  }

  series(nowMs: number): OriginalSeries[] {
    return [...this.#pages.values()].flatMap(({ series, readAtMs }) =>
      series.filter(({ type }) => nowMs - readAtMs <= servedMs[type]),
    );
  }

  /** The buckets of a histogram share one masking, and their bounds stay as they are. */
  #maskerOf(
    { name, service, isPod = false }: Target,
    masked: Map<string, Labels | null>,
  ): (line: PrometheusSeries) => Labels | null {
    const names = new SeriesNames(service, this.#labelSecret);
    const owner = toLabels(labelsOfReplica({ name, service, isPod }), []);
    const previous = this.#pages.get(name)?.masked;
    const define = (line: PrometheusSeries): Labels | null => {
      const metric = names.define(line);
      if (typeof metric === 'string') return null;
      return { ...toLabels(metric.attributes, takenLabels), ...owner };
    };
    return (line) => {
      const boundLabel = line.detail === undefined ? '' : boundLabels[line.detail];
      const { [boundLabel]: bound, ...others } = line.labels;
      const key = metricIdOf(line.name, others);
      const labels = masked.getOrInsertComputed(key, () => previous?.get(key) ?? define({ ...line, labels: others }));
      return labels === null || bound === undefined ? labels : { ...labels, [boundLabel]: bound };
    };
  }
}

/** Prometheus would count the series twice if it also scraped the pod itself. */
function isExported(target: Target): target is Target & { readonly page: Page } {
  const { page, isScrapedDirectly } = target;
  return page !== null && !('reason' in page) && isScrapedDirectly !== true;
}

function describeCut(metrics: string): Obstacle {
  return { reason: 'app-metrics-limit', text: `Prometheus does not get ${metrics}` };
}
