/** The labels of a container, or the annotations of a pod, with which an application offers its metrics. */

export const metricsLabel = 'starling.metrics';

const keys = [
  metricsLabel,
  'prometheus.io/scrape',
  'prometheus.io/port',
  'prometheus.io/path',
  'prometheus.io/scheme',
] as const;

export type MetricsLabels = Readonly<Partial<Record<(typeof keys)[number], string>>>;

/** A value is kept one character longer than this, so that its reader can reject the value. */
export const maxMetricsLabelLength = 4_096;

/** Returns only the labels about metrics, because other labels may hold secrets. Undefined if there are none. */
export function metricsLabelsOf(all: Readonly<Record<string, string | undefined>>): MetricsLabels | undefined {
  const found = keys.flatMap((key) => {
    const value = all[key];
    return value === undefined ? [] : [[key, value.slice(0, maxMetricsLabelLength + 1)] as const];
  });
  return found.length === 0 ? undefined : Object.fromEntries(found);
}
