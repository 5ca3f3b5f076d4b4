/**
 * The commands that the web UI and `starling doctor` print, for each kind of installation. `stepsFor` words each task, and
 * `instructionsFor` each edit of the policy. test/support/printed-commands.ts makes sure that a test runs each command.
 */
import { type EditInstructions, helmStep, helmUpgrade, shellLine } from './edit-instructions.ts';
import type { Session } from './types.ts';

export const installations = ['host', 'compose', 'kubernetes', 'demo'] as const;
export type Installation = (typeof installations)[number];

export interface CommandInput {
  /** The name of a new machine, as typed. */
  readonly name?: string;
  /** The names of the machines that send messages. */
  readonly senders?: readonly string[];
  /** The address at which the browser has the web UI. */
  readonly pageUrl?: string;
  /** Without the names of the Helm release, no command that enters a pod is shown. */
  readonly release?: Session['release'] | undefined;
  /** The Helm release, as `namespace/name`. */
  readonly helmRelease?: string | undefined;
}

type Steps = (input: CommandInput) => EditInstructions[];

/** People paste these commands into a shell. */
const plainName = /^[A-Za-z0-9][\w.-]*$/;
export const exampleReceiver = 'ntfy:https://ntfy.sh/YOUR-TOPIC';
const withOperatorKey = 'Run this where the operator key is:';

const step =
  (lead: string, text: string): Steps =>
  () => [{ lead, text }];
/** The web UI cannot tell whether a demo runs from a checkout, so it shows both forms of a command. */
const inDemo =
  (lead: string, text: string): Steps =>
  () => [
    { lead: `${lead} In a checkout, run:`, text: `npx ${text}` },
    { lead: 'With the installed package, run:', text },
  ];
const nameIn = ({ name = '' }: CommandInput): string => (plainName.test(name) ? name : 'NAME');
const inviteOf = (input: CommandInput): string => `starling invite ${nameIn(input)} --ssh root@${nameIn(input)}`;
const onSender =
  (text: string): Steps =>
  ({ senders = [] }) => [{ lead: `To send a test, run this on ${senders[0] ?? 'a sender'}:`, text }];

/** The Service of the nodes leads to a pod both of a DaemonSet and of a StatefulSet. */
function inPod(program: 'node' | 'ui', lead: string, command: string, { release }: CommandInput): EditInstructions[] {
  if (release === undefined) return [];
  const target = program === 'node' ? `service/${release.name}-api` : `deployment/${release.name}-ui`;
  const exec = shellLine(['kubectl', '--namespace', release.namespace, 'exec', target, '--container', program]);
  return [{ lead, text: `${exec} -- ${command}` }];
}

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
} satisfies Record<string, { readonly host: Steps } & Partial<Record<Installation, Steps>>>;

/** The values of the chart that replace the node of each machine with ten pods, which keep their identities in volumes. */
const tenPods = 'node.kind=StatefulSet,node.replicas=10,node.persistence.enabled=true';

/** Returns the step that gives a cluster of one machine a network. A part of another chart gets no command. */
export function stepsForTenPods(helmRelease: string | undefined): EditInstructions[] {
  if (helmRelease === undefined) return [];
  const lead =
    'This node has no peer. To replace it with ten gossiping pods, which watch no machine or workload, run this in your checkout of Starling:';
  return [{ lead, text: `${helmUpgrade(helmRelease, '--set')} ${tenPods}` }];
}

export type Task = keyof typeof printedCommands;

/** An unknown kind of installation gets the commands of a host. */
export function stepsFor(task: Task, installation: string, input: CommandInput = {}): EditInstructions[] {
  const row: Partial<Record<Installation, Steps>> = printedCommands[task];
  const known = installations.find((kind) => kind === installation) ?? 'host';
  const steps: Steps = row[known] ?? printedCommands[task].host;
  return steps(input);
}
