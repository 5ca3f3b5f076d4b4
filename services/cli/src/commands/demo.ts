/** `starling demo`: runs a network on this machine, and breaks it on request. */
import { availableParallelism, totalmem } from 'node:os';
import { readSampleInterval } from '@starling/runtime';
import { describeOverload } from '../cluster/capacity.ts';
import type { Scenario } from '../cluster/local-cluster.ts';
import { maxInitialNodes, runCluster } from '../cluster/run-cluster.ts';
import { runControl } from '../cluster/run-control.ts';
import { type Command, defineCommand, type Values } from '../command.ts';
import { UsageError } from '../usage.ts';

const flags = {
  nodes: { value: 'count', default: '10', help: `the number of nodes, at most ${maxInitialNodes}` },
  ratio: { value: 'share', default: '0.3', help: 'the share of the other nodes to which each node connects' },
  port: { value: 'port', default: '8080', help: 'the port of the web UI' },
  seed: { value: 'number', default: '1', help: 'determines which nodes each node contacts first' },
  'sample-interval': {
    value: 'duration',
    help: 'how often each node measures itself; by default the nodes use idle mode',
  },
} as const;

export const demoDeclaration = {
  name: 'demo',
  group: 'Programs',
  rank: 1,
  summary: 'run nodes and the web UI on this machine until Ctrl+C',
  details:
    'The demo keeps its files in .starling in the current folder, or in the checkout that it runs from. Other commands find the demo there.',
  examples: ['demo --nodes 20 --ratio 0.2 --port 9000', 'demo kill node-7'],
  flags,
} as const;

export const demo = defineCommand({
  ...demoDeclaration,
  subcommands: controlCommands('a node, such as node-3'),
  run: (values) => runDemo(values, async () => ({})),
});

/** Returns the commands that change the running demo. `help` describes their argument. */
export function controlCommands(help: string): Command[] {
  const summaries = {
    kill: 'kill a node or a service (kill -9)',
    stop: 'stop a node or a service gracefully',
    start: 'start a killed or stopped node or service again',
    pause: 'freeze a node or a service',
    resume: 'continue a paused node or service',
  };
  return [
    ...Object.entries(summaries).map(([name, summary]) =>
      defineCommand({
        name,
        group: 'Unlisted',
        summary,
        arguments: { node: { help, required: true } },
        run: ({ node }) => runControl(name, node),
      }),
    ),
    defineCommand({ name: 'add', group: 'Unlisted', summary: 'add a node', run: () => runControl('add', null) }),
  ];
}

/** @param readScenario checks the flags of a plug-in, and starts nothing */
export async function runDemo(
  values: Values<Record<never, never>, typeof flags>,
  readScenario: () => Promise<Scenario>,
): Promise<number> {
  const { ratio, port, seed } = values;
  const nodes = readInteger('nodes', values.nodes, 1, maxInitialNodes);
  const computer = { cores: availableParallelism(), memoryBytes: totalmem() };
  const sampleInterval = values['sample-interval'] ?? null;
  if (!(Number(ratio) > 0 && Number(ratio) <= 1))
    throw new UsageError(`--ratio takes a number above 0 and at most 1, not "${ratio}".`);
  const parsed = sampleInterval === null ? null : readSampleInterval(sampleInterval);
  if (parsed?.ok === false) throw new UsageError(`--sample-interval: ${parsed.reason}.`);
  const scenario = await readScenario();
  const warning = describeOverload(nodes, computer);
  if (warning !== null) process.stderr.write(`${warning}\n`);
  return runCluster({
    nodes,
    ratio: Number(ratio),
    port: readInteger('port', port, 1, 65_535),
    seed: readInteger('seed', seed, 0, 2 ** 31),
    sampleInterval,
    scenario,
  });
}

function readInteger(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < min || value > max)
    throw new UsageError(`--${flag} takes a whole number from ${min} to ${max}, not "${text}".`);
  return value;
}
