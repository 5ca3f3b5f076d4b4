/** Serves the routes of the series: chooses the machines to ask, and the kind of chart. */
import { type RouteHandlers, splitMetricId } from '@starling/contract';
import { protocolCapabilities } from '@starling/gossip';
import { collect, type HandlerOptions, machinesOf, timeoutsMs } from './answers.ts';
import { type Audience, audienceOf } from './audience.ts';
import { eventsChartOf } from './events-chart.ts';
import { mergeListings } from './listing.ts';
import { decodeListAnswer } from './payloads.ts';
import { withProgramFilter } from './programs.ts';
import { readListQuery } from './request.ts';
import { valuesChartOf } from './values-chart.ts';

/** The waits for an early answer. The page "Metrics" asks for the list and then for a chart, and draws within a second. */
const earlyDeadlinesMs = { list: 200, chart: 400 } as const;

export function seriesHandlers(options: HandlerOptions): Pick<RouteHandlers, 'listSeries' | 'getSeries'> {
  const { network, self, nodesWithout, asker } = options;
  const audienceFor = (names: string | undefined): Audience =>
    audienceOf(network.statuses(), names, self, nodesWithout(protocolCapabilities.asks));
  return {
    listSeries: async ({ query: given, reader, wantsEarlyAnswer }) => {
      const deadlineMs = wantsEarlyAnswer === true ? earlyDeadlinesMs.list : undefined;
      const query = withProgramFilter(given, network.statuses());
      const audience = audienceFor(query.node);
      const question = readListQuery(query, audience.asked.length);
      const collected = collect(
        audience,
        await asker.ask(audience.asked, question, { reader, timeoutMs: timeoutsMs.first, deadlineMs }),
        decodeListAnswer,
      );
      const machines = machinesOf(audience, collected, new Set());
      return { asOf: network.asOf(), ...mergeListings([...collected.answers.values()]), machines };
    },
    getSeries: async ({ query: given, reader, wantsEarlyAnswer }) => {
      const deadlineMs = wantsEarlyAnswer === true ? earlyDeadlinesMs.chart : undefined;
      const query = withProgramFilter(given, network.statuses());
      const chartOf = query.quantile === undefined && query.share === undefined ? valuesChartOf : eventsChartOf;
      const audience = audienceFor(query.node);
      const firstRound = { reader, deadlineMs, timeoutMs: timeoutsMs.first };
      return chartOf(options, {
        query,
        audience,
        firstRound,
        // The events of a histogram come from `NAME_count`, which the nodes of release 0.10.0 store too.
        countOfHistogram: () =>
          chartOf(options, {
            query: { ...query, metric: countOf(query.metric) },
            audience,
            firstRound: { ...firstRound, timeoutMs: timeoutsMs.second },
          }),
      });
    },
  };
}

/** Returns the id of a histogram's count. The id keeps its labels in braces. */
function countOf(histogramId: string = ''): string {
  const { name, filter } = splitMetricId(histogramId.trim());
  return `${name}_count{${filter}}`;
}
