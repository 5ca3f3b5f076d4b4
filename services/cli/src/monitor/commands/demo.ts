/** Extends `starling demo` by a shop with its faults, and by the rules, the policy and the receivers of the nodes. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { runControl } from '../../cluster/run-control.ts';
import { type Command, defineCommand, type Values } from '../../command.ts';
import { controlCommands, demoDeclaration, runDemo } from '../../commands/demo.ts';
import { UsageError } from '../../usage.ts';
import { MonitorScenario } from '../demo/monitor-scenario.ts';
import { refuseExampleTopic } from '../hosts/example-topic.ts';
import { rejectNewUnusableAddresses } from '../hosts/receivers.ts';
import { readPolicyFile } from '../policy/policy-file.ts';

const flags = {
  ...demoDeclaration.flags,
  rules: { value: 'file', help: 'STARLING_RULES of all nodes' },
  policy: { value: 'file', help: 'rules and checks of all nodes; changes of the file take effect within seconds' },
  notify: { value: 'address', list: true, help: 'STARLING_NOTIFY of all nodes' },
  'without-shop': { help: 'run only the nodes and the web UI, as --policy does' },
} as const;

function faultCommand(name: 'hang' | 'fail' | 'break-checkout' | 'repair', summary: string): Command {
  return defineCommand({
    name,
    group: 'Unlisted',
    summary,
    arguments: { service: { help: 'a service of the shop, such as database', required: true } },
    run: ({ service }) => runControl(name, service),
  });
}

const faultCommands = [
  faultCommand('hang', 'let a service of the shop leave its requests unanswered'),
  faultCommand('fail', 'let a service of the shop answer with errors'),
  faultCommand('break-checkout', 'let a service of the shop fail only the checkout'),
  faultCommand('repair', 'end the fault of hang, fail or break-checkout'),
];

export const demo = defineCommand({
  ...demoDeclaration,
  summary: 'run nodes, a small shop and the web UI on this machine until Ctrl+C',
  examples: [...demoDeclaration.examples, 'demo hang database'],
  flags,
  subcommands: [
    ...controlCommands('a node, such as node-3, or a service of the shop, such as database'),
    ...faultCommands,
  ],
  run: (values) => runDemo(values, () => readScenario(values)),
});

/** @throws CommandError, UsageError */
async function readScenario(values: Values<Record<never, never>, typeof flags>): Promise<MonitorScenario> {
  const { rules, policy, notify = '' } = values;
  if (rules !== undefined && !existsSync(rules)) throw new UsageError(`--rules: ${resolve(rules)} does not exist.`);
  refuseExampleTopic(notify, '--notify');
  rejectNewUnusableAddresses(notify, '', '--notify');
  if (policy !== undefined) await readPolicyFile(policy);
  return new MonitorScenario({
    rules: rules === undefined ? null : resolve(rules),
    policy: policy === undefined ? undefined : resolve(policy),
    hasShop: !values['without-shop'] && policy === undefined,
    notify,
    showMessage: (lines) => process.stdout.write(`\n${lines.join('\n')}\n`),
  });
}
