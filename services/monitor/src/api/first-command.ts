/**
 * Chooses the first command to try for the cause of an incident. Every command only reads.
 * No command is one of Starling, which a host with Docker Compose or Kubernetes lacks. A message links to its page instead.
 */
import { inKubernetesCluster } from '@starling/contract';
import { declarerOf } from './declarer.ts';
import { factsOf } from './facts.ts';
import type { GraphResponse } from './routes/graph.ts';
import type { Finding } from './types.ts';
import { decodeContainer } from './units.ts';

export interface FirstCommand {
  readonly command: string;
  /** The name of the machine on which the command runs; empty if any machine will do. */
  readonly machine: string;
}

/** People paste the command into a shell, and a member chooses the names. So a name with other characters gives no command. */
const safeName = /^[\w/][\w./@:-]*$/;

const logLeadMs = 60_000;

/** For these causes, the advice begins elsewhere than with the usual command of their subject. Null means no command. */
const commandsByCause: ReadonlyMap<string, string | null> = new Map(
  Object.entries({
    'certificate-expired': null,
    'certificate-untrusted': null,
    'crash-loop': null,
    'disk-stalled': 'dmesg | tail -n 50',
    'filesystem-errors': 'dmesg | tail -n 50',
    'filesystem-read-only': 'dmesg | tail -n 50',
    'io-pressure': 'iostat -x 1 5',
    'kubelet-disk': 'df -h',
    'kubelet-disk-full': 'df -h',
    'mount-failing': 'dmesg | tail -n 50',
    // `df` would hang on such a mount.
    'mount-unusable': 'findmnt',
    'out-of-memory': 'journalctl -k -g oom',
    overloaded: 'top',
    'zfs-pool-full': 'zfs list -o space',
  }),
);

/** Kubernetes explains these causes in the conditions and events of the machine. */
const causesOfKubelet: ReadonlySet<string> = new Set([
  'machine-condition',
  'machine-not-ready',
  'pod-evicted',
  'pods-cannot-start',
]);

