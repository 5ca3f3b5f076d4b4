/** `systemctl` and `ss` of a made-up machine, as an unprivileged user sees them. An unknown use throws. */
import { debian } from './debian.ts';
import { listenState, tcpSockets } from './kernel-files.ts';
import type { Machine } from './machine.ts';
import type { Service, UnitState } from './service.ts';

const unitStates: Readonly<Record<UnitState, { readonly ActiveState: string; readonly SubState: string }>> = {
  inactive: { ActiveState: 'inactive', SubState: 'dead' },
  active: { ActiveState: 'active', SubState: 'running' },
  'auto-restart': { ActiveState: 'activating', SubState: 'auto-restart' },
  failed: { ActiveState: 'failed', SubState: 'failed' },
};

const recordedProperties = Object.fromEntries(
  [...debian.unitProperties.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]),
) as Readonly<Record<string, string>>;

export function systemctl(machine: Machine, args: readonly string[]): string {
  const [command, ...names] = args.filter((arg) => !arg.startsWith('-'));
  const option = (name: string): string[] | undefined =>
    args
      .find((arg) => arg.startsWith(`--${name}=`))
      ?.split('=')[1]
      ?.split(',');
  const services = [...machine.services.values()].filter(({ spec }) => spec.lacksUnit !== true);
  if (command === 'list-sockets') return debian.listSockets;
  if (command === 'list-units') {
    const wanted = option('state') ?? ['active', 'activating', 'failed'];
    const lines = services.flatMap(({ unit, state, spec }) => {
      const { ActiveState, SubState } = unitStates[state];
      const isWanted = wanted.includes(ActiveState) || wanted.includes(SubState);
      return isWanted ? `${unit} loaded ${ActiveState} ${SubState} ${spec.name}\n` : [];
    });
    return lines.join('');
  }
  if (command !== 'show') throw new Error(`The made-up machine lacks "systemctl ${args.join(' ')}".`);
  const print = (properties: Readonly<Record<string, string | number>>): string =>
    Object.entries(properties)
      .flatMap(([name, value]) => ((option('property')?.includes(name) ?? true) ? `${name}=${value}\n` : []))
      .join('');
  if (names.length === 0) return print({ SystemState: machine.systemState });
  const blocks = names.map((name) => {
    const service = services.find(({ unit }) => unit === name);
    const absent = { LoadState: 'not-found', UnitFileState: '', Type: '', ActiveEnterTimestampMonotonic: 0 };
    const own = service === undefined ? { ...absent, ...unitStates.inactive } : propertiesOf(service);
    return print({ ...recordedProperties, Id: name, ...own });
  });
  return blocks.join('\n');
}

function propertiesOf({ spec, state, properties, pid }: Service): Record<string, string | number> {
  const { startedBy = 'boot', restart = 'no', name } = spec;
  return {
    ...unitStates[state],
    Type: startedBy === 'timer' ? 'oneshot' : 'simple',
    Restart: restart,
    MainPID: state === 'active' ? pid : 0,
    TriggeredBy: startedBy === 'timer' ? `${name}.timer` : '',
    UnitFileState: { boot: 'enabled', timer: 'static', transient: 'transient' }[startedBy],
    Transient: startedBy === 'transient' ? 'yes' : 'no',
    ...properties,
  };
}

const socketStates: Readonly<Record<number, string>> = {
  1: 'ESTAB',
  2: 'SYN-SENT',
  6: 'TIME-WAIT',
  8: 'CLOSE-WAIT',
  10: 'LISTEN',
};

/** Lists the listening sockets with `--listening`, and otherwise the connections. Filters are terms joined by `or`. */
export function ss(machine: Machine, args: readonly string[]): string {
  const hasNetId = args.includes('--udp');
  const hasFlag = (letter: string): boolean => args.some((arg) => /^-\w/.test(arg) && arg.includes(letter));
  const terms = args.find((arg) => !arg.startsWith('-'))?.split(' or ');
  const sockets = tcpSockets(machine).filter(
    ({ state, localPort, remoteAddress, remotePort }) =>
      (state === listenState) === args.includes('--listening') &&
      socketStates[state] !== 'TIME-WAIT' &&
      (terms?.some((term) => [`sport = :${localPort}`, `dst ${remoteAddress}:${remotePort}`].includes(term)) ?? true),
  );
  const lines = sockets.map((socket, index) => {
    const { state, localAddress, localPort, remoteAddress, remotePort, uid, inode, group } = socket;
    const queues = `${socket.receiveQueue ?? 0}      ${state === listenState ? 511 : (socket.sendQueue ?? 0)}`;
    const ends = `${localAddress}:${localPort}      ${remoteAddress}:${remotePort || '*'}`;
    const owner = `${uid === 0 ? '' : `uid:${uid} `}ino:${inode} sk:${(index + 1).toString(16)}`;
    const details = `${owner}${group === undefined ? '' : ` cgroup:${group}`} <->${hasFlag('i') ? `\n\t cubic ${socket.info ?? ''}` : ''}`;
    return `${hasNetId ? 'tcp   ' : ''}${socketStates[state] ?? 'UNKNOWN'} ${queues}      ${ends}    ${details}\n`;
  });
  const header = `${hasNetId ? 'Netid ' : ''}State  Recv-Q Send-Q Local Address:Port Peer Address:PortProcess\n`;
  return (args.includes('--no-header') || hasFlag('H') ? '' : header) + lines.join('');
}
