/** The record in which a node lists the programs whose numbers it evaluates, with their conditions (PROTOCOL 4.8). */
import type { NodeId } from '@starling/gossip/format';
import {
  codecOf,
  type Condition,
  conditionsKind,
  field,
  type Field,
  firstItems,
  isEmptyList,
  type RecordKind,
} from '@starling/telemetry/records';
import { kindNumbers } from '../../../manifest.ts';
import { type ConditionFacts, conditionFactsKind } from '../facts.ts';
import { type PublishedWithdrawal, withdrawalsKind } from '../withdrawals.ts';

/** One program, as its evaluating node sees it. The three lists are the records that a node has about its own machine. */
export interface ProgramEntry {
  /** The first 16 hexadecimal digits of the id of the program (4.29), or the key of a service. */
  readonly program: string;
  /** Rises each time that another node takes the program over. */
  readonly term: number;
  readonly conditions: readonly Condition[];
  readonly facts: readonly ConditionFacts[];
  readonly withdrawals: readonly PublishedWithdrawal[];
}

const prefixLength = 16;
const maxPrograms = 512;

export function programKeyOf(id: NodeId): string {
  return id.slice(0, prefixLength);
}

/** Writes the whole payload of another kind as one field. */
function payloadField<Value>(kind: RecordKind<Value>): Field<Value> {
  return {
    maxBytes: 2 + kind.maxBytes,
    layout: () => ({ type: `blob with a payload of kind ${kind.number}` }),
    write: (writer, value) => void writer.blob(kind.encode(value)),
    read: (reader) => kind.decode(reader.blob(reader.remaining)) ?? undefined,
  };
}

const entryField = field.object<ProgramEntry>({
  program: field.text(prefixLength),
  term: field.integer(),
  conditions: payloadField(conditionsKind),
  facts: payloadField(conditionFactsKind),
  withdrawals: payloadField(withdrawalsKind),
});

/**
 * @clause 4.8
 * Among the entries for one program from nodes with the monitor, the entry with the highest `term` is valid. Of equal
 * terms, the lowest origin wins. The entries of an absent origin count too. A node drops an entry that is not valid.
 *
 * If a living program with metrics has no entry of a present node, one living node that announces kind 107 adds an
 * entry. That is the node for which the first 28 bits of its id, XOR the first 28 bits of the program's id, are lowest.
 * The new entry has the next `term`, and continues the conditions.
 *
 * The rules with a quantile, a share or a sum have one entry for each service of programs. Its key is the 32-bit FNV-1a
 * hash of the service's name, as 8 hexadecimal digits, followed by `-service`. The key takes the place of the program's
 * id, and only nodes that read snapshots add such an entry. Its conditions have the fact `ofService`, as do a node's own
 * conditions about the replicas on its machine. A reader makes one finding of all such conditions with one id.
 * @see ProgramEntry
 */
export const programConditionsKind: RecordKind<readonly ProgramEntry[]> = {
  name: 'program-conditions',
  number: kindNumbers['program-conditions'],
  priority: 'essential',
  summary: 'The programs whose numbers the node checks with the rules of the policy, and their conditions.',
  shrinks: { ...firstItems<ProgramEntry>('the conditions of some programs'), hidesFaults: true },
  isEmpty: isEmptyList,
  showsFault: (entries) => entries.some(({ conditions }) => conditions.length > 0),
  examples: [
    [],
    [
      { program: '3b6a27bcceb6a42d', term: 1, conditions: [], facts: [], withdrawals: [] },
      {
        program: 'd75a980182b10ab7',
        term: 2,
        conditions: [
          {
            id: 'queue-long',
            severity: 'warning',
            sinceMs: 1_800_000_000_000,
            metric: 'queue_length',
            value: 120,
            threshold: 100,
            text: '120 jobs wait',
          },
        ],
        facts: [],
        withdrawals: [{ idHash: 1, reason: 'rule-changed' }],
      },
    ],
  ],
  ...codecOf(field.list(field.sized(entryField), maxPrograms)),
  maxBytes: 14_000,
};
