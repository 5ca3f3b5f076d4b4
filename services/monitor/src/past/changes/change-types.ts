/**
 * For each type of machine change, such as a reboot: its wording, and how likely it is to have caused a later fault.
 */
import { printable } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { type Change as ListedChange, packagesOf } from '@starling/monitor/api';
import { isCreation } from '../../records/kubernetes/report-texts.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import type { FormerRevision } from '../../records/kubernetes/workload-types.ts';
import type { DeclaredChange } from '../../records/kubernetes/declared-change.ts';
import { ownersOf } from './owners.ts';
import type { JournalEntry, ChangeType } from './record.ts';

interface TypeDefinition {
  /**
   * How likely this type of change is to cause a fault: 3 for new software, 2 for a deliberate act such as a restart,
   * and 1 for an event that is often only a side effect.
   */
  readonly weight: 1 | 2 | 3;
  readonly describe: (change: JournalEntry) => string;
  /** Returns the change without its details. The default is the whole description. */
  readonly title?: (change: JournalEntry) => string;
}

const describePackages =
  (verb: string) =>
  ({ subject, others }: JournalEntry): string => {
    const names = packagesOf(subject);
    const isOne = names.length + others === 1;
    const rest = `${others}${names.length > 0 ? ' more' : ''} ${others === 1 ? 'package' : 'packages'}`;
    const parts = others === 0 ? names : [...names, rest];
    const list = parts.length < 2 ? parts.join('') : `${parts.slice(0, -1).join(', ')} and ${parts.at(-1) ?? ''}`;
    return `${list} ${isOne ? 'was' : 'were'} ${verb}`;
  };

const describeWorkload =
  (predicate: string) =>
  ({ subject }: JournalEntry): string =>
    `${subject || 'a service'} ${predicate}`;

const describePort =
  (predicate: string) =>
  ({ subject, detail }: JournalEntry): string =>
    `port ${subject}${detail === '' ? '' : ` (${detail})`} ${predicate}`;

/** The gate for foreign text gives this form to every path below a home folder. */
const homePath = /^[^*]*\/(?:home|root)\/\*{3}$/;

function describeFiles({ type, subject, detail, others }: JournalEntry): string {
  const verb = type === 'touched' ? 'touched' : 'changed';
  const isNamed = subject !== '' && !homePath.test(subject);
  if (isNamed) return others === 0 ? `${subject} was ${verb}` : `${others + 1} files in ${subject} were ${verb}`;
  const owner = detail === '' ? '' : ` of ${serviceNameOf(detail)}`;
  return others === 0 ? `a file${owner} was ${verb}` : `${others + 1} files${owner} were ${verb}`;
}

const titleOfRollout = describeWorkload('was rolled out');

function describeImages({ detail, former, transition }: JournalEntry): string {
  // `detail` has the id in place of a long name. Where a tag has moved, only the ids differ.
  const image = transition === undefined || former === transition.fromId ? detail : transition.to;
  return former === undefined ? '' : `its image went from ${former} to ${image}`;
}

function describeRollout(change: JournalEntry): string {
  return [titleOfRollout(change), describeImages(change)].filter((part) => part !== '').join(': ');
}

function describeLink({ subject }: JournalEntry, predicate: string): string {
  return subject === '' || homePath.test(subject) ? 'a link was swapped' : `${subject} ${predicate}`;
}

function wordsOfDeclared(name: string, change: DeclaredChange): { readonly title: string; readonly details: string } {
  const { type, kind, manager, deleted, text } = change;
  const by = manager === '' ? '' : ` by ${manager}`;
  const details = `: ${text}`;
  if (type === 'rollout') return { title: `${name} was rolled out${by}`, details };
  if (type === 'stopped') return { title: `${name} was scaled ${text}${by}`, details: '' };
  if (type === 'restarted') return { title: `${name} was restarted`, details: text && `, and reads ${text}` };
  if (kind === 'ConfigMap') return { title: `the configuration of ${name} was changed${by}`, details };
  if (deleted !== '') return { title: `the ${kind} ${name} was deleted`, details: '' };
  return { title: `the ${kind} ${name} was ${isCreation(change) ? 'created' : 'changed'}${by}`, details };
}

function describeDeclared(name: string, change: DeclaredChange): string {
  const { title, details } = wordsOfDeclared(name, change);
  return title + details;
}

