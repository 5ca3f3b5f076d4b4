/** The commands that change the running cluster, such as `starling demo kill node-7`. */
import { CommandError, commandExitCodes } from '../usage.ts';
import { clusterPaths } from './cluster-paths.ts';
import { sendControlRequest, type ControlResponse, type ControlRequest } from './control.ts';
import type { LocalCluster } from './local-cluster.ts';
import { describeCommands } from './screens.ts';
import type { ServiceProcess } from './service-process.ts';

interface NodeCommand {
  /** States in which the command is possible. */
  readonly from: readonly ServiceProcess['state'][];
  /** For the answer; the actual state may already have been changed by the next command. */
  readonly to: ServiceProcess['state'];
  readonly run: (node: ServiceProcess) => Promise<void> | void;
  /** The command that undoes this command. */
  readonly undo?: string;
}

const stopTimeoutMs = 5_000;

const nodeCommands: ReadonlyMap<string, NodeCommand> = new Map(
  Object.entries<NodeCommand>({
    kill: { from: ['running', 'paused'], to: 'killed', run: (node) => node.kill(), undo: 'start' },
    stop: { from: ['running', 'paused'], to: 'stopped', run: (node) => node.stop(stopTimeoutMs), undo: 'start' },
    start: { from: ['killed', 'stopped', 'ended'], to: 'running', run: (node) => node.start() },
    pause: { from: ['running'], to: 'paused', run: (node) => node.pause(), undo: 'resume' },
    resume: { from: ['paused'], to: 'running', run: (node) => node.resume() },
  }),
);

/** Sends a command to the process of the cluster. */
export async function runControl(command: string, node: string | null): Promise<number> {
  const answer = await sendControlRequest(clusterPaths().control, { command, node });
  if (!answer.ok) throw new CommandError(answer.text);
  process.stdout.write(`${answer.text}\n`);
  return commandExitCodes.done;
}

/** Carries out a request in the process of the cluster. */
export async function executeCommand(cluster: LocalCluster, request: ControlRequest): Promise<ControlResponse> {
  const { url } = cluster;
  if (request.command === 'where') return { ok: true, text: url, url };
  if (request.command === 'add')
    return { ok: true, text: `${await cluster.add()} is starting. The page will list it in a moment.`, url };
  const answer = cluster.options.scenario.execute?.(cluster, request) ?? null;
  if (answer !== null) return answer;
  const wanted = request.node ?? '';
  const command = nodeCommands.get(request.command);
  if (command === undefined) return { ok: false, text: `Unknown command: ${request.command}` };
  const names = cluster.nodes().map(({ name }) => name);
  const node = [...names, ...cluster.serviceNames()].includes(wanted) ? cluster.member(wanted) : undefined;
  if (node === undefined)
    return {
      ok: false,
      text: `There is no node "${wanted}". The nodes are ${names.join(', ')}.${describeServices(cluster)}`,
    };
  if (!command.from.includes(node.state))
    return {
      ok: false,
      text: `Cannot ${request.command} ${node.name}: it is ${node.state === command.to ? 'already ' : ''}${node.state}.`,
    };
  await command.run(node);
  return { ok: true, text: withUndo(`${node.name} is ${command.to}.`, command.undo, node.name), url };
}

/** Returns a sentence with a space before it, or an empty text if the cluster has no services. */
export function describeServices(cluster: LocalCluster): string {
  const services = cluster.serviceNames();
  return services.length === 0 ? '' : ` The services are ${services.join(', ')}.`;
}

export function withUndo(result: string, undo: string | undefined, member: string): string {
  return undo === undefined ? result : `${result}\n${describeCommands('To undo that, run:', `demo ${undo} ${member}`)}`;
}
