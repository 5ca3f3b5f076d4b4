/** The printed commands of the monitor's tasks. `instructionsFor` words each edit of the policy. */
import { type CommandInput, type EditInstructions, printedCommands } from '@starling/contract';
import {
  inDemo,
  inPod,
  inviteOf,
  step,
  type Steps,
  stepsOfTask,
  type TaskSteps,
  withOperatorKey,
} from '@starling/contract/parts';
import { helmStep } from './edit-instructions.ts';

export const exampleReceiver = 'ntfy:https://ntfy.sh/YOUR-TOPIC';

const onSender =
  (text: string): Steps =>
  ({ senders = [] }) => [{ lead: `To send a test, run this on ${senders[0] ?? 'a sender'}:`, text }];

export const monitorCommands = {
  ...printedCommands,
  changeReceivers: {
    host: step(withOperatorKey, `starling receivers ${exampleReceiver}`),
    // A member chooses its own name, so no command takes a host from the names of the senders.
    compose: step(
      'Run this in the folder of Starling on each host that is to send. Earlier settings stay:',
      `STARLING_NOTIFY=${exampleReceiver} docker compose up -d`,
    ),
    kubernetes: ({ helmRelease }) => [helmStep(helmRelease, 'node.notify.addresses', [exampleReceiver])],
    demo: inDemo('Stop the demo.', `starling demo --notify ${exampleReceiver}`),
  },
  readLogs: {
    host: (input) => [
      { lead: 'For each of these machines, run this where the operator key is:', text: `${inviteOf(input)} --logs` },
    ],
    compose: step(
      'Run this in the folder of Starling on each of these hosts. Earlier settings stay:',
      'STARLING_LOGS=true docker compose up -d',
    ),
  },
  testReceivers: {
    host: onSender('starling notify test'),
    compose: onSender('docker compose exec node starling notify test'),
    kubernetes: (input) => inPod('node', 'To send a test, run this:', 'starling notify test', input),
    demo: inDemo('To send a test, open a second terminal.', 'starling notify test'),
  },
} satisfies Record<string, TaskSteps>;

export type MonitorTask = keyof typeof monitorCommands;

export function monitorStepsFor(task: MonitorTask, installation: string, input: CommandInput = {}): EditInstructions[] {
  return stepsOfTask(monitorCommands[task], installation, input);
}
