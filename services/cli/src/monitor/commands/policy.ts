/** `starling policy`: prints the policy in force. */
import { printable, printableJson } from '@starling/contract';
import type { PolicyResponse } from '@starling/monitor/api';
import { policySchema } from '@starling/monitor/policy';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { commandName } from '../../installation.ts';
import { formatPolicyProgress } from '../policy/progress.ts';
import { jsonFlag } from '../../terminal.ts';
import { CommandError, commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const policy = defineCommand({
  name: 'policy',
  group: 'Configuration',
  rank: 2,
  summary: 'print the policy in force, with its comments',
  details: 'The text goes to standard output, so it can be saved and edited. Its version goes to standard error.',
  examples: ['policy', 'policy --schema'],
  flags: {
    ...queryFlags,
    schema: { help: 'print the JSON Schema of a policy, for editors' },
    lost: { help: 'print the last policy that a simultaneous edit has replaced on the answering node' },
    ...jsonFlag,
  },
  async run({ schema, lost, json, ...target }): Promise<number> {
    if (schema) {
      process.stdout.write(`${JSON.stringify(policySchema(), null, 2)}\n`);
      return commandExitCodes.done;
    }
    const api = await MonitorClient.open(target);
    const answer = await api.ask('getPolicy');
    if (json) {
      process.stdout.write(`${printableJson(answer)}\n`);
      return commandExitCodes.done;
    }
    if (lost) return printLost(answer);
    printText(answer.text);
    const signer =
      answer.lapsedSince === undefined
        ? 'an operator'
        : `a removed operator key. Read the text, and sign it with "${commandName()} apply <file>"`;
    const origin = answer.source === 'file' ? 'from STARLING_POLICY' : `signed by ${signer}`;
    process.stderr.write(
      answer.received === null && answer.error === null
        ? `There is no policy. "${commandName()} apply <file>" sets one.\n`
        : `Version ${/^\w+$/.exec(answer.version ?? '')?.[0] ?? 'none'}, ${origin}\n${formatPolicyProgress(answer)}`,
    );
    return commandExitCodes.done;
  },
});

/** @throws CommandError */
function printLost({ asOf, lost: [newest] = [] }: PolicyResponse): number {
  if (newest === undefined)
    throw new CommandError(
      `${printable(asOf.name)} has no lost policy. Use --from with a machine that the finding policy-edit-lost names.`,
    );
  printText(newest.text);
  process.stderr.write(`${printable(`Version ${newest.version}, replaced at ${newest.since}`)}\n`);
  return commandExitCodes.done;
}

/** The text stays as it was written, except for the control characters that could command a terminal. */
function printText(text: string | null): void {
  process.stdout.write(text?.replaceAll(/[^\P{Cc}\n\t]/gu, '\ufffd') ?? '');
  if (text?.endsWith('\n') === false) process.stderr.write('\n');
}
