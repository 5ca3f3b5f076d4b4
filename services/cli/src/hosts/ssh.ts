/** Runs `starling join` on another host, through the user's own ssh and its configuration. */
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { createPublicKey } from 'node:crypto';
import { promisify } from 'node:util';
import { printable } from '@starling/contract';
import { leafKeyType } from '@starling/runtime/certificates';
import { CommandError, commandExitCodes } from '../usage.ts';
import { HostFolder } from './host-folder.ts';

const exitCodes = { noSudo: 125, notFound: 127, sshFailed: 255 } as const;
/** `join` prints this after the name of the host, once the host has all its files. */
export const installedWords = 'has its files, and starts its node.';
/** Size limit of the output that is kept: the explanation of a failure, or a report with the policy. */
const maxKeptCharacters = 262_144;

/**
 * The shell of the host expands this script. It is a constant: all that users type travels on standard input. The script finds
 * starling before it calls sudo, whose own PATH lacks /usr/local/bin on RHEL. A login without a terminal does not load nvm,
 * so the script looks into nvm's folders too. The script is one line without "!", so that tcsh and fish pass it on unchanged.
 */
const remoteScript = [
  'for d in /usr/local/bin "$HOME"/.nvm/versions/node/*/bin; do PATH=$PATH:$d; done',
  `s=$(command -v starling) || exit ${exitCodes.notFound}`,
  'PATH=$(dirname "$s"):$PATH',
  'set -- "$s" join "$@"',
  'n=$(command -v node)',
  'if [ "$n" = /usr/bin/node ]; then :; elif head -n 1 "$s" | grep -q "env node"; then set -- "${n:-node}" "$@"; fi',
  'if [ "$(id -u)" = 0 ]; then exec "$@"; fi',
  `command -v sudo >/dev/null || exit ${exitCodes.noSudo}`,
  'exec sudo -n "$@"',
].join('; ');

