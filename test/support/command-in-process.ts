/** Runs a command of `starling` inside the test process, which saves the start of Node.js and of the command line. */
import { vi } from 'vitest';
import { main } from '../../services/cli/src/main.ts';

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Only one command may run at a time, because the output of the whole process is captured. `node` and `gateway` need a process. */
export async function runInProcess(args: readonly string[], run: typeof main = main): Promise<CommandResult> {
  const output = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((text) => {
      output[name] += String(text);
      return true;
    }),
  );
  try {
    const code = await run(args);
    return { code, ...output };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
