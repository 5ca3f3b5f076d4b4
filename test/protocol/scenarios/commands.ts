/** The commands of scenarios by usage, and what they do. README.md describes them. */
import { decodeMessage } from '../../../services/gossip/src/format/codec.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import type { Scenario, Version } from './scenario.ts';
import { defaultEventTypes, eventTypes, formatEvent, formatMerged, formatMessage, messageTypes } from './transcript.ts';

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** What each placeholder of a usage stands for. */
interface Values {
  readonly number: number;
  readonly duration: number;
  readonly node: SimulatedNode;
  readonly nodes: readonly SimulatedNode[];
  readonly version: Version;
  readonly bundle: string;
  readonly events: readonly string[];
  readonly messages: readonly string[];
}

const parsers: { readonly [Name in keyof Values]: (word: string, scenario: Scenario) => Values[Name] } = {
  number: (word) => Number(matchOrThrow(word, /^\d+$/, 'a whole number')[0]),
  duration: (word) => {
    const [, amount, unit = ''] = matchOrThrow(
      word,
      /^([+-]?\d+(?:\.\d+)?)(ms|s|m|h)$/,
      'a duration such as 10ms, 1.5s or 2m',
    );
    return Number(amount) * (unitsMs[unit] as number);
  },
  node: (word, scenario) => scenario.node(word),
  nodes: (word, scenario) => (word === 'all' ? scenario.nodes : word.split(',').map((name) => scenario.node(name))),
  version: (word) => {
    const [, incarnation, sequence] = matchOrThrow(word, /^(\d+)\/(\d+)$/, 'incarnation/sequence');
    return { incarnation: Number(incarnation), sequence: Number(sequence) };
  },
  bundle: (word) => word,
  events: (word) => listOf(word, eventTypes),
  messages: (word) => listOf(word, messageTypes),
};

function matchOrThrow(word: string, pattern: RegExp, what: string): RegExpExecArray {
  const match = pattern.exec(word);
  if (match === null) throw new Error(`${word} is not ${what}`);
  return match;
}

function listOf(word: string, allowed: readonly string[]): string[] {
  const unknown = word.split(',').find((name) => !allowed.includes(name));
  if (unknown !== undefined) throw new Error(`${unknown} is not one of ${allowed.join(', ')}`);
  return word.split(',');
}

/** The values of the placeholders in a usage, in order. */
type Arguments<Usage extends string> = Usage extends `${infer Word} ${infer Rest}`
  ? [...Arguments<Word>, ...Arguments<Rest>]
  : Usage extends `<${infer Name extends keyof Values}>`
    ? [Values[Name]]
    : [];

interface Command {
  readonly usage: string;
  /** Returns what the command adds to the transcript. */
  readonly run: (scenario: Scenario, ...values: never[]) => readonly string[] | void;
}

function command<Usage extends string>(
  usage: Usage,
  run: (scenario: Scenario, ...values: Arguments<Usage>) => readonly string[] | void,
): Command {
  return { usage, run: run as Command['run'] };
}

