/**
 * Reads what an application has declared. The first word of `starling.metrics` says where the page is, and the further words
 * select metrics:
 *
 *     starling.metrics: "9100/stats queue_length orders_*"
 *
 * No word can name a host. The reasons never quote a value, because every member can read them.
 */
import type { Result } from '@starling/gossip';
import type { PodEndpoint } from '../../platform/kubernetes/cluster.ts';
import { maxMetricsLabelLength, metricsLabel, type MetricsLabels } from '../../machine/metrics-labels.ts';

export interface Declaration {
  readonly port: number;
  readonly path: string;
  /** Names of metrics, which may end in `*`. An empty list selects all metrics. */
  readonly selection: readonly string[];
}

const maxPathLength = 256;
const pathPattern = /^\/(?!\/)[\w\-.~%/?&=:,+[\]]*$/;
const selectionPattern = /^[a-zA-Z_:][\w:.]*\*?$/;

const failure = (reason: string): Result<never> => ({ ok: false, reason });

/**
 * Returns null if the application has not asked to be read.
 * @param ports the ports that a pod declares
 * @param followsPrometheus true if `prometheus.io/scrape` counts as `starling.metrics: "on"`
 */
export function readDeclaration(
  labels: MetricsLabels,
  ports: PodEndpoint['ports'],
  followsPrometheus: boolean,
): Result<Declaration> | null {
  const isScraped = followsPrometheus && asksPrometheus(labels);
  // In a list of labels, Compose takes the quotation marks around a value as a part of that value.
  const text = labels[metricsLabel]?.replace(/^\s*(["'])(.*)\1\s*$/s, '$2') ?? (isScraped ? 'on' : 'off');
  if (text.length > maxMetricsLabelLength)
    return failure(`${metricsLabel} has more than ${maxMetricsLabelLength} characters`);
  const [first = '', ...words] = text.trim().split(/\s+/);
  if (/^(?:off|false)$/i.test(first)) return null;
  const place = /^(?:on|true)$/i.test(first) ? placeByPrometheus(labels, ports) : placeByWord(first, ports);
  if (!place.ok) return place;
  const { port, path } = place.value;
  if (path.length > maxPathLength || !pathPattern.test(path))
    return failure('the path is no plain path such as /metrics');
  const selection = words.flatMap((word) => word.split(',')).filter((name) => name !== '');
  if (!selection.every((name) => selectionPattern.test(name)))
    return failure(`in ${metricsLabel}, only names of metrics may follow the port`);
  return { ok: true, value: { port, path, selection } };
}

export function asksPrometheus(labels: MetricsLabels): boolean {
  return labels['prometheus.io/scrape']?.trim().toLowerCase() === 'true';
}

export function matchesName(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}

type Place = Result<Pick<Declaration, 'port' | 'path'>>;

function placeByWord(word: string, ports: PodEndpoint['ports']): Place {
  const [, portText = '', path = '/metrics'] = /^:?([^/]*)(\/.*)?$/.exec(word) ?? [];
  const port = portOf(portText, ports);
  if (port === undefined) return failure(`${metricsLabel} must begin with a port, "on" or "off"`);
  return { ok: true, value: { port, path } };
}

function placeByPrometheus(labels: MetricsLabels, ports: PodEndpoint['ports']): Place {
  if (labels['prometheus.io/scheme']?.trim().toLowerCase() === 'https')
    return failure('prometheus.io/scheme is https, and only plain HTTP is read');
  const given = labels['prometheus.io/port']?.trim();
  const usualPort = portOf('metrics', ports) ?? (ports.length === 1 ? ports[0]?.port : undefined);
  const port = given === undefined ? usualPort : portOf(given, ports);
  if (port === undefined) return failure(`prometheus.io/port is ${given === undefined ? 'missing' : 'no port'}`);
  const path = labels['prometheus.io/path']?.trim() || '/metrics';
  // Prometheus accepts a path without its first slash.
  return { ok: true, value: { port, path: /^\w+(?:\/|$)/.test(path) ? `/${path}` : path } };
}

function portOf(text: string, ports: PodEndpoint['ports']): number | undefined {
  if (!/^\d{1,5}$/.test(text)) return text === '' ? undefined : ports.find(({ name }) => name === text)?.port;
  return Number(text) >= 1 && Number(text) <= 65_535 ? Number(text) : undefined;
}
