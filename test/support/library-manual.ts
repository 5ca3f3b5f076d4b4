/** The examples and the commands of the library's manual, so that tests run them as they are printed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const readPage = (name: string): string =>
  readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'network', name), 'utf8');
const firstProgramOf = (page: string): string => /^```js\n([^]+?)^```/m.exec(page)?.[1] ?? '';

const mainPage = readPage('README.md');
const testPage = readPage('test.md');
const bundlePage = readPage('bundle.md');

export const example = firstProgramOf(mainPage);
export const podExample = firstProgramOf(readPage('kubernetes.md'));
export const unitTest = firstProgramOf(testPage);

/** Returns the commands that begin with these words. The two ports of the page are replaced by free ports. */
export function commandsOf(start: string, [seedPort, otherPort]: readonly number[]): string[] {
  const commands = (mainPage.replace(example, '') + bundlePage).match(/(?<=^ {4})\S.*/gm) ?? [];
  return commands
    .filter((command) => command.startsWith(start))
    .map((command) => command.replace(':9740', `:${seedPort}`).replace(':9750', `:${otherPort}`));
}
