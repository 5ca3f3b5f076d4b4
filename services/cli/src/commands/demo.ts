/** `starling demo`: runs a network on this machine, and breaks it on request. */
import { existsSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { resolve } from 'node:path';
import { readSampleInterval } from '@starling/runtime';
import { defaultSampleInterval, describeOverload } from '../cluster/capacity.ts';
import { maxInitialNodes, runCluster } from '../cluster/run-cluster.ts';
import { localNodeArgument, runControl } from '../cluster/run-control.ts';
import { type Command, defineCommand, type Values } from '../command.ts';
import { refuseExampleTopic } from '../monitor/hosts/example-topic.ts';
import { rejectNewUnusableAddresses } from '../monitor/hosts/receivers.ts';
import { readPolicyFile } from '../monitor/policy/policy-file.ts';
import { UsageError } from '../usage.ts';

const flags = {
  nodes: { value: 'count', default: '10', help: `the number of nodes, at most ${maxInitialNodes}` },
  ratio: { value: 'share', default: '0.3', help: 'the share of the other nodes to which each node connects' },
  port: { value: 'port', default: '8080', help: 'the port of the web UI' },
  seed: { value: 'number', default: '1', help: 'determines which nodes each node contacts first' },
  'sample-interval': {
    value: 'duration',
    help: 'how often each node measures itself; by default every second, but more than 12 nodes use idle mode',
  },
  rules: { value: 'file', help: 'STARLING_RULES of all nodes' },
  policy: { value: 'file', help: 'rules and checks of all nodes; changes of the file take effect within seconds' },
  notify: { value: 'address', list: true, help: 'STARLING_NOTIFY of all nodes' },
  'without-shop': { help: 'run only the nodes and the web UI, as --policy does' },
} as const;

function controlCommand(name: 'kill' | 'pause' | 'resume' | 'start' | 'stop', summary: string): Command {
  return defineCommand({
    name,
    group: 'Unlisted',
    summary,
    arguments: localNodeArgument,
    run: ({ node }) => runControl(name, node),
  });
}

function faultCommand(name: 'hang' | 'fail' | 'break-checkout' | 'repair', summary: string): Command {
  return defineCommand({
    name,
    group: 'Unlisted',
    summary,
    arguments: { service: { help: 'a service of the shop, such as database', required: true } },
    run: ({ service }) => runControl(name, service),
  });
}

const faultCommands = [
  faultCommand('hang', 'let a service of the shop leave its requests unanswered'),
  faultCommand('fail', 'let a service of the shop answer with errors'),
  faultCommand('break-checkout', 'let a service of the shop fail only the checkout'),
  faultCommand('repair', 'end the fault of hang, fail or break-checkout'),
];

const controlCommands = [
  controlCommand('kill', 'kill a node or a service (kill -9)'),
  controlCommand('stop', 'stop a node or a service gracefully'),
  controlCommand('start', 'start a killed or stopped node or service again'),
  controlCommand('pause', 'freeze a node or a service'),
  controlCommand('resume', 'continue a paused node or service'),
  defineCommand({ name: 'add', group: 'Unlisted', summary: 'add a node', run: () => runControl('add', null) }),
];

export const demo = defineCommand({
  name: 'demo',
  group: 'Programs',
  summary: 'run nodes, a small shop and the web UI on this machine until Ctrl+C',
  details:
    'The demo keeps its files in .starling in the current folder, or in the checkout that it runs from. Other commands find the demo there.',
  examples: ['demo --nodes 20 --ratio 0.2 --port 9000', 'demo kill node-7', 'demo hang database'],
  flags,
  subcommands: [...controlCommands, ...faultCommands],
  run: runDemo,
});

async function runDemo(values: Values<Record<never, never>, typeof flags>): Promise<number> {
  const { ratio, port, seed, rules, policy, notify = '' } = values;
  const nodes = readInteger('nodes', values.nodes, 1, maxInitialNodes);
  const computer = { cores: availableParallelism(), memoryBytes: totalmem() };
  const sampleInterval = values['sample-interval'] ?? defaultSampleInterval(nodes);
  if (!(Number(ratio) > 0 && Number(ratio) <= 1))
    throw new UsageError(`--ratio takes a number above 0 and at most 1, not "${ratio}".`);
  const parsed = sampleInterval === null ? null : readSampleInterval(sampleInterval);
  if (parsed?.ok === false) throw new UsageError(`--sample-interval: ${parsed.reason}.`);
  if (rules !== undefined && !existsSync(rules)) throw new UsageError(`--rules: ${resolve(rules)} does not exist.`);
  refuseExampleTopic(notify, '--notify');
  rejectNewUnusableAddresses(notify, '', '--notify');
  if (policy !== undefined) await readPolicyFile(policy);
  const warning = describeOverload(nodes, computer);
  if (warning !== null) process.stderr.write(`${warning}\n`);
  return runCluster({
    nodes,
    ratio: Number(ratio),
    port: readInteger('port', port, 1, 65_535),
    seed: readInteger('seed', seed, 0, 2 ** 31),
    sampleInterval,
    rules: rules === undefined ? null : resolve(rules),
    policy: policy === undefined ? undefined : resolve(policy),
    isDemo: !values['without-shop'] && policy === undefined,
    notify,
  });
}

function readInteger(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < min || value > max)
    throw new UsageError(`--${flag} takes a whole number from ${min} to ${max}, not "${text}".`);
  return value;
}
