/** Parses a command line with commander, according to the definitions of the commands. */
import { strayCharacterError } from '@starling/runtime';
import { Argument, CommanderError, type CommandOptions, Option, Command as Parser } from 'commander';
import type { Command, Flag } from './command.ts';
import { formatOverview, inHelpOrder } from './help.ts';
import { commandName, version } from './installation.ts';
import { commandExitCodes, exitCodeMeanings, UsageError } from './usage.ts';

/** The state of one command line. */
interface Call {
  readonly args: readonly string[];
  exitCode: number;
}

/** Runs the command that `args` name, and returns its exit code. @throws UsageError, CommandError */
export async function runCommandLine(commands: readonly Command[], args: readonly string[]): Promise<number> {
  const [first = 'help', ...rest] = args;
  if (['help', '--help', '-h'].includes(first) && rest.length === 0) {
    process.stdout.write(formatOverview(commands));
    return commandExitCodes.done;
  }
  const topic = rest[0] === 'all' ? [] : rest;
  const call: Call = { args: first === 'help' ? [...topic, '--help'] : args, exitCode: commandExitCodes.done };
  try {
    await createProgram(commands, call).parseAsync(call.args, { from: 'user' });
    return call.exitCode;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    // Commander has printed the help or the version.
    return error.exitCode === 0 ? commandExitCodes.done : commandExitCodes.usage;
  }
}

/** Such as `--from <node>`. */
export function flagSyntax(name: string, { value }: Flag): string {
  return value === undefined ? `--${name}` : `--${name} <${value}>`;
}

/** Such as `<node>`, or `[node]` if it is optional. */
export function argumentSyntax(name: string, { required }: { readonly required?: true }): string {
  return required ? `<${name}>` : `[${name}]`;
}

export function descriptionOf({ summary, details }: Command): string {
  const sentence = `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;
  return details === undefined ? sentence : `${sentence} ${details}`;
}

function createProgram(commands: readonly Command[], call: Call): Parser {
  const exitCodes = Object.entries(exitCodeMeanings).map(([code, meaning]) => `  ${code}  ${meaning}`);
  const program = new Parser('starling')
    .description('Starling: inspect a network, run its servers, or try a demo on this machine.')
    .version(version, '-V, --version', 'show the version')
    .helpOption('-h, --help', 'show this help')
    .helpCommand(false)
    .enablePositionalOptions()
    .exitOverride()
    .configureOutput({ outputError: (text) => rejectUsage(text) })
    .addHelpText('after', `\nHelp for one command: ${commandName()} help <command>`)
    .addHelpText('after', `\nExit codes:\n${exitCodes.join('\n')}`);
  for (const command of inHelpOrder(commands)) addCommand(program, command, call).helpGroup(`${command.group}:`);
  for (const command of commands)
    if (command.group === 'Unlisted') addCommand(program, command, call, { hidden: true });
  return program;
}

function addCommand(parent: Parser, command: Command, call: Call, options: CommandOptions = {}): Parser {
  const parser = parent
    .command(command.name, options)
    .summary(command.summary)
    .description(descriptionOf(command))
    .configureOutput({ outputError: (text) => rejectUsage(text, command) });
  const examples = (command.examples ?? []).map((example) => `  ${commandName()} ${example}`);
  if (examples.length > 0) parser.addHelpText('after', `\nExamples:\n${examples.join('\n')}`);
  for (const subcommand of command.subcommands ?? []) addCommand(parser, subcommand, call);
  if (command.forward !== undefined) forwardArguments(parser, command.forward.bind(command), call);
  if (command.run !== undefined) parseArguments(parser, command, command.run.bind(command), call);
  return parser;
}

function forwardArguments(parser: Parser, forward: NonNullable<Command['forward']>, call: Call): void {
  parser.helpOption(false).allowUnknownOption().allowExcessArguments();
  parser.action(async () => {
    call.exitCode = await forward(parser.args.map((arg) => (arg === '-h' ? '--help' : arg)));
  });
}

function parseArguments(parser: Parser, command: Command, run: NonNullable<Command['run']>, call: Call): void {
  const positionals = Object.entries(command.arguments ?? {});
  for (const [name, definition] of positionals) {
    const argument = new Argument(argumentSyntax(name, definition), definition.help);
    parser.addArgument(definition.choices === undefined ? argument : argument.choices(definition.choices));
  }
  if (command.rest !== undefined) parser.argument('[command...]', `after --: ${command.rest}`);
  const options = Object.entries(command.flags ?? {}).map(([name, flag]) => {
    const option = new Option(flagSyntax(name, flag), flag.help).default(flag.default, flag.default);
    const given: string[] = [];
    parser.addOption(option).on(`option:${option.name()}`, (value: string) => given.push(value));
    return { name, flag, option, given };
  });
  parser.action(async () => {
    const values: Record<string, unknown> = {};
    for (const [index, [name, { required, help, isText }]] of positionals.entries()) {
      const value = parser.args[index];
      if (required && value === '') throw new UsageError(`${command.name} needs ${help}.`);
      values[name] = isText ? value : checked(command.name, value);
    }
    for (const { name, flag, option, given } of options)
      values[name] = option.required ? flagValue(name, flag, given, call) : given.length > 0;
    const rest = parser.args.slice(positionals.length);
    // Without the dashes, the flags of the other program could be taken for flags of this command.
    if (rest.length > 0 && call.args.at(-rest.length - 1) !== '--')
      throw new UsageError(`${command.name} needs -- before ${command.rest}.`);
    call.exitCode = await run(values as Parameters<typeof run>[0], rest);
  });
}

/** Returns the value of a flag that was given any number of times. @throws UsageError */
function flagValue(name: string, flag: Flag, given: readonly string[], { args }: Call): string | undefined {
  // Commander takes the next word as the value, even if it is a flag.
  if (given.some((value) => value.startsWith('--') && !args.includes(`--${name}=${value}`)))
    throw new UsageError(`--${name} needs a value.`);
  // The last value counts, because scripts override a default by appending the flag again.
  const values = flag.list === true ? [...new Set(given)] : given.slice(-1);
  if (given.some((value) => !values.includes(value)))
    process.stderr.write(`Warning: --${name} takes only one value, so all values but the last are ignored.\n`);
  if (values.length === 0) return flag.default;
  if (flag.value !== 'text') return checked(`--${name}`, values.join(','));
  const text = values.join(',').trim();
  // In free text, only invisible characters are a mistake. Other stray characters, such as quotes, are allowed.
  if (/\p{Cc}/u.test(text)) checked(`--${name}`, text);
  return text;
}

function checked(subject: string, value: string | undefined): string | undefined {
  const error = strayCharacterError(value ?? '');
  if (error !== null) throw new UsageError(`${subject}: ${error}.`);
  return value;
}

/** Rewords an error of commander. The value of an unknown flag is left out, because it may be a secret. */
function rejectUsage(text: string, command?: Command): never {
  const [, missing = ''] = /missing required argument '(.*)'/.exec(text) ?? [];
  const argument = command?.arguments?.[missing];
  if (argument !== undefined) throw new UsageError(`${command?.name ?? ''} needs ${argument.help}.`);
  const message = text
    .trim()
    .replace(/^error: unknown command '(.*)'/, 'Unknown command: $1')
    .replace(/^(error: unknown option '[^=']*)=.*'/, "$1'")
    .replace(/^error: (?:command-argument )?(.)/, (_, initial: string) => initial.toUpperCase());
  throw new UsageError(message);
}
