/** A made-up API server, whose Ingresses lead to a controller at 127.0.0.1:80. Start it only in a network namespace. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const apiPort = 6_443;

/** Serves `count` Ingresses, and returns the settings with which a node watches the cluster. */
export function startApiServer(folder, machines, count) {
  const objects = objectsOf(count);
  createServer((request, response) => serveApi(machines, objects, request, response)).listen(apiPort, '127.0.0.1');
  const server = { server: `http://127.0.0.1:${apiPort}`, 'insecure-skip-tls-verify': true };
  const config = {
    clusters: [{ name: 'a', cluster: server }],
    users: [{ name: 'a', user: {} }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  };
  writeFileSync(join(folder, 'kubeconfig'), JSON.stringify(config));
  return {
    KUBECONFIG: join(folder, 'kubeconfig'),
    STARLING_DAEMON_SET: 'starling/starling',
    STARLING_WORKLOADS: 'notify',
  };
}

function objectsOf(count) {
  const metadataOf = (namespace, name) => ({ namespace, name, uid: `${namespace}/${name}`, resourceVersion: '1' });
  const service = (namespace, name, clusterIP) => ({
    metadata: metadataOf(namespace, name),
    spec: { clusterIP, selector: { app: name }, ports: [{ port: 80 }] },
  });
  const teams = Array.from({ length: count }, (_, i) => `team-${i}`);
  const paths = [{ path: '/', backend: { service: { name: 'web', port: { number: 80 } } } }];
  return {
    ingresses: teams.map((team) => ({
      metadata: metadataOf(team, 'web'),
      spec: { rules: [{ host: `${team}.example`, http: { paths } }] },
    })),
    services: [
      service('ingress', 'controller', '127.0.0.1'),
      ...teams.map((team) => service(team, 'web', '127.0.0.2')),
    ],
  };
}

function serveApi(machines, objects, request, response) {
  const { pathname, searchParams } = new URL(request.url, 'http://api');
  const last = pathname.split('/').at(-1);
  const send = (status, body) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  if (pathname.includes('gateway.networking')) return send(404, {});
  if (last === 'v1') return send(200, { resources: [{ name: 'daemonsets', kind: 'DaemonSet', namespaced: true }] });
  if (last === 'starling')
    return send(200, {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      spec: { selector: {} },
      status: { desiredNumberScheduled: machines },
    });
  if (searchParams.has('watch')) return response.writeHead(200).flushHeaders();
  const all = objects[last] ?? [];
  const start = Number(searchParams.get('continue'));
  const end = start + Number(searchParams.get('limit'));
  return send(200, {
    items: all.slice(start, end),
    metadata: { resourceVersion: '1', ...(end < all.length && { continue: `${end}` }) },
  });
}