interface SshResult {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface HostKeys {
  /** The public keys as DER: the node's key, then the gateway's key. */
  readonly keys: readonly Buffer[];
  /** The IP addresses of a host that has made a gateway's key. */
  readonly addresses: readonly string[];
}

/** Lets the host make its keys. */
export async function requestKeys(destination: string, hasPage: boolean): Promise<HostKeys> {
  const result = await ssh(destination, joinCommand(`--make-keys ${hasPage ? 'node,gateway' : 'node'}`));
  // Login scripts may print other lines.
  const keys = [...result.stdout.matchAll(/^key (\S+)$/gm)].map(([, key = '']) => Buffer.from(key, 'base64'));
  const addresses = result.stdout.match(/(?<=^address )\S+$/gm) ?? [];
  if (result.status === 0 && keys.length === (hasPage ? 2 : 1) && keys.every(isLeafKey)) return { keys, addresses };
  // A cloud image answers a login as root on standard output, with the name of the right user.
  process.stderr.write(printableLines(result.stdout));
  if (result.status !== 0) throw failure(destination, result);
  throw new CommandError(`${destination} did not answer with its public keys. Is "starling" there this program?`);
}

/** The host has installed the invitation, so its node may run and send although the command has failed. */
export class UnfinishedJoinError extends CommandError {}

/** Shows what the host says, and returns its exit code. @throws CommandError */
export async function joinRemotely(
  destination: string,
  invitation: string,
  output: NodeJS.WritableStream,
): Promise<number> {
  const result = await ssh(destination, joinCommand('-'), invitation, output);
  if (result.status === commandExitCodes.done || result.status === commandExitCodes.unhealthy) return result.status;
  if (!result.stdout.includes(installedWords)) throw failure(destination, result);
  const hasLostConnection = result.status === null || result.status === exitCodes.sshFailed;
  throw new UnfinishedJoinError(
    hasLostConnection
      ? `The connection to ${destination} ended while its node was starting, so the host has probably joined. To make sure, repeat this command.`
      : `${destination} has installed the invitation, but a later step failed for the reason above. Mend that, and repeat this command.`,
  );
}

/** Hands a change to `join --update` on the host. @throws CommandError */
export async function updateRemotely(destination: string, change: string): Promise<void> {
  const result = await ssh(destination, joinCommand('--update'), change);
  if (result.status === commandExitCodes.done) return;
  throw failure(destination, result, 'has not taken the change');
}

/** Hands a step of `replace-root` to the host, and returns the JSON of the host's report. @throws CommandError */
export async function sendRootStep(destination: string, step: string): Promise<string> {
  const result = await ssh(destination, joinCommand('--root-step'), step);
  // Login scripts may print other lines.
  const report = /^report (.+)$/m.exec(result.stdout)?.[1];
  if (result.status === commandExitCodes.done && report !== undefined) return report;
  throw failure(destination, result, 'has not taken the step');
}

/** Returns the host name that the user's ssh configuration gives a destination, since a phone knows no alias of ssh. */
export async function resolveSshAlias(destination: string): Promise<string | undefined> {
  const { stdout } = await promisify(execFile)('ssh', ['-G', '--', destination]).catch(() => ({ stdout: '' }));
  return /^hostname (\S+)$/m.exec(stdout)?.[1];
}

/** Returns the token of the host's gateway, or undefined if the host has none or the user may not read it. */
export async function readRemoteToken(destination: string): Promise<string | undefined> {
  const read = `cat ${new HostFolder().tokenFile} 2>/dev/null`;
  const result = await ssh(destination, `sh -c 'echo token $(${read} || sudo -n ${read})'`);
  if (result.status !== 0) throw failure(destination, result);
  return /^token ([!-~]+)$/m.exec(result.stdout)?.[1];
}

function joinCommand(args: string): string {
  return `sh -c '${remoteScript}' sh ${args}`;
}

/** Passes on standard error as it arrives, because ssh may print a login address there and then wait. */
export function spawnSsh(
  args: readonly string[],
  reject: (error: CommandError) => void,
): ChildProcessWithoutNullStreams {
  const child = spawn('ssh', ['-T', ...args]);
  child.stderr.setEncoding('utf8').on('data', (text: string) => process.stderr.write(printableLines(text)));
  return child.once('error', ({ message }) =>
    reject(new CommandError(`Cannot run ssh: ${message}. Install the OpenSSH client.`)),
  );
}

function ssh(destination: string, command: string, input = '', output?: NodeJS.WritableStream): Promise<SshResult> {
  return new Promise((resolve, reject) => {
    const child = spawnSsh(['--', destination, command], reject);
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout = (stdout + text).slice(-maxKeptCharacters);
      output?.write(printableLines(text));
    });
    child.stderr.on('data', (text: string) => (stderr = (stderr + text).slice(-maxKeptCharacters)));
    // If ssh ends before it has read the input, its exit code tells why.
    child.stdin.on('error', () => undefined).end(input);
    child.once('close', (status) => resolve({ status, stdout, stderr }));
  });
}

/** Names the step that failed: the login, the search for the program, sudo, or `join` itself. */
function failure(
  destination: string,
  { status, stdout, stderr }: SshResult,
  outcome: string = 'has not joined',
): CommandError {
  const [, user] = /login as the user "([\w.-]+)"/i.exec(stdout + stderr) ?? [];
  const needsRoot = 'It needs a login as root, or sudo without a password.';
  if (user !== undefined)
    return new CommandError(
      `${destination} allows no such login. Use --ssh ${destination.replace(/^(ssh:\/\/)?(?:.*@)?/, `$1${user}@`)}`,
    );
  if (status === exitCodes.sshFailed)
    return new CommandError(`ssh to ${destination} failed, for the reason above. Try "ssh ${destination}" first.`);
  if (status === exitCodes.noSudo) return new CommandError(`${destination} has no sudo. ${needsRoot}`);
  if (status === exitCodes.notFound)
    return new CommandError(
      `${destination} lacks starling, or the Node.js that runs it. Install the package there first.`,
    );
  if (/^sudo: (?!unable to resolve)|is not in the sudoers|is not allowed to/m.test(stderr))
    return new CommandError(`${destination} ${outcome}, because sudo failed there. ${needsRoot}`);
  const reason = (stdout + stderr).trim() === '' ? `and gave no reason (exit code ${status})` : 'for the reason above';
  return new CommandError(`${destination} ${outcome}, ${reason}.`);
}

function printableLines(text: string): string {
  return text
    .split(/\r?\n/)
    .map((line) => printable(line))
    .join('\n');
}

function isLeafKey(key: Buffer): boolean {
  try {
    return leafKeyType(createPublicKey({ key, type: 'spki', format: 'der' })) === 'p256';
  } catch {
    return false;
  }
}