export const commands: readonly Command[] = [
  command('seed <number>', (s, seed) => void (s.seed = seed)),
  command('connections logarithmic', (s) => void (s.connections = 'logarithmic')),
  command('interval <duration>', (s, milliseconds) => void (s.sampleIntervalMs = milliseconds)),
  command('nodes <number>', (s, count) => s.createNodes(count)),
  command('add node', (s) => void s.network.start(s.addNode())),
  command('add node of another cluster', (s) => s.startInOtherCluster(s.addNode())),
  command('add node with the certificate of <node>', (s, { key: { leaf } }) => {
    const node = s.addNode();
    node.disk = { ...node.disk, key: { ...node.key, leaf } };
    s.network.start(node);
  }),
  command('connect <node> <node>', (s, from, to) => s.network.connect(from, to)),
  command('connect all', (s) => {
    for (const node of s.nodes) for (const other of s.nodes.slice(0, node.index)) s.network.connect(node, other);
  }),
  command('connect in line <nodes>', (s, nodes) => s.network.connectLine(nodes)),
  command('run <duration>', (s, milliseconds) => s.network.run(milliseconds)),

  command('publish <node> <number>', (s, node, value) => s.network.publish(s.running(node), value)),
  command('publish <node> 1 to <number> every <duration>', (s, node, last, milliseconds) => {
    for (let value = 1; value <= last; value++) {
      s.network.publish(s.running(node), value);
      s.network.run(milliseconds);
    }
  }),
  command('start publishing <nodes>', (s, nodes) => nodes.forEach((node) => s.startPublishing(node))),
  command('stop publishing <nodes>', (s, nodes) => nodes.forEach((node) => s.stopPublishing(node))),

  command('cut <node> <node>', (s, a, b) => {
    s.network.cut(a, b);
    s.network.cut(b, a);
  }),
  command('cut from <node> to <node>', (s, from, to) => s.network.cut(from, to)),
  command('heal', (s) => s.network.heal()),
  command('crash <node>', (s, node) => s.network.act(() => s.network.world.crash(s.running(node)))),
  command('leave <node>', (s, node) => s.network.act(() => s.network.world.leave(s.running(node)))),
  command('shut down <node>', (s, node) => s.network.act(() => s.network.world.leave(s.running(node), false))),
  command('restart <node>', (s, node) => s.restart(node, 'kept')),
  command('restart <node> with old disk', (s, node) => s.restart(node, 'old')),
  command('restart <node> with empty disk', (s, node) => s.restart(node, 'empty')),
  command('clone <node>', (s, { disk }) => {
    const clone = s.network.add();
    clone.disk = { ...disk };
    s.network.start(clone);
  }),
  command('pause <node> <duration>', (s, node, milliseconds) =>
    s.network.act(() => s.network.world.pause(s.running(node), milliseconds)),
  ),
  command('stall sending <node> <duration>', (s, node, milliseconds) => {
    node.uplinkFreeAtMs = s.network.world.nowMs + milliseconds;
  }),

  command('prepare <bundle> of <node> <version> = <number>', (s, ...bundle) => s.prepareBundle(bundle)),
  command(
    'prepare <bundle> of <node> <version> = <number> dated <duration>',
    (s, ...[name, node, version, value, ms]) => s.prepareBundle([name, node, version, value], node, ms),
  ),
  command(
    'prepare <bundle> of <node> <version> = <number> signed by <node>',
    (s, ...[name, node, version, value, signer]) => s.prepareBundle([name, node, version, value], signer),
  ),
  command('prepare <bundle> of <node> <version> losing <nodes>', (s, ...bundle) => s.prepareReport(...bundle)),
  command('copy <bundle> of <node> from <node>', (s, name, origin, holder) => s.copyBundle(name, origin, holder)),
  command('send <bundle> from <node> to <node>', (s, name, from, to) => s.sendBundle(name, from, to)),

  command('events <nodes>', (s, nodes) => takeEvents(s, nodes, defaultEventTypes)),
  command('events <nodes> of <events>', takeEvents),
  command('messages <messages>', takeMessages),
  command('clear log', (s) => void (s.network.events.length = s.network.messages.length = 0)),
  command('show members <nodes>', (s, nodes) =>
    show(s, nodes, (node) =>
      s
        .membersOf(node)
        .map(([id, state]) => `${s.nameOfId(id)} ${state}, incarnation ${s.newestOf(node, id).bundle.incarnation}`),
    ),
  ),
  command('show records <nodes>', (s, nodes) =>
    show(s, nodes, (node) => s.membersOf(node).map(([id]) => formatMerged(s.newestOf(node, id), s.nameOfId))),
  ),
  command('show peers <nodes>', (s, nodes) => show(s, nodes, (node) => peersOf(s, node))),
  command('show peer count <nodes>', (s, nodes) =>
    show(s, nodes, ({ engine }) => {
      const statistics = engine?.statistics();
      return [`${statistics?.peers}, target ${statistics?.targetDegree}`];
    }),
  ),
  command('show views <nodes>', (s, nodes) =>
    show(s, nodes, (node) =>
      s.network
        .historyOf(node)
        .flatMap((event) => (event.type === 'views-compared' ? [`${event.agreeing} of ${event.total} agree`] : []))
        .slice(-1),
    ),
  ),
  command('show incarnation <nodes>', (s, nodes) => show(s, nodes, ({ disk }) => [`${disk.incarnation}`])),
  command('show id order', (s) => [
    [...s.nodes]
      .sort((x, y) => (x.key.id < y.key.id ? -1 : 1))
      .map(s.nameOf)
      .join(' < '),
  ]),
];

