/** The parts from which the tables of printed commands are made. */
import { printable } from '@starling/runtime/basics';
import type { Session } from './types.ts';

/** One step of a task that a person carries out outside the web UI. */
export interface EditInstructions {
  readonly lead: string;
  /** A command or some lines of YAML, to be copied. */
  readonly text: string;
}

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

export type Steps = (input: CommandInput) => EditInstructions[];

export type TaskSteps = { readonly host: Steps } & Partial<Record<Installation, Steps>>;

/** An unknown kind of installation gets the commands of a host. */
export function stepsOfTask(task: TaskSteps, installation: string, input: CommandInput): EditInstructions[] {
  const known = installations.find((kind) => kind === installation) ?? 'host';
  return (task[known] ?? task.host)(input);
}

/** People paste these commands into a shell. */
const plainName = /^[A-Za-z0-9][\w.-]*$/;

export const withOperatorKey = 'Run this where the operator key is:';

export const step =
  (lead: string, text: string): Steps =>
  () => [{ lead, text }];

/** The web UI cannot tell whether a demo runs from a checkout, so it shows both forms of a command. */
export const inDemo =
  (lead: string, text: string): Steps =>
  () => [
    { lead: `${lead} In a checkout, run:`, text: `npx ${text}` },
    { lead: 'With the installed package, run:', text },
  ];

export const nameIn = ({ name = '' }: CommandInput): string => (plainName.test(name) ? name : 'NAME');

export const inviteOf = (input: CommandInput): string => `starling invite ${nameIn(input)} --ssh root@${nameIn(input)}`;

/** The Service of the nodes leads to a pod both of a DaemonSet and of a StatefulSet. */
export function inPod(
  program: 'node' | 'ui',
  lead: string,
  command: string,
  { release }: CommandInput,
): EditInstructions[] {
  if (release === undefined) return [];
  const target = program === 'node' ? `service/${release.name}-api` : `deployment/${release.name}-ui`;
  const exec = shellLine(['kubectl', '--namespace', release.namespace, 'exec', target, '--container', program]);
  return [{ lead, text: `${exec} -- ${command}` }];
}

export function helmUpgrade(helmRelease: string, ...flags: readonly string[]): string {
  // The answering node has chosen these names, and Helm would take a name that begins with a hyphen for a flag.
  const [, namespace = 'NAMESPACE', name = 'RELEASE'] = /^(\w[\w-]*)\/(\w[\w.-]*)$/.exec(helmRelease) ?? [];
  return `helm upgrade ${name} charts/starling --namespace ${namespace} --reset-then-reuse-values ${shellLine(flags)}`;
}

/** Other nodes choose the names in a command, so each word is quoted unless it is plain. */
export function shellLine(words: readonly string[]): string {
  const quote = (word: string): string => (/^[\w./:,-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);
  return words.map(printable).map(quote).join(' ');
}
