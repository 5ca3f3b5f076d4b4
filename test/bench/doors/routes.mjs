/** The routes as doors: the route table of the API, the gateway's own paths, and the paths that the metrics ports list. */
import { paths } from '@starling/contract';
import { monitorPaths, monitorRoutes } from '@starling/monitor/api';
import { pathsToRead } from '../scale/reads.mjs';

/** These routes take an entry that the operator has signed, so the named command opens them. */
const commandsOfRoutes = { applyPolicy: 'apply', addRevocations: 'revoke', replacePage: 'page', replaceSeeds: 'seeds' };

/**
 * The requests to the other POST routes, in an order in which each request finds what it needs. `answers` has the earlier
 * answers by operation. A `status` marks a refusal, which is all that the door can give here.
 */
const writes = {
  addSilence: ({ cause }) => ({ query: { node: cause.name, for: '2h' } }),
  cancelSilence: ({ answers }) => ({ id: answers.addSilence.silences[0].id }),
  acknowledge: ({ cause }) => ({ query: { name: cause.incident } }),
  withdrawAcknowledgement: ({ cause }) => ({ query: { name: cause.incident } }),
  addIncidentNote: ({ cause }) => ({ id: cause.incident, query: { text: 'rolled back' } }),
  withdrawIncidentNote: ({ cause, answers }) => ({
    id: cause.incident,
    query: { note: answers.addIncidentNote.note.noteId },
  }),
  addMark: () => ({ query: { text: 'deploy 42' } }),
  addSignOut: () => ({ query: { session: 'a'.repeat(24), expires: new Date(Date.now() + 60_000).toISOString() } }),
  retireExpectation: ({ cause }) => ({ query: { node: cause.name, what: 'port:22' } }),
  testNotifications: () => ({}),
  tryCheck: ({ gateway }) => ({ query: { url: `${gateway.metricsUrl}/livez` }, status: 409 }),
  forgetNode: ({ cause }) => ({ id: cause.node, status: 409 }),
};

/** The gateway's own paths that take no GET request. The gateway has neither a token nor a policy editor. */
const gatewayWrites = { [monitorPaths.policyEdits]: 409, [paths.signInTickets]: 400 };

/** Returns the POST routes for which the benchmark has no request. */
export function untimedRoutes() {
  return Object.keys(monitorRoutes).filter(
    (operation) =>
      monitorRoutes[operation].method === 'POST' && !(operation in writes || operation in commandsOfRoutes),
  );
}

/** @returns {Promise<import('../doors.mjs').Door[]>} */
export async function routeDoors(site) {
  const { node, gateway, cause, settings } = site;
  const reads = (await pathsToRead(node, cause)).filter((path) => path.startsWith('/v1/') && path !== paths.stream);
  const ownPaths = Object.values({ ...paths, ...monitorPaths }).filter(
    (path) =>
      typeof path === 'string' &&
      path !== paths.stream &&
      !Object.values(monitorRoutes).some((one) => one.path === path),
  );
  const answers = {};
  return [
    ...reads.map((path) => ({
      ...requestDoor('GET', gateway.url, path),
      name: `GET ${path.replace(cause.node, 'ID').replace(cause.incident, 'ID')}`,
      awaitsMachines: path.startsWith(monitorRoutes.listSeries.path),
    })),
    { name: `GET ${paths.stream}`, open: async () => void (await node.get(paths.stream)).length },
    ...ownPaths.map((path) =>
      requestDoor(path in gatewayWrites ? 'POST' : 'GET', gateway.url, path, gatewayWrites[path]),
    ),
    ...(await metricsDoors('node', `http://${settings.STARLING_METRICS_LISTEN}`, cause)),
    ...(await metricsDoors('gateway', gateway.metricsUrl, cause)),
    ...Object.entries(writes).map(([operation, requestOf]) => ({
      name: `POST ${monitorRoutes[operation].path}`,
      open: async () => {
        const { id, query, status } = requestOf({ ...site, answers });
        const path = `${monitorRoutes[operation].path.replace(':id', id)}?${new URLSearchParams(query)}`;
        answers[operation] = JSON.parse(await send('POST', gateway.url + path, status));
      },
    })),
  ];
}

/** A metrics port answers an unknown path with the list of its paths. */
async function metricsDoors(program, url, cause) {
  const listed = (await send('GET', `${url}/`, 404)).match(/\/[\w/]+/g);
  return listed.map((path) => ({
    ...requestDoor('GET', url, path === '/metrics/node' ? `${path}?name=${cause.name}` : path),
    name: `GET ${path} of the ${program}`,
  }));
}

function requestDoor(method, url, path, status) {
  return { name: `${method} ${path}`, open: async () => void (await send(method, url + path, status)) };
}

async function send(method, url, status = 200) {
  const response = await fetch(url, { method, headers: { 'x-prometheus-scrape-timeout-seconds': '60' } });
  const body = await response.text();
  if (response.status !== status) throw new Error(`status ${response.status}: ${body.slice(0, 200)}`);
  return body;
}
