/**
 * The three requests that a node sends to the Docker Engine API, and the parts of their answers that it keeps. Podman answers
 * them too. The node never inspects a container, because that answer has the container's environment.
 */
import { type MetricsLabels, metricsLabelsOf } from './metrics-labels.ts';
import { type ContainerNetworks, type NetworkSettings, networksOf } from './container-networks.ts';
import { containerUnitOf } from './unit-names.ts';

export interface ListedContainer extends ContainerNetworks {
  readonly id: string;
  /** The name of the service in the graph, such as `container shop/db`. A redeployment keeps this name. */
  readonly unit: string;
  readonly isOfCompose: boolean;
  /**
   * True for a container that is never a service, however long it runs: a command of `docker compose run`, a person's shell,
   * or a container that Swarm or Kubernetes replaces by itself, perhaps on another machine.
   */
  readonly isTransient: boolean;
  /** True if Sablier stops the container while it is idle, and starts it at the next visit. */
  readonly startsOnDemand: boolean;
  /** The engine lists no ports for a container in the machine's network namespace. */
  readonly usesHostNetwork: boolean;
  /** For a further replica of a Compose service, the unit of the first replica. */
  readonly replicaOf?: string;
  /** The Compose project, or an empty text. */
  readonly project: string;
  /** The units that must finish before Compose starts this container, such as a migration. */
  readonly awaitedJobs: readonly string[];
  /** The name of the image without its registry and digest, such as `postgres:17`. */
  readonly image: string;
  /** The image as it was named when the container was made, with its registry and digest. This text may hold an IP address. */
  readonly imageReference?: string;
  readonly imageId: string;
  /** Absent unless Compose 2 or later has made the container. */
  readonly composeOrigin?: ComposeOrigin | undefined;
  /** Compose's hash of the settings of the service. The hash never leaves the node. */
  readonly settingsHash?: string | undefined;
  /** When the container was created, as Unix time in whole seconds. */
  readonly createdMs?: number;
  /** The files and folders of the machine that the container mounts. */
  readonly mounts?: readonly { readonly source: string; readonly target: string }[];
  /** The engine's word, such as `running`, `paused`, `created` or `exited`. */
  readonly state: string;
  /** True until the container's health check has its first result. */
  readonly isStarting: boolean;
  /** True if the engine says that the container has been up for ten minutes or more. */
  readonly hasRunLong: boolean;
  /** False while the engine waits to restart the container. True for a paused container. */
  readonly isRunning: boolean;
  /** Null unless the container has exited. */
  readonly exitCode: number | null;
  readonly isUnhealthy: boolean;
  readonly hasPorts: boolean;
  /** The ports of the machine that lead to the container, such as `443` or `53/udp`. */
  readonly publishedPorts: readonly string[];
  readonly tcpPorts: readonly TcpPort[];
  readonly metricsLabels?: MetricsLabels | undefined;
  /** The labels that declare entrances, with keys in lower case. Other labels may hold secrets, such as the passwords of a middleware. */
  readonly routingLabels: Readonly<Record<string, string>>;
}

/** What Compose was given when it made a container. All paths are absolute. */
export interface ComposeOrigin {
  readonly service: string;
  readonly folder: string;
  readonly files: readonly string[];
  readonly envFiles: readonly string[];
}

/** A TCP port of the machine that leads to a container. */
export interface TcpPort {
  readonly port: number;
  readonly containerPort: number;
  /** Null for all addresses. */
  readonly address: string | null;
}

export interface EngineEvent extends Pick<ListedContainer, 'id' | 'unit' | 'isOfCompose'> {
  readonly action: string;
  readonly atMs: number;
  readonly exitCode: number;
  readonly signal: number;
  /** Podman 4.3 tells the health only in its events, and reports no stop or signal before some requested ends. */
  readonly isOfPodman: boolean;
  /** Swarm makes a new container for each attempt to run a service. */
  readonly isOfSwarm: boolean;
  readonly isUnhealthy: boolean;
}

type Labels = Readonly<Record<string, string | undefined>>;

interface ListEntry {
  readonly Id: string;
  readonly Names: readonly string[] | null;
  readonly Labels: Labels | null;
  readonly Image?: string;
  readonly ImageID: string;
  readonly Created?: number;
  readonly Mounts?: readonly { readonly Type?: string; readonly Source: string; readonly Destination: string }[] | null;
  readonly Command?: string;
  readonly HostConfig?: { readonly NetworkMode?: string } | null;
  readonly NetworkSettings?: NetworkSettings | null;
  readonly State: string;
  readonly Status: string;
  readonly Ports:
    | readonly {
        readonly IP?: string;
        readonly PublicPort?: number;
        readonly PrivatePort?: number;
        readonly Type: string;
      }[]
    | null;
}

/** The filter keeps out the three events of each health check, and compose.yaml repeats it. Podman has two words of its own. */
const podmanActions = ['died', 'remove'];
const actions = [
  'create',
  'start',
  'kill',
  'oom',
  'die',
  'stop',
  'pause',
  'unpause',
  'destroy',
  'rename',
  'health_status',
  ...podmanActions,
];

