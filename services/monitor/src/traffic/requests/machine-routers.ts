/** Finds the routers among the services and the containers of a host, and where each router keeps its counts. */
import { addressesOf, processesIn } from '../../machine/container-names.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { ifUnread, orUnknown } from '@starling/telemetry/machine';
import { type Machine, scanIntervalMs } from '../../machine/machine.ts';
import { hasSeparateNetwork } from '../../machine/network-namespaces.ts';
import { isContainerUnit, serviceNameOf } from '../../machine/unit-names.ts';
import type { Workload } from '../../machine/workloads.ts';
import { ConfigurationFiles } from '../entrances/servers/configuration.ts';
import type { Router, RouterFinder, SearchGap } from './router.ts';
import { optionsOf, planOfCaddy, planOfHaproxy, planOfTraefik } from './router-metrics.ts';
import { planOfApache, planOfNginx } from './server-logs.ts';
import type { PagePlan, SourcePlan } from './sources.ts';

interface RouterKind {
  readonly hasMetrics: boolean;
  /** The usual main file, and the option that names another file. A service without that file is no router. */
  readonly file?: readonly [path: string, option: string];
  readonly plan: (
    mainFile: string,
    files: ConfigurationFiles,
    args: readonly string[],
  ) => SourcePlan | Promise<SourcePlan>;
}

/** By the name of the unit and of the program. */
const kinds: ReadonlyMap<string, RouterKind> = new Map<string, RouterKind>([
  ['nginx', { hasMetrics: false, file: ['/etc/nginx/nginx.conf', '-c'], plan: planOfNginx }],
  ['openresty', { hasMetrics: false, file: ['/usr/local/openresty/nginx/conf/nginx.conf', '-c'], plan: planOfNginx }],
  ['apache2', { hasMetrics: false, file: ['/etc/apache2/apache2.conf', '-f'], plan: planOfApache }],
  ['httpd', { hasMetrics: false, file: ['/etc/httpd/conf/httpd.conf', '-f'], plan: planOfApache }],
  ['caddy', { hasMetrics: true, file: ['/etc/caddy/Caddyfile', '--config'], plan: planOfCaddy }],
  [
    'haproxy',
    {
      hasMetrics: true,
      file: ['/etc/haproxy/haproxy.cfg', '-f'],
      plan: (_, files, args) => planOfHaproxy(args, files),
    },
  ],
  ['traefik', { hasMetrics: true, plan: (_, files, args) => planOfTraefik(args, files) }],
]);

export interface Consent {
  readonly logs: boolean;
  readonly probes: boolean;
}

/** One run of a router. */
interface Run {
  readonly kind: RouterKind;
  readonly pid: string;
  args: readonly string[];
  read?: { readonly files: ConfigurationFiles; readonly plan: SourcePlan | null };
}

/** A container's first program may be a script that prepares the router. */
const startupMs = 5 * 60_000;
const maxProcesses = 8;
const maxRouters = 32;
const anyAddress = ['', '*', '0.0.0.0', '::'];

export class MachineRouters implements RouterFinder {
  gap: SearchGap | null = null;
  readonly #machine: Machine;
  readonly #consent: Consent;
  /** By control group. Null for a container that runs no router. */
  #runs = new Map<string, Run | null>();

  constructor(machine: Machine, consent: Consent) {
    this.#machine = machine;
    this.#consent = consent;
  }

