/**
 * Runs several contenders at the same time, each under a process of its own in a network namespace. Their rounds begin
 * together, so all contenders share the changes in the machine's speed. This suits contenders that leave the CPUs room.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { medianValues, type Values } from './comparison.ts';
import { inNamespace } from './idle.mjs';

/** Measures all rounds of a started contender. */
export type Measure = () => Promise<Values[]>;

/**
 * Returns the medians of each contender's rounds.
 * @param script calls `compete`
 */
export async function runSideBySide<Options extends { readonly contender: string }>(
  script: string,
  contenders: readonly Options[],
): Promise<Record<string, Values>> {
  await using stack = new AsyncDisposableStack();
  const [command = '', ...args] = [...inNamespace, process.execPath, script];
  const running = contenders.map((options) => {
    const child = spawn(command, [...args, JSON.stringify(options)], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const exited = once(child, 'exit');
    stack.defer(async () => {
      if (child.connected) child.kill();
      await exited;
    });
    const ended = exited.then(() => Promise.reject(new Error(`the contender ${options.contender} has ended`)));
    const nextMessage = async (): Promise<unknown> => (await Promise.race([once(child, 'message'), ended]))[0];
    return { name: options.contender, child, nextMessage };
  });
  await Promise.all(running.map(({ nextMessage }) => nextMessage()));
  const results = running.map(async ({ name, child, nextMessage }) => {
    child.send('measure');
    return [name, medianValues((await nextMessage()) as Values[])] as const;
  });
  return Object.fromEntries(await Promise.all(results));
}

/**
 * The main function of a contender's process. The contender keeps running after its rounds, until the others are done.
 * @param start resolves when the contender is ready, and puts all that it has started on the stack
 */
export async function compete<Options>(
  start: (options: Options, stack: AsyncDisposableStack) => Promise<Measure>,
): Promise<never> {
  const stack = new AsyncDisposableStack();
  const stopped = Promise.race(['disconnect', 'SIGINT', 'SIGTERM'].map((event) => once(process, event)));
  const run = async (): Promise<void> => {
    const measure = await start(JSON.parse(process.argv[2] ?? '') as Options, stack);
    process.send?.('ready');
    await once(process, 'message');
    process.send?.(await measure());
    await stopped;
  };
  await Promise.race([run(), stopped]).catch((error: unknown) => console.error(error));
  await stack.disposeAsync();
  process.exit();
}

/** Starts a program that ends with the stack. The program gets only the PATH and the given variables. */
export function startProcess(
  stack: AsyncDisposableStack,
  [command = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv = {},
): ChildProcess & { readonly pid: number } {
  if (stack.disposed) throw new Error('the contender is stopping');
  const child = spawn(command, args, {
    env: { PATH: process.env['PATH'], ...env },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (child.pid === undefined) throw new Error(`${command} cannot be started`);
  const exited = once(child, 'exit');
  stack.defer(async () => {
    child.kill();
    await exited;
  });
  return child as ChildProcess & { readonly pid: number };
}
