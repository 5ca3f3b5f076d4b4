/**
 * What a plug-in adds to `starling`. plug-ins.ts lists the plug-ins, and no other file names one.
 *
 * A plug-in brings commands. To extend a command of the telemetry network, the plug-in declares a command of the same
 * name, and builds it from what the file of that command exports:
 *
 * - `demo`: the plug-in passes a `Scenario` (cluster/local-cluster.ts) to `runDemo`.
 * - `init`, `invite` and `status`: the plug-in adds flags, and runs its own steps between the exported steps.
 * - `join`, `leave`, `replace-root`, `revoke`, `invitations` and `verify`: the plug-in passes its hooks to a function
 *   such as `leaveCommand`, which returns the command.
 */
import type { Command } from './command.ts';

/** Every start of `starling` loads this object, even for a server, so the object imports its code on demand. */
export interface PlugIn {
  /** Each command is added, or replaces the command of the same name. */
  loadCommands(): Promise<readonly Command[]>;
  /**
   * Commands that wrap another program, by name. A wrapper gets the words after its name before any command is loaded,
   * and runs even if the limit of open files is too low for other commands. A wrapper returns the exit code, or null to
   * leave the words to the parser.
   */
  readonly wrappers: ReadonlyMap<string, (args: readonly string[]) => Promise<number | null>>;
}
