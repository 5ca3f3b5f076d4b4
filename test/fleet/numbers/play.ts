/** Plays a story, and writes down what each door shows. This file judges nothing. */
import { type ConditionInfo, type HistoryResponse, seriesCsv, type SeriesResponse } from '@starling/contract';
import { askSingleSeries, seriesCountOf, type SingleSeries } from '../../../ui/src/monitor/domain/alert-preview.ts';
import { Dice } from '../search/dice.ts';
import { type Excerpt, type Link, PeriodReader } from './periods.ts';
import { filters, ranges, rules, rulesFile } from './questions.ts';
import { Stage } from './stage.ts';
import { type MetricName, metrics, type Story } from './story.ts';

type Query = Readonly<Record<string, string>>;

/** What one node has shown at one moment. */
export interface Scrape {
  readonly second: number;
  readonly machine: string;
  readonly ownPage: string;
  readonly networkPage: string;
  readonly conditions: readonly ConditionInfo[];
}

export interface Shown<Answer> {
  readonly second: number;
  /** The machine whose node has answered. */
  readonly machine: string;
  readonly query: Query;
  readonly answer: Answer;
}

export interface Transcript {
  /** The Unix time at which the story begins. */
  readonly startMs: number;
  readonly scrapes: Scrape[];
  readonly charts: (Shown<SeriesResponse> & { readonly csv: string })[];
  /** The answers from the gossiped history. */
  readonly histories: Shown<HistoryResponse>[];
  readonly previews: Shown<SingleSeries>[];
  readonly links: Link[];
  readonly excerpts: Excerpt[];
}

const metricNames = Object.keys(metrics) as MetricName[];

export async function play(story: Story): Promise<Transcript> {
  const reader = new Reader(story, await Stage.open(story, rulesFile));
  await reader.scrapeUntil(0.6 * story.seconds);
  await reader.copyLinks();
  await reader.scrapeUntil(story.seconds);
  await reader.readPeriods();
  await reader.readCharts();
  await reader.readHistories();
  await reader.readPreviews();
  return reader.transcript;
}

class Reader {
  readonly transcript: Transcript;
  readonly #story: Story;
  readonly #stage: Stage;
  readonly #dice: Dice;
  readonly #periods: PeriodReader;
  readonly #mostConditions = new Map<string, number>();

  constructor(story: Story, stage: Stage) {
    this.#story = story;
    this.#stage = stage;
    this.#dice = new Dice(story.seed + 1e6);
    this.#periods = new PeriodReader(story, stage);
    const { links, excerpts } = this.#periods;
    this.transcript = { startMs: stage.startMs, scrapes: [], charts: [], histories: [], previews: [], links, excerpts };
  }

  /** Scrapes at uneven times. A random node serves each scrape, as behind a load balancer. */
  async scrapeUntil(endSecond: number): Promise<void> {
    const stage = this.#stage;
    while (stage.second < endSecond) {
      await stage.runUntil(Math.min(endSecond, stage.second + this.#dice.between(15, 45)));
      const machine = this.#pickMachine();
      if (machine === undefined) continue;
      for (const name of this.#story.machines) {
        const { length } = await this.#conditionsOf(name);
        this.#mostConditions.set(name, Math.max(length, this.#mostConditions.get(name) ?? 0));
      }
      const conditions = await this.#conditionsOf(machine);
      const ownPage = await stage.fleet.metrics(machine);
      const networkPage = await stage.fleet.networkMetrics(machine);
      this.transcript.scrapes.push({ second: stage.second, machine, ownPage, networkPage, conditions });
    }
  }

  async #conditionsOf(machine: string): Promise<readonly ConditionInfo[]> {
    const { fleet } = this.#stage;
    const { node } = fleet.machine(machine);
    if (node.api === undefined) return [];
    const request = { params: { id: node.key.id }, from: machine, isHealthCheck: true };
    return (await fleet.api('getNode', request)).node.conditions ?? [];
  }

  async copyLinks(): Promise<void> {
    const machine = this.#pickMachine();
    if (machine !== undefined) await this.#periods.copyLinks(machine);
  }

  async readPeriods(): Promise<void> {
    await this.#periods.openLinksAgain();
    const machine = this.#pickMachine() ?? '';
    await this.#periods.readExcerpts(machine, this.#mostConditions.get(machine) ?? 0);
  }

  /** Each metric is drawn in each range, in one of the ways in which its series can combine. */
  async readCharts(): Promise<void> {
    const dice = this.#dice;
    for (const metric of metricNames)
      for (const from of ranges) {
        const machine = this.#pickMachine() ?? '';
        const shown = await this.#chart(machine, {
          ...this.#selection(metric),
          ...this.#periods.pickPeriod(from),
          by: dice.pick(['none', 'none', 'machine', 'machine,labels']),
          ...(dice.chance(0.2) && { node: machine }),
          ...(dice.chance(0.4) && { combine: 'sum' }),
          ...(dice.chance(0.15) && { statistic: 'max' }),
        });
        this.transcript.charts.push({ ...shown, csv: seriesCsv(shown.answer, true) });
      }
  }

  async readHistories(): Promise<void> {
    for (const from of ranges) {
      const period = this.#periods.pickPeriod(from);
      const shown = await this.#history(this.#pickMachine() ?? '', this.#dice.pick(this.#story.machines), period);
      this.transcript.histories.push(shown);
    }
  }

  /** Asks as "Alert me" does. */
  async readPreviews(): Promise<void> {
    for (const metric of new Set(Object.values(rules).map((rule) => rule.metric))) {
      const machine = this.#pickMachine() ?? '';
      const query = { metric, from: this.#dice.pick(['15m', '15m', ...ranges]) };
      const { fleet } = this.#stage;
      const ask = (changes: Query): Promise<SeriesResponse> =>
        fleet.request('getSeries', { query: { ...query, ...changes }, from: machine });
      const answer = await fleet.complete(ask({}).then((chart) => askSingleSeries(ask, seriesCountOf(chart))));
      this.transcript.previews.push({ second: this.#stage.second, machine, query, answer });
    }
  }

  #selection(metric: MetricName): Query {
    return { metric, ...(filters[metric] && { filter: filters[metric] }) };
  }

  async #chart(machine: string, query: Query): Promise<Shown<SeriesResponse>> {
    const answer = await this.#stage.fleet.api('getSeries', { query, from: machine, isHealthCheck: true });
    return { second: this.#stage.second, machine, query, answer };
  }

  /** A node knows no machine that has died while the node was away, so the answer may be about the node's own machine. */
  async #history(machine: string, about: string, period: Query): Promise<Shown<HistoryResponse>> {
    const { fleet } = this.#stage;
    const { nodes } = await fleet.api('listNodes', { from: machine, isHealthCheck: true });
    const params = { id: nodes.some(({ name }) => name === about) ? about : machine };
    const query = { ...period, metric: '*' };
    const answer = await fleet.api('getNodeHistory', { params, query, from: machine, isHealthCheck: true });
    return { second: this.#stage.second, machine, query, answer };
  }

  /** Picks a machine whose node is ready, and does not stop within the next seconds. */
  #pickMachine(): string | undefined {
    const { second } = this.#stage;
    const ready = this.#story.machines.filter((name) =>
      this.#story.outages.every(({ machine, from, to }) => machine !== name || second < from - 10 || second > to + 5),
    );
    return this.#dice.pick(ready);
  }
}
