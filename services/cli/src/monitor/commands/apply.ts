/** `starling apply`: validates a policy, signs it with the operator key, and waits until the nodes confirm it. */
import { defineCommand } from '../../command.ts';
import { isFileError } from '../../files.ts';
import { applyFlags, applyPolicy, reportOffline } from '../policy/applying.ts';
import { readPolicyFile, readPolicyInput } from '../policy/policy-file.ts';
import { planFile } from '../policy/removed-items.ts';
import { CommandError, commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const apply = defineCommand({
  name: 'apply',
  group: 'Configuration',
  rank: 1,
  summary: 'give all nodes the rules and checks of a policy file',
  details:
    'The file replaces the policy, and an error in it changes nothing. What the web UI or a command has added stays, unless you use --force. At a terminal, the command asks before it removes another check or mute. --dry-run needs neither the operator key nor a network. The exit code is 3 if a running node does not apply the policy.',
  examples: ['apply policy.yaml --dry-run', 'apply policy.yaml --url http://127.0.0.1:8080', 'apply - < policy.yaml'],
  arguments: { file: { help: 'a policy in JSON or YAML, or "-" for standard input', required: true } },
  flags: applyFlags,
  async run({ file, ...flags }): Promise<number> {
    const policy = await (file === '-' ? readPolicyInput(process.stdin) : readPolicyFile(file));
    const mayBeOffline = flags['dry-run'] && flags.url === undefined && flags.from === undefined;
    // Only the lack of any network allows a comparison with nothing. A known gateway that does not answer is an error.
    const api = await MonitorClient.openAsOperator(flags).catch((error: unknown) => {
      if (mayBeOffline && (error instanceof CommandError || isFileError(error))) return null;
      throw error;
    });
    if (api === null) {
      await reportOffline(policy, flags.json);
      return commandExitCodes.done;
    }
    const before = await api.ask('getPolicy');
    return applyPolicy(await planFile(policy, before, flags), api, before, flags);
  },
});
