/** The requests whose stalls are measured: every route that can be read, and the queries that the web UI adds. */
import { monitorRoutes } from '@starling/monitor/api';

const metric = 'system.cpu.utilization';

/** @param cause the root finding of the incident. Routes about a node ask for this finding's node, which has the most clients. */
export async function pathsToRead(node, cause) {
  const { checks } = JSON.parse(await node.get('/v1/checks'));
  const ids = { nodes: cause.node, metrics: metric, checks: checks[0].name, incidents: cause.incident };
  const routes = Object.values(monitorRoutes).filter(
    (route) => route.method !== 'POST' && route !== monitorRoutes.getSeries,
  );
  const pathOf = ({ path, required, example }) => {
    const filled = path.replace(':id', encodeURIComponent(ids[path.split('/')[2]])).replace(':kind', 'consumers');
    return required === undefined ? filled : `${filled}?${new URLSearchParams(example)}`;
  };
  return [
    '/metrics',
    '/metrics/network',
    '/sd/http',
    ...routes.map(pathOf),
    ...routes.filter(({ query }) => query?.node !== undefined).map(({ path }) => `${path}?node=${cause.node}`),
    '/v1/nodes?at=2h',
    '/v1/events?from=24h&all=true',
    '/v1/changes?from=7d',
    `/v1/changes?node=${cause.node}&from=366d`,
    '/v1/incidents?from=24h',
    `/v1/incidents?node=${cause.node}&from=366d`,
    `/v1/nodes/${cause.node}/history?from=24h&metric=*`,
    '/v1/history?from=24h',
    `/v1/history?from=15m&metric=${metric}`,
    `/v1/history?from=24h&metric=${metric}`,
    `/v1/series/values?from=24h&metric=${metric}`,
    '/v1/stream',
  ];
}
