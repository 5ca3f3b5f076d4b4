/** The entries of the menu that chooses the value in the graph and the map. */
import { type ShownMetric, usefulMetrics } from './metric-choice.ts';
import { hasWords } from './search-words.ts';

/** The members describe themselves with these metrics, whose values say nothing. */
const descriptive = ['starling.source.unmeasured', 'starling.system.info'];
const maxOffered = 6;
const maxFound = 30;

/** Returns a few useful metrics with the chosen one, or the metrics that have all words of a search. */
export function offeredMetrics(metrics: readonly ShownMetric[], chosen: string, search: string): ShownMetric[] {
  if (search.trim() !== '')
    return metrics
      .filter(({ id, name, title }) => !descriptive.includes(name) && hasWords(`${title} ${id}`, search))
      .sort(
        (a, b) =>
          Number(usefulMetrics.includes(b.id)) - Number(usefulMetrics.includes(a.id)) || a.title.localeCompare(b.title),
      )
      .slice(0, maxFound);
  const few = usefulMetrics.flatMap((id) => metrics.filter((metric) => metric.id === id));
  const first = (few.length > 0 ? few : metrics).slice(0, maxOffered);
  return [...new Set([...first, ...metrics.filter(({ id }) => id === chosen)])];
}
