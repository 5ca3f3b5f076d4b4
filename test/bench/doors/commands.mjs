/** The commands as doors, from the table of `starling`. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { loadAllCommands } from '../../../services/cli/src/all-commands.ts';
import { root } from '../../../scripts/setup.ts';
import { readProc } from '../proc.mjs';

/** 3 says that the network has a problem, which it has during the incident. */
const usualExitCodes = [0, 3];

/**
 * The arguments of the commands that ask a node; a command without a required argument needs no entry. Played machines never
 * confirm a change of the policy, so the edits are dry runs. A call with `exitCode` is a refusal, which is all that the
 * command can give here.
 */
const calls = {
  ack: ({ cause }) => [[cause.incident]],
  apply: () => [['policy.json', '--dry-run']],
  changes: ({ cause }) => [[], [cause.name, '--since', '7d']],
  'check add': ({ gateway }) => [['own', gateway.metricsUrl, '--dry-run']],
  'check remove': () => [['site-0', '--dry-run']],
  checks: () => [[], ['local']],
  expected: ({ cause }) => [[], [cause.name]],
  forget: ({ cause }) => [{ args: [cause.name], exitCode: 1 }],
  history: ({ cause }) => [
    [],
    ['--since', '24h'],
    [cause.name],
    ['--events'],
    { args: ['--by', 'machine'], awaitsMachines: true },
  ],
  incidents: ({ cause }) => [[], [cause.incident]],
  mark: () => [['deploy']],
  mute: ({ cause }) => [['list'], [cause.incident, '--reason', 'known', '--critical', '--dry-run']],
  notify: () => [['test', '--dry-run']],
  page: ({ gateway }) => [[gateway.url]],
  // The command changes hosts through ssh.
  'replace-root': () => [['--help']],
  retire: ({ cause }) => [[cause.name, '443']],
  revoke: ({ cause }) => [[cause.name]],
  'rules set': () => [['filesystem-full', '--above', '0.8', '--dry-run']],
  'rules remove': () => [{ args: ['filesystem-full', '--dry-run'], exitCode: 1 }],
  seeds: ({ settings }) => [[settings.STARLING_SEEDS.split(',').slice(0, 2).join(',')]],
  'sign-in': () => [{ args: [], exitCode: 1 }],
  silence: ({ cause }) => [[cause.name, '--for', '2h'], ['list']],
  status: ({ cause }) => [[], [cause.name]],
  verify: ({ cause, settings }) => [
    [cause.name, '--trust', settings.STARLING_TRUST_DIR, '--cluster', settings.STARLING_CLUSTER],
  ],
};

function withSubcommands(command, prefix = '') {
  const name = prefix + command.name;
  return [{ ...command, name }, ...(command.subcommands ?? []).flatMap((below) => withSubcommands(below, `${name} `))];
}

const commands = (await loadAllCommands()).flatMap((command) => withSubcommands(command));
const asksNode = ({ flags }) => flags?.url !== undefined;

/** Returns the commands for which the benchmark lacks the arguments. */
export function untimedCommands() {
  const needsArguments = (command) => Object.values(command.arguments ?? {}).some(({ required }) => required);
  return commands.filter((one) => asksNode(one) && needsArguments(one) && !(one.name in calls)).map(({ name }) => name);
}

/** Applies the policy that the played machines already have. */
export function applyDoor(site) {
  return doorOf(
    commands.find(({ name }) => name === 'apply'),
    ['policy.json'],
    site,
  );
}

/**
 * A command that asks no node takes the same time in any network, so only its start is timed.
 * @returns {import('../doors.mjs').Door[]}
 */
export function commandDoors(site) {
  // `revoke` removes the machine that the other commands name.
  const ordered = commands.toSorted((a, b) => (a.name === 'revoke') - (b.name === 'revoke'));
  return ordered.flatMap((command) =>
    (calls[command.name]?.(site) ?? [asksNode(command) ? [] : ['--help']]).map((call) => doorOf(command, call, site)),
  );
}

function doorOf(command, call, { gateway, home, operatorDir, cause }) {
  const { args, exitCode, awaitsMachines } = Array.isArray(call) ? { args: call } : call;
  const words = [...command.name.split(' '), ...args];
  const isOfOperator = /operator/.test(command.flags?.dir?.help ?? '');
  const target = asksNode(command) ? ['--url', gateway.url, ...(isOfOperator ? ['--dir', operatorDir] : [])] : [];
  const shown = words.map((word) => (word === cause.incident ? 'ID' : /\/|:\d/.test(word) ? '...' : word));
  return {
    name: `starling ${shown.join(' ')}`,
    awaitsMachines,
    open: () => run([...words, ...target], home, exitCode === undefined ? usualExitCodes : [exitCode]),
  };
}

function run(args, home, exitCodes) {
  const beforeMs = childrenCpuMs();
  const options = { cwd: home, env: { HOME: home }, maxBuffer: 2 ** 28, timeout: 120_000 };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [join(root, 'services/cli/bin/starling.mjs'), ...args], options, (error, _, stderr) => {
      const code = error === null ? 0 : error.code;
      if (exitCodes.includes(code)) resolve({ clientCpuMs: childrenCpuMs() - beforeMs });
      else reject(new Error(`exit code ${code}: ${stderr.trim().slice(0, 200)}`));
    });
  });
}

/** Returns the CPU time of the child processes that have ended. */
function childrenCpuMs() {
  const [userTicks, systemTicks] = readProc('self', 'stat').split(') ').at(-1).split(' ').slice(13, 15).map(Number);
  return 10 * (userTicks + systemTicks);
}
