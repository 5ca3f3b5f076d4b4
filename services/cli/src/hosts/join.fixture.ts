/** An operator's folder and the folder of one host, for the tests of `init`, `invite` and `join`. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { main } from '../main.ts';
import { HostFolder } from './host-folder.ts';

export async function run(...args: string[]): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const output = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((text) => Boolean((output[name] += String(text)))),
  );
  try {
    await main(args);
    return output;
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

export async function setUp() {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-join-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  const operator = (...args: string[]) => run(...args, '--dir', join(scratch, 'operator'));
  await operator('init', '--seeds', 'web-1', '--seeds', 'web-2.example.org');
  const host = new HostFolder(join(scratch, 'host'));
  const admit = async (...flags: string[]): Promise<string> => {
    writeFileSync(join(scratch, 'invitation'), (await operator('invite', 'web-1', ...flags)).stdout);
    return (await run('join', join(scratch, 'invitation'), '--dir', host.path)).stdout;
  };
  return { scratch, operator, host, admit };
}

/** Runs the command with these shell scripts in place of the programs of both machines. */
export async function inviteWith(
  scripts: Readonly<Record<string, string>>,
  prepared?: Awaited<ReturnType<typeof setUp>>,
): Promise<string> {
  const { scratch, operator } = prepared ?? (await setUp());
  for (const [path, script] of Object.entries({ 'bin/ssh': 'exec sh -c "$4"', 'bin/id': 'echo 1000', ...scripts })) {
    mkdirSync(join(scratch, path, '..'), { recursive: true });
    writeFileSync(join(scratch, path), `#!/bin/sh\n${script}\n`);
    chmodSync(join(scratch, path), 0o755);
  }
  vi.stubEnv('PATH', `${join(scratch, 'bin')}:/usr/bin:/bin`).stubEnv('HOME', scratch);
  onTestFinished(() => void vi.unstubAllEnvs());
  return (await operator('invite', 'web-1', '--ssh', 'root@web-1')).stderr;
}
