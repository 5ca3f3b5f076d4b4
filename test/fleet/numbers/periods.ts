/** Asks for periods that end at any moment, on every range: as a link, as a chart, and from the signed history. */
import { type HistoryResponse, seriesCsv, type SeriesResponse } from '@starling/contract';
import { datedSeries, linkPeriodOf } from '../../../ui/src/domain/series-plot.ts';
import { chartRanges } from '../../../ui/src/domain/series.ts';
import type { Period } from '../../../ui/src/domain/view-history.ts';
import { Dice } from '../search/dice.ts';
import type { Shown } from './play.ts';
import { filters, ranges } from './questions.ts';
import type { Stage } from './stage.ts';
import type { MetricName, Story } from './story.ts';

type Query = Shown<unknown>['query'];
export type Chart = Shown<SeriesResponse> & { readonly csv: string };

/** A live chart, and the answers to its copied link at once and at the end of the story. */
export interface Link {
  readonly live: Chart;
  readonly opened: Chart[];
}

/** The answers of a machine's store and of its signed history to the same period. */
export interface Excerpt {
  readonly chart: Chart;
  readonly history: Shown<HistoryResponse>;
  /** The most conditions that the machine has had at once, as far as the reader has seen. */
  readonly mostConditions: number;
}

const linkedMetrics: readonly MetricName[] = ['system.network.io', 'stock_items', 'jobs_total'];

function queryOf({ fromMs, toMs }: Period): Query {
  return { from: new Date(fromMs).toISOString(), to: new Date(toMs).toISOString() };
}

export class PeriodReader {
  readonly links: Link[] = [];
  readonly excerpts: Excerpt[] = [];
  readonly #stage: Stage;
  readonly #dice: Dice;

  constructor(story: Story, stage: Stage) {
    this.#stage = stage;
    this.#dice = new Dice(story.seed + 2e6);
  }

  /** Returns a period that ends now, a few seconds ago, or at any moment of the story. */
  pickPeriod(range: (typeof ranges)[number]): Query {
    const dice = this.#dice;
    if (dice.chance(0.4)) return { from: range };
    const toMs = this.#nowMs - 1_000 * dice.pick([dice.between(1, 10), dice.between(10, 540)]);
    return queryOf({ fromMs: toMs - chartRanges[range].ms, toMs });
  }

  /** Copies the link of a live chart on each range as the web UI does, and opens the link at once. */
  async copyLinks(machine: string): Promise<void> {
    for (const from of ranges) {
      const question = { ...this.#selection(this.#dice.pick(linkedMetrics)), node: machine };
      const period = { fromMs: this.#nowMs - chartRanges[from].ms, toMs: this.#nowMs };
      const live = await this.#chart(machine, { ...question, from });
      const linked = linkPeriodOf(datedSeries(live.answer, period, period.toMs));
      this.links.push({ live, opened: [await this.#chart(machine, { ...question, ...queryOf(linked) })] });
    }
  }

  async openLinksAgain(): Promise<void> {
    for (const { opened } of this.links) {
      const { machine, query } = opened[0] as Chart;
      if (this.#stage.fleet.isAnswering(machine)) opened.push(await this.#chart(machine, query));
    }
  }

  /** Asks both doors in steps of five minutes, of two hours and of a day, which are the steps of the signed records. */
  async readExcerpts(machine: string, mostConditions: number): Promise<void> {
    for (const range of ['24h', '30d', '1y'] as const) {
      const period = this.pickPeriod(range);
      const metric = 'system.network.io';
      const chart = await this.#chart(machine, { ...this.#selection(metric), ...period, node: machine });
      const query = { ...period, metric, step: `${chart.answer.stepSeconds}s` };
      const request = { params: { id: machine }, query, from: machine, isHealthCheck: true };
      const answer = await this.#stage.fleet.api('getNodeHistory', request);
      this.excerpts.push({ chart, history: { second: this.#stage.second, machine, query, answer }, mostConditions });
    }
  }

  get #nowMs(): number {
    return Math.floor(this.#stage.startMs + 1_000 * this.#stage.second);
  }

  #selection(metric: MetricName): Query {
    return { metric, by: 'machine', ...(filters[metric] && { filter: filters[metric] }) };
  }

  async #chart(machine: string, query: Query): Promise<Chart> {
    const answer = await this.#stage.fleet.api('getSeries', { query, from: machine, isHealthCheck: true });
    return { second: this.#stage.second, machine, query, answer, csv: seriesCsv(answer, true) };
  }
}
