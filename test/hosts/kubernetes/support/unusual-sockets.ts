/** Pods on node-1 whose sockets imitate Cilium, an agent on the machine's address, and a service mesh. */
import { currentVersion } from '../../../processes/compatibility/releases.ts';
import { inApplication } from './applications.ts';
import { apply, shellOn } from './machines.ts';

const listen = (port: number): string => `net.createServer((socket) => socket.on('error', () => {})).listen(${port});`;
/** Holds one connection. A client with `renewMs` replaces its connection after that time. */
const hold = (host: string, port: number, renewMs = 0): string =>
  `(function open() { const socket = net.connect(${port}, '${host}').setTimeout(${renewMs}, () => socket.destroy());
    socket.on('error', () => {}).on('close', () => setTimeout(open, 200)); })();`;

function deployment(namespace: string, name: string, programs: readonly string[], hostNetwork = false): object {
  const containers = programs.map((program, index) => ({
    name: `program-${index}`,
    image: `localhost/starling-node:${currentVersion}`,
    command: ['node', '--eval', program],
    securityContext: { runAsUser: index === 0 ? 1_000 : 1_337 },
  }));
  const labels = { app: name };
  const spec = { nodeName: 'node-1', terminationGracePeriodSeconds: 0, hostNetwork, containers };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { namespace, name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

function service(namespace: string, name: string, app: string, targetPort: number): object {
  const spec = { selector: { app }, ports: [{ port: 80, targetPort }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace, name }, spec };
}

/** Returns the only calls that the map may have, as `caller -> target`. */
export async function stageUnusualSockets(namespace: string): Promise<string[]> {
  const addressOf = async (app: string): Promise<string> => {
    await inApplication(namespace, 'rollout', 'status', `deployment/${app}`, '--timeout=120s');
    return inApplication(
      namespace,
      'get',
      'pods',
      '--selector',
      `app=${app}`,
      '--output',
      'jsonpath={.items[0].status.podIP}',
    );
  };
  await apply(
    deployment(namespace, 'pg', [listen(5_432) + listen(15_012)]),
    ...['pg-r', 'pg-rw'].map((name) => service(namespace, name, 'pg', 5_432)),
    service(namespace, 'control-plane', 'pg', 15_012),
    deployment(namespace, 'agent', [listen(4_317)], true),
    service(namespace, 'agent-metrics', 'agent', 10_249),
  );
  const database = await addressOf('pg');
  const proxy = listen(15_001) + hold('control-plane', 80) + hold(database, 5_432);
  // The application's first connection is older than the redirection, so the application renews it.
  await apply(
    deployment(namespace, 'direct', [hold(database, 5_432) + hold(await addressOf('agent'), 4_317)]),
    deployment(namespace, 'meshed', [hold('pg-rw', 80, 20_000), proxy]),
  );
  await addressOf('meshed');
  const chain = 'add table ip mesh; add chain ip mesh out { type nat hook output priority -100; }';
  const rule = 'add rule ip mesh out meta skuid 1000 tcp dport 80 redirect to :15001';
  await shellOn('node-1', `nsenter --net --target "$(pgrep --uid 1337 | head -n 1)" nft '${chain}; ${rule}'`);
  return [`${namespace}/direct -> ${namespace}/pg-r or pg-rw`, `${namespace}/meshed -> ${namespace}/pg-rw`];
}
