/** The examples and the commands of the library's guide, so that tests run them as they are printed. */
import { sectionOf } from './manual-sections.ts';

const guide = 'library/guide.md';

function firstProgramOf(heading: string): string {
  const program = /^```js\n([^]+?)^```/m.exec(sectionOf(guide, heading))?.[1];
  if (program === undefined) throw new Error(`The section "${heading}" of ${guide} has no program.`);
  return program;
}

export const example = firstProgramOf('Start two members');
export const podExample = firstProgramOf('Join the network from a pod');
export const unitTest = firstProgramOf('Test your program');

/**
 * Returns the commands of the first example and of the bundle that begin with these words. The two ports of the guide are
 * replaced by free ports.
 */
export function commandsOf(start: string, [seedPort, otherPort]: readonly number[]): string[] {
  const text = sectionOf(guide, 'Start two members').replace(example, '') + sectionOf(guide, 'Bundle your program');
  const commands = text.match(/(?<=^ {4})\S.*/gm) ?? [];
  return commands
    .filter((command) => command.startsWith(start))
    .map((command) => command.replace(':9740', `:${seedPort}`).replace(':9750', `:${otherPort}`));
}
