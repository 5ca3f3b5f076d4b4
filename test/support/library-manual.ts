/** The example and the commands of docs/network/README.md, so that tests run them as they are printed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const page = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'network', 'README.md'), 'utf8');

export const example = /^```js\n([^]+?)^```/m.exec(page)?.[1] ?? '';

/** Returns the commands that begin with these words. The two ports of the page are replaced by free ports. */
export function commandsOf(start: string, [seedPort, otherPort]: readonly number[]): string[] {
  const commands = page.replace(example, '').match(/(?<=^ {4})\S.*/gm) ?? [];
  return commands
    .filter((command) => command.startsWith(start))
    .map((command) => command.replace(':9740', `:${seedPort}`).replace(':9750', `:${otherPort}`));
}
