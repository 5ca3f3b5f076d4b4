/**
 * The reason of a report in the state `changed`: which fields of a Kubernetes object have changed, and how the change can be
 * undone (PROTOCOL 4.17). The reason is one text, because the watchers must agree on the whole change.
 */
import { truncateText } from '@starling/gossip/format';

const types = ['rollout', 'restarted', 'reconfigured', 'stopped'] as const;
const undos = ['', 'helm', 'rollout', 'scale'] as const;

export interface DeclaredChange {
  readonly type: (typeof types)[number];
  /** The kind of the changed object. The report of a ConfigMap has the name of a workload that reads the ConfigMap. */
  readonly kind: string;
  /** The command that undoes the change: `helm rollback`, `kubectl rollout undo` or `kubectl scale`. */
  readonly undo: (typeof undos)[number];
  /** The Helm release, as `name` or `namespace/name`, or the former number of replicas. */
  readonly argument: string;
  /** The program that has made the change, such as `kubectl-edit`; empty if it is unknown. */
  readonly manager: string;
  /** Such as `the image of php went from blog:1 to blog:2`. */
  readonly text: string;
}

export const maxReasonBytes = 120;

export function formatDeclaredChange({ type, kind, undo, argument, manager, text }: DeclaredChange): string {
  const fields = [types.indexOf(type), kind, undos.indexOf(undo), argument, manager, text];
  const reason = fields.join('|');
  return new TextEncoder().encode(reason).length <= maxReasonBytes
    ? reason
    : `${truncateText(reason, maxReasonBytes - 3)}...`;
}

/** Returns null for a reason that only a later release understands. */
export function parseDeclaredChange(reason: string): DeclaredChange | null {
  const [, typeNumber, kind = '', undoNumber, argument = '', manager = '', text = ''] =
    /^(\d+)\|(\w+)\|(\d+)\|([^|]*)\|([^|]*)\|(.*)$/.exec(reason) ?? [];
  const type = types[Number(typeNumber)];
  return type === undefined ? null : { type, kind, undo: undos[Number(undoNumber)] ?? '', argument, manager, text };
}

/** The text of a change that has deleted its Service or Ingress. */
export const deletedText = 'it was deleted';
