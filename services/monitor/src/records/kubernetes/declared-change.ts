/**
 * The facts of a report in the state `changed`: which fields of a Kubernetes object have changed, and how the change can be
 * undone (PROTOCOL 4.17). Commands are built from these facts, so a value is whole or absent.
 */
import { field } from '@starling/telemetry/records';

/** The index of an item of these lists is its number on the wire, so add new items at the end. */
export const declaredTypes = ['rollout', 'restarted', 'reconfigured', 'stopped'] as const;
export const undos = ['', 'helm', 'rollout', 'scale'] as const;
const edits = ['replaced', 'added', 'removed', 'hidden'] as const;

export interface FieldChange {
  /** The name of the field for people, such as `the image of php`. */
  readonly field: string;
  /** The name of the container if the field is its image; otherwise empty. */
  readonly container: string;
  /** A `hidden` field has a new value, but its values may hold a secret, or are too long for a record. */
  readonly edit: (typeof edits)[number];
  /** The former value, such as `ghcr.io/us/blog:1`. Empty if the value is absent or hidden. */
  readonly from: string;
  /** The present value. Empty if the value is absent or hidden. */
  readonly to: string;
  /** True if an IP address in the container's name or in a value has been masked. No command may use these texts. */
  readonly isMasked: boolean;
}

export interface ChangeFacts {
  readonly type: (typeof declaredTypes)[number];
  /** The kind of the changed object. The report of a ConfigMap has the name of a workload that reads the ConfigMap. */
  readonly kind: string;
  /** The tool that can undo the change: Helm, `kubectl rollout` or `kubectl scale`. */
  readonly undo: (typeof undos)[number];
  /** The Helm release, as `name` or `namespace/name`, or the former number of replicas. */
  readonly argument: string;
  /** The program that has made the change, such as `kubectl-edit`; empty if it is unknown. */
  readonly manager: string;
  /** The name of the deleted object, without its namespace. Empty unless the change is a deletion. */
  readonly deleted: string;
  /** The changed fields, the most telling first. A workload that was scaled to zero has one field, its replicas. */
  readonly fields: readonly FieldChange[];
  /** The objects that a restarted workload reads, such as `ConfigMap web`, or the workloads that a NetworkPolicy selects. */
  readonly reads: readonly string[];
  /** How many further fields or objects these two lists omit. */
  readonly others: number;
}

/** A change with its words. The change of a report without facts has only these words, and no `fields` or `reads`. */
export interface DeclaredChange extends ChangeFacts {
  /** Such as `the image of php went from blog:1 to blog:2`. */
  readonly text: string;
}

export const noDetails = { deleted: '', fields: [], reads: [], others: 0 } as const satisfies Partial<ChangeFacts>;

const maxFields = 4;
const maxReads = 3;
/** The name of an image has at most 255 bytes, its tag 128, and its digest 71. */
const maxValueBytes = 512;

export const changeField = field.object<ChangeFacts>({
  type: field.oneOf(declaredTypes),
  kind: field.text(63),
  undo: field.oneOf(undos, ''),
  argument: field.text(127),
  manager: field.text(128),
  deleted: field.text(253),
  fields: field.list(
    field.object<FieldChange>({
      // The longest name of a field holds the names of a ConfigMap and of its key.
      field: field.text(540),
      container: field.text(127),
      edit: field.oneOf(edits, 'hidden'),
      from: field.text(maxValueBytes),
      to: field.text(maxValueBytes),
      isMasked: field.boolean,
    }),
    maxFields,
  ),
  reads: field.list(field.text(263), maxReads),
  others: field.integer(),
});

/** Returns as much of a change as a record holds. Further fields are counted, and a value that is too long is hidden. */
export function withinRecordLimits(change: ChangeFacts): ChangeFacts {
  const fits = (value: string): boolean => new TextEncoder().encode(value).length <= maxValueBytes;
  const fields = change.fields
    .slice(0, maxFields)
    .map((changed): FieldChange =>
      fits(changed.from) && fits(changed.to) ? changed : { ...changed, edit: 'hidden', from: '', to: '' },
    );
  const reads = change.reads.slice(0, maxReads);
  const omitted = change.fields.length - fields.length + change.reads.length - reads.length;
  return { ...change, fields, reads, others: change.others + omitted };
}
