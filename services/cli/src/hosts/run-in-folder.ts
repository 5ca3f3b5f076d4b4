/** `--dir` of `starling node` and `starling gateway`: takes the settings from the folder of a joined host. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { flagOf, variableOf } from '@starling/runtime';
import { stopWhenPortsOpen } from '../compose/closed-ports.ts';
import { runServer } from '../run-server.ts';
import { CommandError, UsageError } from '../usage.ts';
import { HostFolder, type HostProgram } from './host-folder.ts';
import { describeDoubtfulLines, readSettingsIfPresent, withoutFileComments } from './settings-file.ts';

/** The exit codes of a node that did not start: a resource in use, no permission, invalid settings. */
const startFailureCodes: ReadonlySet<number> = new Set([69, 77, 78]);

/** Flags take precedence over variables, and these over the folder. */
export async function runInFolder(program: HostProgram, script: string, args: readonly string[]): Promise<number> {
  // The command of the images sets this variable, and the programs reject what is no setting.
  const isInImage = process.env['STARLING_IMAGE'] !== undefined;
  delete process.env['STARLING_IMAGE'];
  const at = args.findIndex((arg) => /^--dir(?:=|$)/.test(arg));
  if (args.includes('--help'))
    process.stdout.write(`--dir <folder> takes the settings from ${program}.env in a folder that "join" wrote.\n\n`);
  if (at === -1 || args.includes('--help')) return runServer(script, args);
  const others = [...args];
  const given = others.splice(at, args[at] === '--dir' ? 2 : 1);
  const folder = given[1] ?? given[0]?.slice('--dir='.length) ?? '';
  if (folder === '' || folder.startsWith('--')) throw new UsageError('--dir needs a value.');
  const host = new HostFolder(folder);
  if (!host.has(program)) {
    const hint = program === 'node' ? '"join --dir" writes it' : '"join" writes it for an invitation with --page';
    throw new CommandError(`${host.settingsFile(program)} does not exist: ${hint}.`);
  }
  const file = host.settingsFile(program);
  const text = readSettingsIfPresent(file);
  for (const warning of describeDoubtfulLines(text, file)) process.stderr.write(`${warning}\n`);
  Object.assign(process.env, withoutFileComments(text, process.env));
  for (const [name, value] of Object.entries(host.settings(program))) process.env[name] ||= value;
  if (program === 'node') {
    if (isInImage) stopWhenPortsOpen(host);
    recordOverrides(host, others);
    advertiseOwnAddress(others);
  }
  return runServer(script, others);
}

/** The value that the node will use; empty for its default. `name` lacks the prefix `STARLING_`. */
function settingOf(name: string, args: readonly string[]): string {
  const flag = flagOf(name).slice('--'.length);
  const { values } = parseArgs({ args: [...args], options: { [flag]: { type: 'string' } }, strict: false });
  return String(values[flag] ?? process.env[variableOf(name)] ?? '');
}

/** Lets `status`, `gateway` and `leave` find a node whose API or data is not where its folder says. */
function recordOverrides(host: HostFolder, args: readonly string[]): void {
  const settings = host.settings('node');
  const lines = ['API_LISTEN', 'API_PLAINTEXT', 'DATA_DIR'].flatMap((name) => {
    const value = settingOf(name, args);
    if (value === (settings[variableOf(name)] ?? '')) return [];
    return `${variableOf(name)}="${name === 'DATA_DIR' ? resolve(value) : value}"\n`;
  });
  const before = existsSync(host.overridesFile) ? readFileSync(host.overridesFile, 'utf8') : '';
  writeOverrides(host, lines.join(''));
  // A start can fail because a node already runs in this folder, and the file must keep leading to that one.
  process.once('exit', (code) => {
    if (startFailureCodes.has(code)) writeOverrides(host, before);
  });
}

function writeOverrides({ overridesFile }: HostFolder, text: string): void {
  try {
    if (text === '') rmSync(overridesFile, { force: true });
    else writeFileSync(overridesFile, text);
  } catch {
    // A read-only folder must not stop the node.
  }
}

/** A node that listens on all addresses must find its own address, or else only the seeds would be dialled. */
function advertiseOwnAddress(args: readonly string[]): void {
  if (settingOf('ADVERTISE', args) + settingOf('ADVERTISE_IPS', args) === '')
    process.env['STARLING_ADVERTISE_IPS'] = 'auto';
}
