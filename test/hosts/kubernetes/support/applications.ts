/** Small applications on node-1, each in a namespace of its own: `web` calls `api` for each request that it gets. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { chart, kubectl } from './kubectl.ts';
import { apply, dropPackets } from './machines.ts';

const version = /^appVersion: "(.*)"/m.exec(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))?.[1];

/** The client closes each connection, and a request to /break makes the server fail all later requests. */
const program = `
  const { SERVER, PROBED, FAULT } = process.env, kept = [];
  let isBroken = FAULT === 'errors';
  if (FAULT === 'crash') process.exit((console.error('FATAL: wrong password=hunter2'), 3));
  if (FAULT === 'leak') setTimeout(() => setInterval(() => kept.push(Buffer.alloc(1e7, 1)), 10), 12_000);
  const call = () => new Promise((resolve) => {
    if (!SERVER) return resolve(!isBroken);
    const socket = net.connect(8080, SERVER, () => socket.write('GET / HTTP/1.1\\r\\nHost: api\\r\\n\\r\\n'));
    socket.setTimeout(3000, () => socket.destroy()).on('error', () => {}).on('close', () => resolve(false));
    socket.on('data', (data) => (resolve(String(data).startsWith('HTTP/1.1 200')), socket.end()));
  });
  http.createServer(async ({ url }, answer) => {
    if (url === '/metrics') return answer.end('queue_length 7\\n');
    isBroken ||= url === '/break';
    const works = (url === '/ready' && !PROBED) || (await call());
    answer.writeHead(works ? 200 : 500, { 'Content-Length': 0 }).end();
  }).listen(8080);
  if (SERVER) setInterval(call, 3000);
`;

const placement = { nodeName: 'node-1', terminationGracePeriodSeconds: 0 };

/** Returns a Deployment with its Service. Only in the namespace `crash` does a rollout first remove the old pod. */
export function server(namespace: string, name: string, env: Readonly<Record<string, string>> = {}): object[] {
  const metadata = { namespace, name };
  const labels = { app: name };
  const main = {
    name: 'main',
    image: `localhost/starling-node:${version}`,
    command: ['node', '--eval', program],
    env: Object.entries(env).map(([key, value]) => ({ name: key, value })),
    resources: { requests: { memory: '16Mi' }, limits: { memory: '96Mi' } },
    readinessProbe: { httpGet: { path: '/ready', port: 8_080 }, periodSeconds: 3, timeoutSeconds: 5 },
  };
  const prometheus = { 'prometheus.io/scrape': 'true', 'prometheus.io/port': '8080' };
  const annotations = { ...prometheus, ...(namespace === 'zero' && { 'starling.metrics': 'on' }) };
  const template = { metadata: { labels, annotations }, spec: { ...placement, containers: [main] } };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: {
        strategy: { type: namespace === 'crash' ? 'Recreate' : 'RollingUpdate' },
        selector: { matchLabels: labels },
        template,
      },
    },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 8_080 }] } },
  ];
}

function cronJob(namespace: string, command: 'true' | 'false'): object {
  const containers = [{ name: 'main', image: 'localhost/busybox:1', command: ['sh', '-c', command] }];
  const template = { spec: { ...placement, restartPolicy: 'Never', containers } };
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { namespace, name: 'report' },
    spec: { schedule: '* * * * *', jobTemplate: { spec: { backoffLimit: 0, template } } },
  };
}

export const inApplication = (name: string, ...args: string[]) => kubectl(['--namespace', name, ...args]);
const podAddress = (name: string, app: string) =>
  inApplication(name, 'get', 'pods', '--selector', `app=${app}`, '--output', 'jsonpath={.items[0].status.podIP}');

export type ApplicationFault = readonly [stage: (name: string) => Promise<unknown>, sentence: RegExp];

/** One fault of each kind, by the namespace of its application, with the sentence that must lead its incident. */
export const applicationFaults: Record<string, ApplicationFault> = {
  crash: [
    (name) => inApplication(name, 'set', 'env', 'deployment/api', 'FAULT=crash'),
    /crash\/api: .*the containers crash with exit code 3/,
  ],
  rejects: [
    async (name) => fetch(`http://${await podAddress(name, 'api')}:8080/break`),
    /rejects\/api probably fails its callers: rejects\/web and rejects\/worker are not ready/,
  ],
  port: [
    (name) =>
      inApplication(
        name,
        'patch',
        'service/api',
        '--patch',
        '{"spec": {"ports": [{"port": 8080, "targetPort": 9090}]}}',
      ),
    /port\/web cannot reach port\/api: the Service leads to port 9090, on which its pods do not listen/,
  ],
  zero: [
    (name) => inApplication(name, 'scale', 'deployment/api', '--replicas=0'),
    /zero\/api was scaled to zero, and zero\/web still needs it/,
  ],
  blocked: [
    async (name) => {
      const rule = `ip saddr ${await podAddress(name, 'web')} ip daddr ${await podAddress(name, 'api')}`;
      return dropPackets('node-1', rule);
    },
    /blocked\/web cannot reach blocked\/api: connections to port 8080 get no answer/,
  ],
  errors: [(name) => apply(...server(name, 'api', { FAULT: 'errors' })), /errors: down from .*HTTP status 500/],
};
export const applications = Object.keys(applicationFaults);

/** Starts the applications, and returns the values that give each application a check from node-1, and set the routes. */
export async function startApplications(routes: object): Promise<string[]> {
  const isProbed = (name: string): boolean => name === 'crash' || name === 'rejects';
  await apply(
    ...applications.flatMap((name) => [
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name } },
      ...server(name, 'api'),
      ...server(name, 'web', { SERVER: 'api', ...(isProbed(name) && { PROBED: 'true' }) }),
    ]),
    ...server('rejects', 'worker', { SERVER: 'api', PROBED: 'true' }),
    cronJob('shop', 'true'),
  );
  const checks = applications.map((name) => [
    name,
    {
      url: `http://web.${name}.svc.cluster.local:8080/`,
      every: '5s',
      for: '10s',
      on: { name: 'node-1' },
      slow: false,
      unreliable: false,
    },
  ]);
  return ['--set-json', `policy=${JSON.stringify({ checks: Object.fromEntries(checks), routes })}`];
}

/** A CronJob needs three minutes for one good and two failed runs, so its fault is staged beside the other tests. */
export async function breakCronJob(): Promise<void> {
  await inApplication(
    'shop',
    'wait',
    'cronjob/report',
    '--for=jsonpath={.status.lastSuccessfulTime}',
    '--timeout=200s',
  );
  await apply(cronJob('shop', 'false'));
}
