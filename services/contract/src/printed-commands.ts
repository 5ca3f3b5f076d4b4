/**
 * The commands that the web UI and the terminal print, for each kind of installation. `stepsFor` words each
 * task. test/support/printed-commands.ts makes sure that a test runs each command.
 */
import {
  type CommandInput,
  type EditInstructions,
  helmUpgrade,
  inDemo,
  inPod,
  inviteOf,
  nameIn,
  shellLine,
  step,
  stepsOfTask,
  type TaskSteps,
  withOperatorKey,
} from './command-steps.ts';

export const printedCommands = {
  addMachine: {
    host: (input) => [{ lead: withOperatorKey, text: inviteOf(input) }],
    compose: (input) => {
      const file = `${nameIn(input)}.invitation`;
      return [
        { lead: 'On the first host:', text: `docker compose run --rm -T admin invite ${nameIn(input)} > ${file}` },
        {
          lead: 'Copy that file into a checkout of Starling on the new host, and run there:',
          text: `STARLING_INVITATION=$(cat ${file}) docker compose up -d && rm ${file}`,
        },
      ];
    },
    kubernetes: step(
      'Each machine of the cluster gets Starling by itself. If a machine is not listed, see why its pod does not run:',
      'kubectl get pods --all-namespaces --selector app.kubernetes.io/name=starling --output wide',
    ),
    demo: inDemo('Open a second terminal.', 'starling demo add'),
  },
  // A demo has no token.
  signIn: {
    host: step('Run this on your computer, and scan its QR code or open its link:', 'starling sign-in'),
    compose: step(
      'Run this on the host, in the folder of Starling, and scan its QR code or open its link:',
      'docker compose exec ui starling sign-in',
    ),
    kubernetes: (input) => {
      const command = shellLine(['starling', 'sign-in', '--page-url', input.pageUrl ?? '']);
      return inPod('ui', 'Run this, and scan its QR code or open its link:', command, input);
    },
  },
  showToken: {
    host: step('Or enter the token. On the host of this page, root can read it with:', 'cat /etc/starling/page/token'),
    compose: step('Or enter the token that this command prints:', 'docker compose exec ui cat /starling/page/token'),
    kubernetes: (input) =>
      inPod('ui', 'Or enter the token that this command prints:', `sh -c 'cat "$STARLING_GATEWAY_TOKEN_FILE"'`, input),
  },
} satisfies Record<string, TaskSteps>;

/** Returns the step that gives a cluster of one machine a network. A part of another chart gets no command. */
export function stepsForPods(helmRelease: string | undefined): EditInstructions[] {
  if (helmRelease === undefined) return [];
  const lead =
    'This node has no peer. To replace it with five gossiping pods, which watch no machine or workload, run this in your checkout of Starling:';
  return [{ lead, text: helmUpgrade(helmRelease, '--values', 'charts/starling/values-pods.yaml') }];
}

export type Task = keyof typeof printedCommands;

export function stepsFor(task: Task, installation: string, input: CommandInput = {}): EditInstructions[] {
  return stepsOfTask(printedCommands[task], installation, input);
}
