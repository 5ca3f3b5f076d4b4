/** The user, folders and units of a host that runs Starling under systemd. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readOptionalTextFile } from '@starling/runtime';
import { makeFolder, writeFileAtomically } from '../files.ts';
import { packageRoot } from '../installation.ts';
import { CommandError } from '../usage.ts';
import { type HostProgram, systemMetricsFolder } from './host-folder.ts';

/** Where the Debian package installs the program. It brings the units too. */
const debianRoot = '/usr/lib/starling';
const cliFolder = join(packageRoot, 'services', 'cli');
const script = join(cliFolder, 'bin', 'starling.mjs');
const sliceFile = '/etc/systemd/system/system.slice.d/00-starling.conf';
const logsFile = '/etc/systemd/system/starling-node.service.d/00-logs.conf';
/** These groups may read the journal, and on Debian and Ubuntu the files below /var/log. */
const logGroups = ['systemd-journal', 'adm'];
const writtenMark = '# Written by "starling join". Change it with "systemctl edit".\n';

/** @throws CommandError */
export function requireSystemd(command: string): void {
  const advice = `or name a folder with "${command} --dir"`;
  if (!existsSync('/run/systemd/system'))
    throw new CommandError(`This machine does not run systemd: use another one, ${advice}.`);
  if (process.getuid?.() !== 0) throw new CommandError(`Only root can change the system: use sudo, ${advice}.`);
}

/** Creates the user, and the folder for metrics of other programs. Returns the id of the user's group. */
export function prepareSystem(): number {
  run('systemd-sysusers', '--inline', 'u starling - Starling', 'g starling-metrics -');
  if (!existsSync(systemMetricsFolder))
    run('install', '-d', '-m', '2775', '-g', 'starling-metrics', systemMetricsFolder);
  return Number(run('id', '-g', 'starling'));
}

/** Checks that the user of the units can run this installation, which fails for Node.js from nvm in /root. @throws CommandError */
export function requireRunnableProgram(): void {
  if (packageRoot === debianRoot) return;
  const advice =
    'Install the Debian package or the archive, which bring their own Node.js, or install Node.js and Starling for all users';
  const hidden = [process.execPath, script].find((path) => /^\/(?:var\/)?tmp\//.test(path));
  if (hidden !== undefined)
    throw new CommandError(`The service has its own /tmp, so it cannot run ${hidden}. ${advice}.`);
  const user = { uid: Number(run('id', '-u', 'starling')), gid: Number(run('id', '-g', 'starling')) };
  const { status, error } = spawnSync(process.execPath, [script, '--version'], { ...user, cwd: '/', env: {} });
  if (status === 0) return;
  const closed = firstClosedPath(process.execPath) ?? firstClosedPath(script);
  const reason =
    closed === null
      ? `it cannot run ${script} (${error?.message ?? `exit code ${status}`})`
      : `it may not open ${closed}`;
  throw new CommandError(`The service runs as the user starling, but ${reason}. ${advice}.`);
}

/** Returns the outermost part of a path that other users may not enter or read, or null. */
function firstClosedPath(path: string): string | null {
  if (path === '/') return null;
  const status = statSync(path);
  return firstClosedPath(dirname(path)) ?? ((status.mode & (status.isDirectory() ? 0o001 : 0o004)) === 0 ? path : null);
}

/** Gives the node's unit the groups that may read logs, or takes them away. Returns whether that has changed anything. */
export function allowLogs(isAllowed: boolean): boolean {
  if (!isAllowed) {
    const hadGroups = existsSync(logsFile);
    rmSync(logsFile, { force: true });
    return hadGroups;
  }
  // A unit with an unknown group does not start.
  const groups = logGroups.filter((group) => spawnSync('getent', ['group', group]).status === 0);
  makeFolder(dirname(logsFile), 0o755);
  return writeFileAtomically(logsFile, `${writtenMark}[Service]\nSupplementaryGroups=${groups.join(' ')}\n`, 0o644);
}

/** Enables the unit and starts it. It is restarted only if it or its settings have changed. */
export function startUnit(program: HostProgram, hasChanged: boolean): void {
  // A unit that was written for another installation would override the unit of the Debian package.
  const isNew =
    packageRoot === debianRoot
      ? removeWrittenUnit(program)
      : writeFileAtomically(unitFile(program), unitText(program), 0o644);
  if (program === 'node' && packageRoot !== debianRoot) {
    makeFolder(dirname(sliceFile), 0o755);
    writeFileAtomically(sliceFile, readFileSync(join(cliFolder, 'packaging', 'system-slice.conf'), 'utf8'), 0o644);
  }
  run('systemctl', 'daemon-reload');
  run('systemctl', isNew && packageRoot === debianRoot ? 'reenable' : 'enable', unitOf(program));
  // A unit that waits for its next attempt counts as started.
  const isKept = !hasChanged && !isNew && stateOf(program) === 'running';
  if (!isKept) run('systemctl', 'restart', unitOf(program));
}

/** @throws CommandError with the end of the log if the program has ended */
export function checkUnit(program: HostProgram): void {
  if (['start-pre', 'start', 'running'].includes(stateOf(program))) return;
  const log = run('journalctl', '--no-pager', '--output=cat', '--lines=12', `--unit=${unitOf(program)}`);
  const lines = log.split('\n').filter((line) => !line.startsWith('{'));
  throw new CommandError(`${unitOf(program)} does not start. The end of its log:\n${lines.join('\n')}`);
}

/** Stops and disables the unit, and removes it if `join` wrote it. */
export function removeUnit(program: HostProgram): void {
  if (run('systemctl', 'show', '--value', '--property=LoadState', unitOf(program)) === 'not-found') return;
  run('systemctl', 'disable', '--now', unitOf(program));
  removeWrittenUnit(program);
  if (program === 'node') allowLogs(false);
  run('systemctl', 'daemon-reload');
}

/** Returns whether there was a unit that `join` has written. */
function removeWrittenUnit(program: HostProgram): boolean {
  const isWritten = readOptionalTextFile(unitFile(program)).startsWith(writtenMark);
  if (isWritten) rmSync(unitFile(program));
  if (isWritten && program === 'node') rmSync(sliceFile, { force: true });
  return isWritten;
}

function unitOf(program: HostProgram): string {
  return `starling-${program}.service`;
}

function unitFile(program: HostProgram): string {
  return join('/etc/systemd/system', unitOf(program));
}

function stateOf(program: HostProgram): string {
  return run('systemctl', 'show', '--value', '--property=SubState', unitOf(program));
}

/** The unit of the Debian package, with the paths of this installation. */
function unitText(program: HostProgram): string {
  const quote = (path: string): string => JSON.stringify(path).replaceAll('%', '%%');
  const command = `${quote(process.execPath)} --max-semi-space-size=4 ${quote(script)}`;
  const unit = readFileSync(join(cliFolder, 'packaging', unitOf(program)), 'utf8');
  return writtenMark + unit.replace('=/usr/bin/starling', () => `=${command}`);
}

function run(command: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(command, args, { encoding: 'utf8' });
  if (status !== 0) throw new CommandError(`${command} ${args.join(' ')} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.trim();
}
