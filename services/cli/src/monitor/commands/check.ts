/** `starling check add` and `starling check remove`: edit the policy, and apply it. */
import { addCheck, removeCheck } from '@starling/monitor/policy';
import { defineCommand } from '../../command.ts';
import { MonitorClient } from '../monitor-client.ts';
import { editFlags, editPolicy } from '../policy/editing.ts';

const name = { help: 'the name of the check', required: true } as const;

const add = defineCommand({
  name: 'add',
  group: 'Configuration',
  summary: 'add a check to the policy',
  examples: [
    'check add shop https://shop.example --contains Welcome',
    'check add db tcp://db-1:5432 --file policy.yaml',
  ],
  arguments: { name, target: { help: 'the URL to check', required: true } },
  flags: {
    contains: { value: 'text', help: 'a text that the response must contain' },
    every: { value: 'duration', help: 'the interval between probes' },
    machine: { value: 'node', help: 'the machine that serves the target' },
    ...editFlags,
  },
  async run({ name: checkName, target, contains, every, machine, ...flags }): Promise<number> {
    const fields = { url: target, ...(contains && { contains }), ...(every && { every }), ...(machine && { machine }) };
    return editPolicy(
      await MonitorClient.openAsOperator(flags),
      flags,
      (policy) => addCheck(policy, checkName, fields),
      {
        action: 'add-check',
        name: checkName,
        url: target,
        fields,
      },
    );
  },
});

const remove = defineCommand({
  name: 'remove',
  group: 'Configuration',
  summary: 'remove a check from the policy',
  arguments: { name },
  flags: editFlags,
  run: async ({ name: checkName, ...flags }): Promise<number> =>
    editPolicy(await MonitorClient.openAsOperator(flags), flags, (policy) => removeCheck(policy, checkName), {
      action: 'remove-check',
      name: checkName,
    }),
});

export const check = defineCommand({
  name: 'check',
  group: 'Configuration',
  summary: 'add or remove a check, and keep the rest of the policy with its comments',
  subcommands: [add, remove],
});
