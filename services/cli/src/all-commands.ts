import type { Command } from './command.ts';
import * as ownCommands from './commands/index.ts';
import { plugIns } from './plug-ins.ts';

/** Returns every command of `starling`. The command of a plug-in replaces the command of the same name. */
export async function loadAllCommands(): Promise<Command[]> {
  const added = await Promise.all(plugIns.map((plugIn) => plugIn.loadCommands()));
  const byName = new Map([...Object.values(ownCommands), ...added.flat()].map((command) => [command.name, command]));
  return byName.values().toArray();
}
