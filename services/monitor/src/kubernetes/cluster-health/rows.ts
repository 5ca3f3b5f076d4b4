/**
 * Presents cluster DNS, Services and the API server as built-in checks, so that the web UI lists them beside users'
 * checks.
 */
import { groupBy, nounOfMembers, printable, zoneOf } from '@starling/contract';
import type { CheckInfo } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { decideVerdict, reportDegradation } from '../../core/verdicts/verdict.ts';
import { clusterNames } from '../../records/kubernetes/cluster-names.ts';
import { extendStrip } from './day-strip.ts';
import { type Observation, observationsOf } from './observations.ts';
import { type ClusterPart, clusterParts } from './record.ts';

const labels: Readonly<Record<ClusterPart, Pick<CheckInfo, 'name' | 'url'>>> = {
  dns: { name: 'Cluster DNS', url: 'dns:kubernetes.default.svc' },
  services: { name: 'Service addresses', url: 'tcp://kubernetes.default.svc:443' },
  'api-server': { name: 'API server', url: 'https://kubernetes.default.svc' },
};
const maxPlaces = 20;

/**
 * Returns one check result each for cluster DNS, Services and the API server. The list is empty outside Kubernetes.
 * Each named cluster has its own rows, such as `API server@west` if there are several.
 */
export function clusterCheckRows(view: FinderView): CheckInfo[] {
  const names = clusterNames(view);
  const byCluster = groupBy(observationsOf(view), ({ scope }) => names.get(scope));
  const hasSeveral = new Set([...names.values(), ...byCluster.keys()]).size > 1;
  return [...byCluster].flatMap(([kubernetesCluster, observations]) =>
    clusterParts.flatMap((part) => {
      const all = observations.filter((observation) => observation.part === part);
      if (all.length === 0) return [];
      const row = rowOf(part, all, view);
      if (kubernetesCluster === undefined) return row;
      return { ...row, name: hasSeveral ? `${row.name}@${kubernetesCluster}` : row.name, kubernetesCluster };
    }),
  );
}

function rowOf(part: ClusterPart, all: readonly Observation[], view: FinderView): CheckInfo {
  const failed = all.filter(({ phase }) => phase === 'failed').sort((a, b) => a.sinceMs - b.sinceMs);
  const shown = [...failed, ...all.filter(({ phase }) => phase !== 'failed')].slice(0, maxPlaces);
  const places = shown.map((observation) => placeOf(observation, view));
  const machines = `${all.length} ${nounOfMembers(all.map(({ node }) => node))}${all.length === 1 ? '' : 's'}`;
  const failure = failed.length === 0 ? undefined : places[0];
  const failedState = failed.length > all.length / 2 ? 'down' : 'partial';
  const state = failure === undefined ? 'up' : failedState;
  const { state: verdict, affected } = decideVerdict(all, { nowMs: Date.parse(view.asOf.time), roundMs: 0 });
  const isDegraded = failure === undefined && (verdict === 'slow' || verdict === 'unreliable');
  const degradation = isDegraded ? reportDegradation(verdict, affected).text : null;
  const upSummary = degradation === null ? `up on ${machines}` : `${verdict} on ${affected.length} of ${machines}`;
  return {
    ...labels[part],
    cause: `cluster-${part}`,
    isOnEachNode: true,
    intervalSeconds: (all[0]?.windowMs ?? 0) / 2_000,
    state,
    verdict: isDegraded ? verdict : state,
    summary: failure === undefined ? upSummary : `down on ${failed.length} of ${machines}`,
    since: failure?.since ?? null,
    phase: null,
    reason: failure?.reason ?? degradation,
    durationSeconds: null,
    certificate: null,
    places: places.sort((a, b) => a.label.localeCompare(b.label, 'en', { numeric: true })),
    omittedPlaces: all.length - shown.length,
  };
}

function placeOf(observation: Observation, { asOf, nameOf }: FinderView): CheckInfo['places'][number] {
  const { node, phase, sinceMs, reason, strip, atMs } = observation;
  const nowMs = Date.parse(asOf.time);
  const hasFailed = phase === 'failed';
  return {
    node: node.id,
    name: nameOf(node.id),
    zone: zoneOf(node.labels),
    label: nameOf(node.id),
    state: hasFailed ? 'down' : 'up',
    since: hasFailed ? new Date(sinceMs).toISOString() : null,
    reason: hasFailed ? printable(reason) : null,
    durationSeconds: null,
    strip: extendStrip(strip, { state: phase }, atMs, nowMs),
  };
}
