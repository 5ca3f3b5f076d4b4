/** Finds the silences that select a machine, whether or not the machine has a finding. */
import type { NodeSummary } from '@starling/contract';
import type { Silence, SilencesResponse } from '@starling/monitor/api';

type Machine = Pick<NodeSummary, 'id' | 'name' | 'labels'>;

export function selectsMachine(
  { node, label }: Pick<Silence, 'node' | 'label'>,
  { id, name, labels }: Machine,
): boolean {
  const hasLabel = Object.entries(labels).some(([key, value]) => `${key}=${value}` === label);
  return node === null ? hasLabel : (node === name || node === id) && (label === null || hasLabel);
}

/** Returns `silenced`, `partly silenced` if only some kinds of findings are, or an empty text. */
export function describeMachineSilence(
  answer: Pick<SilencesResponse, 'asOf' | 'silences'> | null,
  machine: Machine,
): string {
  const begun = answer?.silences.filter((one) => one.since <= answer.asOf.time && selectsMachine(one, machine)) ?? [];
  if (begun.length === 0) return '';
  return begun.some(({ rule }) => rule === null) ? 'silenced' : 'partly silenced';
}