// oxlint-disable-next-line complexity
export function firstCommandOf(
  finding: Finding,
  graph: Pick<GraphResponse, 'edges'>,
  nameOf: (node: string) => string,
): FirstCommand | null {
  const { about = '', evidence, since } = finding;
  const [type = '', node = '', ...rest] = about.split('/');
  const name = rest.join('/');
  const {
    line = finding.examined?.find(({ role }) => role === 'cause')?.lines[0],
    logSource,
    logUnit,
    logMachine,
  } = factsOf(finding);
  const machine = logMachine ?? (node === '' ? '' : nameOf(node));
  // Only Starling knows a machine as `CLUSTER/NAME`.
  const host = machine.replace(/^[\w.-]+\//, '');
  const on = (place: string, command: string, ...names: string[]): FirstCommand | null =>
    names.every((each) => safeName.test(each))
      ? { command: inKubernetesCluster(command, finding.kubernetesCluster), machine: place }
      : null;
  // The reason is usually logged just before the start. The time has its zone, so it fits the zone of any machine.
  const logStart = new Date(Date.parse(since ?? '') - logLeadMs);
  const minute = Number.isNaN(logStart.getTime()) ? null : logStart.toISOString().slice(0, 16);
  const span = minute === null ? '-n 50' : `--since "${minute.replace('T', ' ')} UTC"`;
  const logOf = (unit: string): FirstCommand | null => {
    // A machine counts the failed units that it does not name in the series `others`.
    if (unit === 'others') return on(machine, 'systemctl --failed');
    const { project: container, service } = decodeContainer(unit) ?? {};
    if (container === undefined) return on(machine, `journalctl -u ${unit} ${span}`, unit);
    const options = minute === null ? '-n 50' : `--since ${minute}:00Z`;
    // A task of Swarm has the name of its service and a slot.
    const [, swarmService] = /^(.+)\.\d+$/.exec(service === undefined ? container : '') ?? [];
    if (swarmService !== undefined) return on('', `docker service logs ${options} ${swarmService}`, swarmService);
    if (service === undefined) return on(machine, `docker logs ${options} ${container}`, container);
    // A final number may belong to the service or to its replica, so the command then shows the whole project.
    const command = `docker compose -p ${container} logs ${options} ${/-\d+$/.test(service) ? '' : service}`;
    return on(machine, command.trim(), container, service);
  };
  if (logSource !== undefined && type === 'workload') {
    const [pod = '', container = ''] = logSource.split('/');
    const from = minute === null ? '--tail 50' : `--since-time ${minute}:00Z`;
    return on('', `kubectl -n ${rest[0]} logs ${pod} -c ${container} ${from}`, rest[0] ?? '', pod, container);
  }
  if (logSource !== undefined) return on(machine, searchOf(line ?? '', logSource), logSource);
  if (logUnit) return logOf(logUnit);
  const special = commandsByCause.get(finding.cause);
  if (special !== undefined) return special === null ? null : on(machine, special);
  switch (type) {
    case 'unit':
      return logOf(name);
    case 'port': {
      const needed = graph.edges
        .find(({ from, to }) => from === about && /^unit\/\w+\/./.test(to))
        ?.to.replace(/^unit\/\w+\//, '');
      const unit = evidence['unit'] ?? needed;
      if (unit !== undefined) return logOf(String(unit));
      // Without a unit, the listening socket names the program, and the whole journal may show why a program has ended.
      const isRunning = ['service-waiting', 'service-frozen', 'port-stalled'].includes(finding.cause);
      return isRunning ? on(machine, `ss -ltnp sport = :${name}`, name) : on(machine, `journalctl ${span}`, name);
    }
    case 'endpoint':
      return on(machine, `ss -tinp dport = :${name}`, name);
    case 'disk':
      return on(machine, `df -h ${name}`.trim(), name || '/');
    case 'mount':
      return on(machine, `findmnt ${name}`, name);
    case 'memory':
      return on(machine, 'top -o %MEM');
    case 'cpu':
      return on(machine, 'top');
    case 'route':
      return on(machine, 'ip route');
    case 'resolver':
      return on(machine, 'cat /etc/resolv.conf');
    case 'workload':
      return on('', `kubectl -n ${rest[0]} describe pods ${rest[1]}`, rest[0] ?? '', rest[1] ?? '');
    case 'service':
      return on('', `kubectl -n ${rest[0]} describe service ${rest[1]}`, rest[0] ?? '', rest[1] ?? '');
    case 'cluster':
      if (causesOfKubelet.has(finding.cause)) return on('', `kubectl describe node ${host}`, host);
      return on('', 'kubectl get pods -n kube-system -o wide');
    case 'machine':
      if (factsOf(finding).member === 'pod')
        return on('', `kubectl get pods -A -o wide --field-selector metadata.name=${host}`, host);
      return on('', `ping -c 3 ${host}`, host);
    case 'path': {
      if (finding.cause === 'route-broken') {
        const { kind, namespace, name: object } = declarerOf({ declaredBy: finding.name });
        const route = object.slice(namespace.length + 1);
        return on('', `kubectl -n ${namespace} describe ${kind.toLowerCase()} ${route}`, namespace, kind, route);
      }
      // The interfaces of an arbitrary machine or of an observer say nothing about a path or a lost place.
      if (machine === '' || evidence['zone'] !== undefined) return null;
      const client = graph.edges.find(({ from, to }) => to === about && from.startsWith('unit/'))?.from.split('/')[1];
      const port = String(evidence['port'] ?? '');
      return client === undefined || name === 'to its servers'
        ? on(machine, 'ip -s link')
        : on(nameOf(client), `nc -vz ${host} ${port}`, host, port);
    }
    default:
      return null;
  }
}

/** A busy file soon pushes a line out of its end, so the command searches for the longest plain phrase of the quotation. */
function searchOf(quotation: string, file: string): string {
  const [phrase] = (quotation.match(/\b[A-Z]?[a-z]+(?: [a-z]+)+\b/g) ?? []).sort((a, b) => b.length - a.length);
  return phrase === undefined ? `tail -n 50 ${file}` : `grep -F '${phrase}' ${file} | tail`;
}