  async find(): Promise<Router[] | null> {
    const inventory = this.#machine.inventory(scanIntervalMs);
    const workloads = inventory.workloads();
    if (workloads === null) return null;
    const previous = this.#runs;
    this.#runs = new Map();
    const routers: Router[] = [];
    for (const workload of workloads) {
      const isContainer = isContainerUnit(workload.pathName);
      if ((!isContainer && !kinds.has(serviceNameOf(workload.name))) || routers.length > maxRouters) continue;
      const key = `${workload.path} ${workload.inode}`;
      const run = previous.has(key) ? (previous.get(key) ?? null) : await this.#runOf(workload, isContainer, key);
      if (run !== null || this.#machine.clock.now().wallMs - workload.createdMs > startupMs) this.#runs.set(key, run);
      const router = run && (await this.#routerOf(workload, run, isContainer).catch(ifUnread));
      if (router !== null) routers.push(router);
    }
    this.gap = this.#findGap(workloads, routers);
    return routers.slice(0, maxRouters);
  }

  #findGap(workloads: readonly Workload[], routers: readonly Router[]): SearchGap | null {
    if (routers.length > maxRouters)
      return { reason: 'limit', text: `a node reads at most ${maxRouters} reverse proxies` };
    if (!workloads.some(({ pathName }) => isContainerUnit(pathName))) return null;
    // Only the name of its program shows a router in a container. The mount option hidepid hides process 1 too.
    const seesProcesses = (orUnknown(() => this.#machine.read('/proc/1/stat')) ?? '') !== '';
    return seesProcesses ? null : { reason: 'unavailable', text: '/proc hides the programs of containers (hidepid)' };
  }

  async #runOf({ name, directory }: Workload, isContainer: boolean, key: string): Promise<Run | null> {
    const machine = this.#machine;
    const pids = orUnknown(() => processesIn(machine, directory).slice(0, maxProcesses)) ?? [];
    const programOf = (pid: string): string => orUnknown(() => machine.read(`/proc/${pid}/comm`).trim()) ?? '';
    const own = pids.filter((pid) => kinds.has(programOf(pid)));
    const [pid = ''] = own;
    const kind = kinds.get(isContainer ? programOf(pid) : serviceNameOf(name));
    if (kind === undefined) return null;
    // The read of a command line waits while its process hangs on a dead mount, so each run is read only once.
    const run: Run = { kind, pid, args: [] };
    this.#runs.set(key, run);
    const lines = await Promise.all(own.map((id) => machine.readAsync(`/proc/${id}/cmdline`).catch(ifUnread)));
    // The master process of nginx writes its arguments into one text, and its workers have none.
    run.args =
      lines.map((line) => line?.split(/[\0 ]/) ?? []).find((args) => args.some((arg) => arg.startsWith('-'))) ?? [];
    return run;
  }

  async #routerOf({ name: unit }: Workload, run: Run, isContainer: boolean): Promise<Router | null> {
    const machine = this.#machine;
    const container = isContainer ? machine.engine.containers.find((listed) => listed.unit === unit) : undefined;
    const ports = ((await machine.inventory(scanIntervalMs).ports()) ?? []).flatMap(({ port, owner }) =>
      owner?.traits.unit === unit || owner?.traits.container === unit ? port : [],
    );
    ports.push(...(container?.tcpPorts.map(({ port }) => port) ?? []));
    // A server that only other containers call stands behind a router, which counts the same requests.
    if (isContainer && ports.length === 0 && container?.usesHostNetwork !== true) return null;
    const plan =
      isContainer && !run.kind.hasMetrics
        ? this.#planOfOutput(container)
        : await this.#planOf(run, isContainer, container);
    if (plan === null) return null;
    const reachable = plan.type === 'page' ? this.#withOwnAddress(plan, run, isContainer, container) : plan;
    return { name: serviceNameOf(unit), instance: '', unit, ports, isPod: false, plan: reachable };
  }

  #planOfOutput(container: ListedContainer | undefined): SourcePlan {
    if (!this.#consent.logs) return { type: 'none', gap: { reason: 'requests-need-logs' } };
    if (container === undefined) return { type: 'none', gap: { reason: 'no-engine-access' } };
    return { type: 'output', unit: container.unit };
  }

  async #planOf(run: Run, isContainer: boolean, container: ListedContainer | undefined): Promise<SourcePlan | null> {
    if (run.read !== undefined && !run.read.files.hasChanged) return run.read.plan;
    const { kind, args } = run;
    const files = new ConfigurationFiles(isContainer ? mountedFiles(this.#machine, container) : this.#machine);
    const [usualFile = '', option = ''] = kind.file ?? [];
    const mainFile = optionsOf(args, option).find((path) => path.startsWith('/')) ?? usualFile;
    const isAbsent = mainFile === usualFile && mainFile !== '' && files.read(mainFile) === '';
    let plan: SourcePlan | null;
    if (isAbsent && !isContainer && !files.isIncomplete) plan = null;
    else if (!kind.hasMetrics && !this.#consent.logs) plan = { type: 'none', gap: { reason: 'requests-need-logs' } };
    else if (kind.hasMetrics && !this.#consent.probes)
      plan = { type: 'none', gap: { reason: 'switched-off', text: 'STARLING_PROBES=false' } };
    else plan = await kind.plan(mainFile, files, args);
    const isUnread = files.isIncomplete || isAbsent;
    if (isUnread && lacksDirective(plan))
      plan = { type: 'none', gap: { reason: 'requests-unreadable', text: 'its configuration cannot be read' } };
    run.read = { files, plan };
    return plan;
  }

  /** A request goes only to this machine or to the router's own container, whatever the configuration says. */
  #withOwnAddress(plan: PagePlan, { pid }: Run, isContainer: boolean, container?: ListedContainer): SourcePlan {
    const machine = this.#machine;
    const isAny = anyAddress.includes(plan.address);
    if (isContainer && hasSeparateNetwork(machine, pid)) {
      const published = container?.tcpPorts.find(({ containerPort }) => containerPort === plan.port);
      if (isAny && published !== undefined)
        return { ...plan, address: published.address ?? '127.0.0.1', port: published.port };
      const address = addressesOf(machine, pid).find((own) => isAny || own === plan.address);
      if (address !== undefined) return { ...plan, address };
    } else if (isAny || plan.address === 'localhost') return { ...plan, address: '127.0.0.1' };
    else if (isOwnAddress(machine, plan.address)) return plan;
    const text = `its metrics at port ${plan.port} listen at an address out of reach`;
    return { type: 'none', gap: { reason: 'requests-unreadable', text } };
  }
}

/** Whether the plan says that the configuration switches on neither metrics nor an access log. */
function lacksDirective(plan: SourcePlan | null): boolean {
  return plan?.type === 'none' && /-metrics$|^no-access-log$/.test(plan.gap.reason);
}

export function isOwnAddress(machine: Machine, address: string): boolean {
  const own = Object.values(machine.interfaces() ?? {}).flatMap((list) => list ?? []);
  return /^127(?:\.\d+){3}$|^::1$/.test(address) || own.some((candidate) => candidate.address === address);
}

/** Shows the files of the machine at the paths under which a container has mounted them. Other files are absent. */
function mountedFiles(
  machine: Machine,
  container: ListedContainer | undefined,
): ConstructorParameters<typeof ConfigurationFiles>[0] {
  const mounts = [...(container?.mounts ?? [])].sort((a, b) => b.target.length - a.target.length);
  const translated =
    <Value>(call: (path: string) => Value, absent: Value) =>
    (path: string): Value => {
      const mount = mounts.find(({ target }) => `${path}/`.startsWith(`${target}/`));
      return mount === undefined ? absent : call(mount.source + path.slice(mount.target.length));
    };
  return {
    read: translated(machine.read, ''),
    list: translated(machine.list, []),
    stat: translated(machine.stat, null),
    readLink: translated(machine.readLink, ''),
    isClosed: translated(machine.isClosed, false),
  };
}
