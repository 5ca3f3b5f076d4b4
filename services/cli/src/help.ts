/** The help of `starling` without a command, which fits on one screen of 80 by 24 characters. */
import { type Command, commandGroups } from './command.ts';
import { commandName } from './installation.ts';

/** Returns the commands that the help lists, by group. */
export function inHelpOrder(commands: readonly Command[]): Command[] {
  const rankOf = ({ rank = Number.MAX_SAFE_INTEGER }: Command): number => rank;
  const sorted = [...commands].sort((a, b) => rankOf(a) - rankOf(b) || a.name.localeCompare(b.name));
  return commandGroups.flatMap((group) => sorted.filter((command) => command.group === group));
}

/** Explains each daily command, and names all other commands. */
export function formatOverview(commands: readonly Command[]): string {
  const listed = inHelpOrder(commands);
  const [dailyGroup, ...otherGroups] = commandGroups;
  const daily = listed.filter(({ group }) => group === dailyGroup);
  const namesIn = (heading: string): string =>
    listed.flatMap(({ name, group }) => (group === heading ? name : [])).join(' ');
  const lines = [
    'Usage: starling <command> [options]',
    '',
    `${dailyGroup}:`,
    ...daily.map(({ name, summary }) => `  ${name.padEnd(11)}${summary}`),
    '',
    ...otherGroups.map((group) => `${`${group}:`.padEnd(16)}${namesIn(group)}`),
    '',
    `${commandName()} help <command>   explains one command, or "all" with exit codes`,
    `${commandName()} demo             runs a network to try on this machine`,
    '  -V, --version  show the version',
    '  -h, --help     show this help',
  ];
  return `${lines.join('\n')}\n`;
}
