/** The commands that change the running cluster, such as `starling demo kill node-7`. */
import { CommandError, commandExitCodes } from '../usage.ts';
import { clusterPaths } from './cluster-paths.ts';
import { sendControlRequest, type ControlResponse, type ControlRequest } from './control.ts';
import type { ShopFault } from '../monitor/demo/demo-shop.ts';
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

const faultCommands: ReadonlyMap<string, { readonly fault: ShopFault | null; readonly result: string }> = new Map([
  ['hang', { fault: 'hang', result: 'runs, but answers no request.' }],
  ['fail', { fault: 'fail', result: 'answers with errors.' }],
  [
    'break-checkout',
    {
      fault: 'checkout',
      result:
        'fails only the checkout, so the checks keep passing. The real requests show the fault within three minutes.',
    },
  ],
  ['repair', { fault: null, result: 'neither hangs nor fails any more.' }],
]);

/** The argument of the commands that act on one node of the local cluster. */
export const localNodeArgument = {
  node: { help: 'a node, such as node-3, or a service of the shop, such as database', required: true },
} as const;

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
  if (request.command === 'policy-file') return { ok: true, text: cluster.policyFile ?? '', url };
  if (request.command === 'add')
    return { ok: true, text: `${await cluster.add()} is starting. The page will list it in a moment.`, url };
  const services = cluster.shop.map(({ name }) => name);
  const wanted = request.node ?? '';
  const servicesHint = services.length === 0 ? '' : ` The services are ${services.join(', ')}.`;
  const faultCommand = faultCommands.get(request.command);
  if (faultCommand !== undefined) {
    if (!services.includes(wanted)) return { ok: false, text: `There is no service "${wanted}".${servicesHint}` };
    cluster.setFault(wanted, faultCommand.fault);
    const undo = faultCommand.fault === null ? undefined : 'repair';
    return { ok: true, text: withUndo(`${wanted} ${faultCommand.result}`, undo, wanted), url };
  }
  const command = nodeCommands.get(request.command);
  if (command === undefined) return { ok: false, text: `Unknown command: ${request.command}` };
  const names = cluster.nodes().map(({ name }) => name);
  const node = [...names, ...services].includes(wanted) ? cluster.member(wanted) : undefined;
  if (node === undefined)
    return { ok: false, text: `There is no node "${wanted}". The nodes are ${names.join(', ')}.${servicesHint}` };
  if (!command.from.includes(node.state))
    return {
      ok: false,
      text: `Cannot ${request.command} ${node.name}: it is ${node.state === command.to ? 'already ' : ''}${node.state}.`,
    };
  await command.run(node);
  return { ok: true, text: withUndo(`${node.name} is ${command.to}.`, command.undo, node.name), url };
}

function withUndo(result: string, undo: string | undefined, member: string): string {
  return undo === undefined ? result : `${result}\n${describeCommands('To undo that, run:', `demo ${undo} ${member}`)}`;
}
