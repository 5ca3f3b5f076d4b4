/** The texts with which a local cluster guides its user. Each command is whole, and has a line of its own. */
import { commandName } from '../installation.ts';

/** A command that breaks something, without the name of the program. */
export interface SuggestedFault {
  /** Such as `To lose a machine`. */
  readonly purpose: string;
  readonly command: string;
}

/** Returns a sentence and the commands below it. `commands` lack the name of the program. */
export function describeCommands(lead: string, ...commands: readonly string[]): string {
  return `${lead}\n\n${commands.map((command) => `    ${commandName()} ${command}\n`).join('')}`;
}

/** @param remarks what a scenario says before the advice on Ctrl+C */
export function describeWelcome(url: string, remarks: string = ''): string {
  return [
    `\nOpen ${url}`,
    `${remarks}Ctrl+C stops the cluster.`,
    describeCommands('To look around, run these commands in a second terminal:', 'status', 'help'),
  ].join('\n');
}

export function describeInvitation(faults: readonly SuggestedFault[]): string {
  return [
    '\nThe nodes are ready.',
    ...faults.map(({ purpose, command }) => describeCommands(`${purpose}, run this in a second terminal:`, command)),
  ].join('\n');
}