const swarmServiceLabel = 'com.docker.swarm.service.name';

const routingLabel =
  /^(?:starling\.entrance|(?:traefik|sablier)\.enable|caddy(?:_\d+)?|traefik\.http\.middlewares\.[^.]+\.ip(?:allow|white)list\.sourcerange|traefik\.http\.services\.[^.]+\.loadbalancer\.server\.(?:port|scheme)|traefik\.http\.routers\.[^.]+\.(?:rule|entrypoints|service|middlewares|tls(?:\.certresolver)?))$/i;

export const enginePaths = {
  list: '/containers/json?all=1',
  events: (sinceMs: number): string =>
    `/events?since=${secondsOf(sinceMs)}&filters=${encodeURIComponent(JSON.stringify({ type: ['container'], event: actions }))}`,
  logs: (id: string, fromMs: number, untilMs: number, maxLines: number): string =>
    `/containers/${id}/logs?stdout=1&stderr=1&timestamps=1&since=${secondsOf(fromMs)}&until=${secondsOf(untilMs)}&tail=${maxLines}`,
} as const;

/** @throws Error if the answer is no list of containers. The error never quotes the answer. */
export function parseContainers(answer: string): ListedContainer[] {
  try {
    return (JSON.parse(answer) as ListEntry[]).map(
      // oxlint-disable-next-line complexity
      ({
        Id,
        Names,
        Labels,
        Image = '',
        ImageID,
        Command = '',
        HostConfig,
        NetworkSettings,
        Created = 0,
        Mounts,
        State,
        Status,
        Ports,
      }) => ({
        id: Id,
        ...identify(Names?.[0] ?? Id, Labels ?? {}),
        ...projectOf(Labels ?? {}),
        isTransient: isTransient(Labels ?? {}, Command),
        startsOnDemand: startsOnDemand(Labels ?? {}),
        usesHostNetwork: HostConfig?.NetworkMode === 'host',
        image: imageNameOf(Image),
        imageReference: Image,
        composeOrigin: composeOriginOf(Labels ?? {}),
        settingsHash: Labels?.['com.docker.compose.config-hash'],
        createdMs: 1_000 * Created,
        // The engine lists the mounts in a random order.
        mounts: (Mounts ?? [])
          .flatMap(({ Type, Source, Destination }) => (Type === 'bind' ? { source: Source, target: Destination } : []))
          .sort((a, b) => a.target.localeCompare(b.target)),
        state: State,
        isStarting: State === 'running' && Status.includes('(health: starting)'),
        hasRunLong: /^Up (?:\d\d minutes|About an hour|\d+ (?:hours|days|weeks|months|years))/.test(Status),
        imageId: ImageID.replace(/^sha256:/, '').slice(0, 12),
        isRunning: ['running', 'paused', 'stopping'].includes(State),
        exitCode: State === 'exited' ? Number(/^Exited \((\d+)\)/.exec(Status)?.[1] ?? 0) : null,
        isUnhealthy: State === 'running' && Status.includes('(unhealthy)'),
        hasPorts: (Ports ?? []).length > 0,
        publishedPorts: (Ports ?? []).flatMap(({ PublicPort = 0, Type }) =>
          PublicPort === 0 ? [] : `${PublicPort}${Type === 'udp' ? '/udp' : ''}`,
        ),
        tcpPorts: tcpPortsOf(Ports ?? []),
        ...networksOf(NetworkSettings, HostConfig?.NetworkMode),
        metricsLabels: metricsLabelsOf(Labels ?? {}),
        routingLabels: Object.fromEntries(
          Object.entries(Labels ?? {}).flatMap(([key, value = '']) =>
            routingLabel.test(key) ? [[key.toLowerCase(), value]] : [],
          ),
        ),
      }),
    );
  } catch {
    throw new Error('the answer is no list of containers');
  }
}

function isTransient(labels: Labels, command: string): boolean {
  const isOrchestrated = swarmServiceLabel in labels || 'io.kubernetes.pod.uid' in labels;
  const isBareShell = /(?:^|[ /])(?:ba)?sh$/.test(command);
  return isOrchestrated || isBareShell || labels['com.docker.compose.oneoff'] === 'True';
}

function startsOnDemand(labels: Labels): boolean {
  const enable = labels['sablier.enable'];
  if (enable !== undefined) return enable.toLowerCase() === 'true';
  return Object.entries(labels).some(([key, value = '']) => /\.middlewares$/i.test(key) && /sablier/i.test(value));
}

function projectOf(labels: Labels): Pick<ListedContainer, 'project' | 'awaitedJobs'> {
  const project = labels['com.docker.compose.project'] ?? '';
  const jobs = (labels['com.docker.compose.depends_on'] ?? '').matchAll(
    /([^,:]{1,255}):service_completed_successfully/g,
  );
  return { project, awaitedJobs: Array.from(jobs, ([, service = '']) => containerUnitOf(`${project}/${service}`)) };
}

