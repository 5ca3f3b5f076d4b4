/** Entry point of `starling`: runs one command and returns its exit code. */
import { requireOpenFiles } from '@starling/runtime/open-files';
import type { Command } from './command.ts';
import { completeWords } from './completion.ts';
import { isFileError } from './files.ts';
import { looksLikeInvitation } from './hosts/invitation.ts';
import { commandName } from './installation.ts';
import { runCommandLine } from './parser.ts';
import { plugIns } from './plug-ins.ts';
import { withoutLogins } from './proxy-login.ts';
import { CommandError, commandExitCodes, UsageError } from './usage.ts';

export async function main(args: readonly string[]): Promise<number> {
  const wrapper = plugIns.map(({ wrappers }) => wrappers.get(args[0] ?? '')).find((found) => found !== undefined);
  if (wrapper === undefined) requireOpenFiles(256, 1);
  // The servers handle errors of their log themselves.
  if (args[0] !== 'node' && args[0] !== 'gateway') ignoreClosedPipes();
  const exitCode = (await wrapper?.(args.slice(1))) ?? null;
  if (exitCode !== null) return exitCode;
  const all = await loadCommands(args[0]);
  if (args[0] === 'completion' && args[2] === '--') {
    process.stdout.write(
      completeWords(all, args.slice(3))
        .map((candidate) => `${candidate}\n`)
        .join(''),
    );
    return commandExitCodes.done;
  }
  try {
    // Any other error would repeat the argument.
    if (args.some(looksLikeInvitation))
      throw new UsageError(
        'An invitation is a secret, and other users can see arguments. Name its file, or "-" for standard input.',
      );
    return await runCommandLine(all, args);
  } catch (error) {
    if (error instanceof UsageError) {
      const topic = all.some(({ name }) => name === args[0]) ? ` ${args[0] ?? ''}` : '';
      process.stderr.write(`${withoutLogins(error.message)}\nSee "${commandName()} help${topic}".\n`);
      return commandExitCodes.usage;
    }
    if (error instanceof CommandError || isFileError(error)) {
      process.stderr.write(`${withoutLogins(error.message)}\n`);
      return commandExitCodes.error;
    }
    throw error;
  }
}

/** A reader such as `head` may close the pipe early. The command still finishes its work, and keeps its exit code. */
function ignoreClosedPipes(): void {
  for (const stream of [process.stdout, process.stderr])
    if (!stream.listeners('error').includes(handleOutputError)) stream.on('error', handleOutputError);
}

function handleOutputError(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE' || error.code === 'ERR_STREAM_DESTROYED') return;
  process.stderr.write(`The output cannot be written: ${error.message}\n`);
  process.exit(commandExitCodes.error);
}

/** A server keeps in memory whatever was loaded before it, so it loads no other command. */
async function loadCommands(name: string | undefined): Promise<Command[]> {
  if (name === 'node') return [(await import('./commands/node.ts')).nodeCommand];
  if (name === 'gateway') return [(await import('./commands/gateway.ts')).gateway];
  return (await import('./all-commands.ts')).loadAllCommands();
}