export const typeDefinitions: Readonly<Record<ChangeType, TypeDefinition>> = {
  mark: { weight: 3, describe: ({ subject }) => `"${subject}" was marked` },
  boot: { weight: 2, describe: () => 'the machine was rebooted' },
  kernel: { weight: 3, describe: ({ subject }) => `the machine was rebooted into kernel ${subject}` },
  upgraded: { weight: 3, describe: describePackages('upgraded') },
  installed: { weight: 3, describe: describePackages('installed') },
  removed: { weight: 3, describe: describePackages('removed') },
  packages: { weight: 3, describe: () => 'packages were changed' },
  started: { weight: 1, describe: describeWorkload('was started') },
  restarted: { weight: 2, describe: describeWorkload('was restarted') },
  stopped: { weight: 1, describe: describeWorkload('stopped') },
  rollout: { weight: 3, describe: describeRollout, title: titleOfRollout },
  scaled: { weight: 1, describe: ({ subject, detail }) => `${subject} was scaled ${detail}`.trim() },
  'port-opened': { weight: 1, describe: describePort('began to listen') },
  'port-closed': { weight: 1, describe: describePort('stopped listening') },
  mounted: { weight: 1, describe: ({ subject }) => `${subject} was mounted` },
  unmounted: { weight: 1, describe: ({ subject }) => `${subject} was unmounted` },
  'address-added': { weight: 1, describe: ({ subject }) => `${subject} got a new address` },
  'address-removed': { weight: 1, describe: ({ subject }) => `${subject} lost an address` },
  renamed: { weight: 2, describe: ({ subject, detail }) => `${detail} was renamed to ${subject}` },
  'clock-step': { weight: 2, describe: ({ subject }) => `the clock was set ${subject}` },
  policy: { weight: 2, describe: () => 'a new policy was applied' },
  version: { weight: 3, describe: ({ subject, detail }) => `Starling ${subject} replaced ${detail}` },
  cordoned: { weight: 2, describe: ({ subject }) => `${subject} was cordoned or drained` },
  uncordoned: { weight: 1, describe: ({ subject }) => `${subject} was uncordoned` },
  edited: { weight: 3, describe: describeFiles },
  touched: { weight: 3, describe: describeFiles },
  'folder-changed': {
    weight: 2,
    describe: ({ subject }) => `${subject ? `the folder ${subject}` : 'a folder'} was changed`,
  },
  linked: {
    weight: 3,
    describe: (change) => describeLink(change, `now points to ${change.transition?.to || change.detail}`),
    title: (change) => describeLink(change, 'was switched'),
  },
  reloaded: { weight: 2, describe: describeWorkload('was reloaded') },
  reconfigured: { weight: 3, describe: describeWorkload('got new settings') },
};

/** A journal entry together with the machine that changed. Its time is converted to this node's clock. */
export interface PlacedChange extends JournalEntry {
  /** The node whose machine changed. Null for a user's note (`starling mark`) that applies to the whole network. */
  readonly node: NodeId | null;
  readonly signer: NodeId;
  /** The name of the cluster that has the changed Kubernetes object. */
  readonly kubernetesCluster?: string | undefined;
  /** The changed fields of a Kubernetes object. */
  readonly declared?: DeclaredChange;
  /** The revisions that a Kubernetes workload had before its recent rollouts, oldest first. */
  readonly revisions?: readonly FormerRevision[];
}

/** Returns a change without its details, for a title, such as `blog/web was rolled out by helm`. */
export function describeChangeBriefly(change: PlacedChange): string {
  const { type, subject, declared } = change;
  const { describe, title = describe } = typeDefinitions[type];
  return printable(declared === undefined ? title(change) : wordsOfDeclared(subject, declared).title);
}

/** Returns the row that adds the details to a title with `describeChangeBriefly`, or '' if the change has no details. */
export function describeChangeDetails(change: PlacedChange): string {
  const { type, subject, declared } = change;
  const rowOf = (details: string): string => details && printable(`Changed: ${details}`);
  if (declared !== undefined) return wordsOfDeclared(subject, declared).details && rowOf(declared.text);
  if (type === 'rollout') return rowOf(describeImages(change));
  const text = printable(typeDefinitions[type].describe(change));
  return text === describeChangeBriefly(change) ? '' : rowOf(text);
}

/** Converts a change to its API form. Its texts come from other nodes, so unprintable characters are replaced. */
export function toListedChange(change: PlacedChange, nameOf: (node: NodeId) => string): ListedChange {
  const { type, subject, detail, atMs, node, signer, declared } = change;
  const owners = ownersOf(change).map(printable);
  return {
    type,
    subject: printable(subject),
    detail: printable(detail),
    text: printable(
      declared === undefined ? typeDefinitions[type].describe(change) : describeDeclared(subject, declared),
    ),
    time: new Date(atMs).toISOString(),
    node: node ?? '',
    name: node === null ? '' : nameOf(node),
    signer,
    ...(owners.length > 0 && { owners }),
  };
}
