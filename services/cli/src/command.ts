/**
 * What a command of `starling` declares. Parser, help and docs/reference/cli.md are derived from it.
 *
 *     export const greet = defineCommand({
 *       name: 'greet',
 *       group: 'Every day',
 *       summary: 'greet a node',
 *       arguments: { node: { help: 'the name of one node', required: true } },
 *       flags: { ...gatewayFlags, loud: { help: 'use capital letters' } },
 *       async run({ node, url, loud }): Promise<number> { ... },
 *     });
 */

/** The headings of the help, in order. */
export const commandGroups = ['Every day', 'Configuration', 'Messages', 'Machines', 'Programs'] as const;

export interface Argument {
  /** A noun phrase. It also completes the error "kill needs ...". */
  readonly help: string;
  readonly required?: true;
  readonly choices?: readonly string[];
  /** The argument is free text, in which quotes and line breaks are no mistake. */
  readonly isText?: true;
}

export interface Flag {
  readonly help: string;
  /** What the help calls the value, such as `file`. A flag without it is a switch. A `text` may contain quotes. */
  readonly value?: string;
  /** The flag may be repeated, and its values are joined with commas. Any other flag takes only one value. */
  readonly list?: true;
  readonly default?: string;
}

type Arguments = Readonly<Record<string, Argument>>;
/** The keys are the flags without their dashes, such as `sample-interval`. */
type Flags = Readonly<Record<string, Flag>>;

/** The arguments and flags of one call, by name. */
export type Values<A extends Arguments, F extends Flags> = {
  readonly [Name in keyof A]: A[Name] extends { required: true } ? string : string | undefined;
} & {
  readonly [Name in keyof F]: F[Name] extends { default: string }
    ? string
    : F[Name] extends { value: string }
      ? string | undefined
      : boolean;
};

export interface Command<A extends Arguments = Arguments, F extends Flags = Flags> {
  readonly name: string;
  /** An `Unlisted` command is a subcommand, or a step of compose.yaml. The overview of the help omits it. */
  readonly group: (typeof commandGroups)[number] | 'Unlisted';
  /** The place in its group, by how often people need the command. Commands without a rank follow, by name. */
  readonly rank?: number;
  /** One line for the list of commands, in lower case and without a full stop. */
  readonly summary: string;
  /** Sentences that follow the summary in the help of this command. */
  readonly details?: string;
  /** Command lines, without the leading `starling`. */
  readonly examples?: readonly string[];
  readonly arguments?: A;
  /** The help for the words after `--`, if the command takes such words. `run` receives them unchanged. */
  readonly rest?: string;
  readonly flags?: F;
  /** Commands below this command: `list` in `starling silence list`. */
  readonly subcommands?: readonly Command[];
  /** Returns the exit code. @throws UsageError, CommandError */
  run?(values: Values<A, F>, rest: readonly string[]): Promise<number>;
  /** Replaces `run` for a program that reads its own flags, including `--help`. */
  forward?(args: readonly string[]): Promise<number>;
}

/** Infers the types of the values that `run` receives. */
export function defineCommand<
  const A extends Arguments = Record<never, never>,
  const F extends Flags = Record<never, never>,
>(command: Command<A, F>): Command {
  return command as Command;
}
