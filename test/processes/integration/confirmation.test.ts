/** A command that cannot be undone, at a real pseudo-terminal that `script` of util-linux provides. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '../../support/command-in-process.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
const replaceRoot = `'${process.execPath}' '${program}' replace-root --dir operator --ssh-user root`;
const question = 'This cannot be undone. [y/N] ';

/** Runs the shell command at a terminal, and types the answer once the terminal shows the question. */
async function runAtTerminal(command: string, answer: string): Promise<{ isAsked: boolean; isReplaced: boolean }> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-terminal-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await runInProcess(['init', '--seeds', '127.0.0.1', '--dir', join(folder, 'operator')]);
  const readRoot = (): string => readFileSync(join(folder, 'operator', 'ca.crt'), 'utf8');
  const oldRoot = readRoot();
  const env = { PATH: process.env['PATH'] ?? '', STARLING_TEST_FOLDER: folder };
  const terminal = spawn('script', ['--quiet', '--command', command, '/dev/null'], { cwd: folder, env });
  onTestFinished(() => void terminal.kill());
  let screen = '';
  terminal.stdout.setEncoding('utf8').on('data', (text: string) => {
    const wasAsked = screen.includes(question);
    screen += text;
    if (!wasAsked && screen.includes(question)) terminal.stdin.write(answer);
  });
  await new Promise((resolve, reject) => terminal.once('close', resolve).once('error', reject));
  return { isAsked: screen.includes(question), isReplaced: readRoot() !== oldRoot };
}

describe.runIf(process.platform === 'linux')('replace-root', () => {
  it.each([
    [`${replaceRoot} 2>&1 | tee log`, 'no\n', false],
    [`${replaceRoot} 2>&1 | tee log`, 'Y\n', true],
    [`${replaceRoot} >log 2>&1`, '\n', false],
    [replaceRoot, '\u0004', false],
    [`setsid --wait ${replaceRoot}`, 'yes\n', true],
  ])('asks at the terminal of its input, and follows the answer (%#)', async (command, answer, isReplaced) => {
    expect(await runAtTerminal(command, answer)).toEqual({ isAsked: true, isReplaced });
  });

  it('does not ask a script whose input is no terminal', async () => {
    expect(await runAtTerminal(`${replaceRoot} </dev/null`, 'no\n')).toEqual({ isAsked: false, isReplaced: true });
  });
});