function takeEvents(s: Scenario, nodes: readonly SimulatedNode[], types: readonly string[]): string[] {
  const taken = s.network.events.filter(({ node }) => nodes.includes(node));
  s.network.events = s.network.events.filter(({ node }) => !nodes.includes(node));
  return taken
    .filter(({ event }) => types.includes(event.type))
    .map(({ atMs, node, event }) => `${formatTime(atMs)} ${s.nameOf(node)}: ${formatEvent(event, s.nameOfId)}`);
}

function takeMessages(s: Scenario, types: readonly string[]): string[] {
  return s.network.messages
    .splice(0)
    .map(({ atMs, from, to, channel, bytes }) => ({
      type: decodeMessage(bytes)?.type ?? '',
      line: `${formatTime(atMs)} ${s.nameOf(from)} -> ${s.nameOf(to)}: ${formatMessage(bytes, s.nameOfId)} (${channel})`,
    }))
    .filter(({ type }) => types.includes(type))
    .map(({ line }) => line);
}

function peersOf(s: Scenario, node: SimulatedNode): string[] {
  const peers = new Map<number, string>();
  for (const event of s.network.historyOf(node))
    if (event.type === 'peer-up') peers.set(event.connection, `${s.nameOfId(event.peer)} (${event.direction})`);
    else if (event.type === 'peer-down') peers.delete(event.connection);
  return peers.size === 0 ? [] : [[...peers.values()].sort().join(', ')];
}

/** The lines of each node, sorted and with its name. */
function show(
  s: Scenario,
  nodes: readonly SimulatedNode[],
  linesOf: (node: SimulatedNode) => readonly string[],
): string[] {
  return nodes.flatMap((node) => {
    const lines = linesOf(s.running(node));
    return (lines.length === 0 ? ['nothing'] : [...lines].sort()).map((line) => `${s.nameOf(node)}: ${line}`);
  });
}

function formatTime(atMs: number): string {
  return `${(Math.floor(atMs) / 1_000).toFixed(3)}s`;
}

/** Runs a command line and returns its part of the transcript. */
export function runCommand(scenario: Scenario, line: string): readonly string[] {
  const words = line.trim().split(/\s+/);
  const found = commands.find(({ usage }) => {
    const pattern = usage.split(' ');
    return pattern.length === words.length && pattern.every((part, i) => part.startsWith('<') || part === words[i]);
  });
  if (found === undefined) {
    const similar = commands.filter(({ usage }) => usage.split(' ')[0] === words[0]).map(({ usage }) => `\`${usage}\``);
    throw new Error(
      similar.length === 0 ? `there is no command ${words[0]}` : `${line} does not match ${similar.join(' or ')}`,
    );
  }
  const values = found.usage.split(' ').flatMap((part, i) => {
    const parse = parsers[part.slice(1, -1) as keyof Values];
    return part.startsWith('<') ? [parse(words[i] as string, scenario)] : [];
  });
  return found.run(scenario, ...(values as never[])) ?? [];
}
