import { writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { CommandError } from './usage.ts';

/** Asks whether to go on if standard input is a terminal. A script without a terminal is not asked. @throws CommandError */
export async function confirm(question: string): Promise<void> {
  if (!process.stdin.isTTY) return;
  writeToTerminal(`${question} [y/N] `);
  const lines = createInterface({ input: process.stdin });
  const answer = await new Promise<string>((resolve) => lines.once('line', resolve).once('close', () => resolve('')));
  lines.close();
  if (!/^y(?:es)?$/i.test(answer.trim())) throw new CommandError('Nothing was changed.');
}

/** Both outputs of the command may lead to a file or a pipe, where nobody would see the text. */
function writeToTerminal(text: string): void {
  try {
    writeFileSync('/dev/tty', text, { flag: 'r+' });
  } catch {
    // A process in a session of its own, as under `su -c`, cannot open /dev/tty.
    process.stderr.write(text);
  }
}