function composeOriginOf(labels: Labels): ComposeOrigin | undefined {
  const label = (key: string): string => labels[`com.docker.compose.${key}`] ?? '';
  // The standard input has the name `-`. A way back passes its image there.
  const pathsOf = (key: string): string[] =>
    label(key)
      .split(',')
      .filter((path) => path !== '' && path !== '-');
  const folder = label('project.working_dir');
  const files = pathsOf('project.config_files');
  const envFiles = pathsOf('project.environment_file');
  const isWhole = files.length > 0 && [folder, ...files, ...envFiles].every((path) => path.startsWith('/'));
  // Compose 1 and podman-compose take other options. Some builds of Compose 2 have an empty version.
  const isKnownProgram = 'com.docker.compose.version' in labels && !/^v?1\./.test(label('version'));
  return isWhole && isKnownProgram ? { service: label('service'), folder, files, envFiles } : undefined;
}

/** The address of a private registry must not reach the gossip. The engine names an image that has lost its tag by its id. */
function imageNameOf(reference: string): string {
  const [name = ''] = reference.replace(/^sha256:(.{12}).*/, '$1').split('@');
  const [first = '', ...rest] = name.split('/');
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  return (hasRegistry ? rest.join('/') : name).replace(/^library\//, '');
}

/** The engine lists a published port once for each address family. */
function tcpPortsOf(ports: NonNullable<ListEntry['Ports']>): TcpPort[] {
  const byPort = new Map<number, TcpPort>();
  for (const { IP = '', PublicPort: port = 0, PrivatePort: containerPort = 0, Type } of ports) {
    if (port === 0 || Type !== 'tcp') continue;
    const address = IP === '' || IP === '0.0.0.0' ? null : IP === '::' ? '::1' : IP;
    if (address === null || !byPort.has(port)) byPort.set(port, { port, containerPort, address });
  }
  return [...byPort.values()].sort((a, b) => a.port - b.port);
}

/** Returns null for a line that is no event of a container. */
export function parseEvent(line: string): EngineEvent | null {
  try {
    const { Action, Actor, timeNano, HealthStatus } = JSON.parse(line) as {
      Action: string;
      Actor: { ID: string; Attributes: Labels };
      timeNano: number;
      HealthStatus?: string;
    };
    const { name = Actor.ID, exitCode = 0, signal = 0 } = Actor.Attributes;
    const event = {
      action: Action,
      atMs: Math.floor(timeNano / 1e6),
      exitCode: Number(exitCode),
      signal: Number(signal),
      isOfPodman: 'containerExitCode' in Actor.Attributes,
      isOfSwarm: swarmServiceLabel in Actor.Attributes,
      isUnhealthy: HealthStatus === 'unhealthy',
    };
    return event.atMs > 0 ? { id: Actor.ID, ...identify(name, Actor.Attributes), ...event } : null;
  } catch {
    return null;
  }
}

/** Returns the entries of a log. Unless the container has a terminal, each entry has a binary header with its length. */
export function parseLog(answer: Buffer): { readonly atMs: number; readonly line: string }[] {
  const chunks: Buffer[] = [];
  let offset = 0;
  while (offset + 8 <= answer.length && answer.readUInt32LE(offset) <= 2) {
    const end = offset + 8 + answer.readUInt32BE(offset + 4);
    chunks.push(answer.subarray(offset + 8, end));
    offset = end;
  }
  const text = Buffer.concat([...chunks, answer.subarray(offset)]).toString();
  return Array.from(text.matchAll(/^(\d{4}-\S+) (.*)$/gm), ([, time = '', line = '']) => ({
    atMs: Date.parse(time),
    line,
  }));
}

/** A container of `docker compose run` has the labels of its service, but is not that service. */
function identify(name: string, labels: Labels): Pick<ListedContainer, 'unit' | 'isOfCompose' | 'replicaOf'> {
  const swarmService = labels[swarmServiceLabel];
  if (swarmService !== undefined) {
    // A task is named SERVICE.SLOT.ID, and a task of a global service has the id of its machine in place of the slot.
    const [, slot = '1'] = /\.(\d{1,6})\.\w+$/.exec(name) ?? [];
    return { unit: containerUnitOf(`${swarmService}.${slot}`), isOfCompose: false };
  }
  const label = (key: string): string | undefined => labels[`com.docker.compose.${key}`];
  const project = label('project');
  const service = label('service');
  // An image that Compose has built passes the first two labels on to every container.
  const number = label('container-number');
  if (project === undefined || service === undefined || number === undefined || label('oneoff') === 'True')
    return { unit: containerUnitOf(name.replace(/^\//, '')), isOfCompose: false };
  const first = containerUnitOf(`${project}/${service}`);
  if (number === '1') return { unit: first, isOfCompose: true };
  return { unit: containerUnitOf(`${project}/${service}-${number}`), isOfCompose: true, replicaOf: first };
}

function secondsOf(unixMs: number): string {
  return (unixMs / 1_000).toFixed(3);
}
