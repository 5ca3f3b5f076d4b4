/** Generates docs/reference/record-kinds.md from the list of kinds. */
import { recordKinds } from '@starling/monitor/record-kind-list';
import { isVolatileKind } from '@starling/gossip/format';
import { code, page, table } from './markdown.js';

export function recordKindsPage(): string {
  const rows = [...recordKinds]
    .sort((a, b) => a.number - b.number)
    .map(({ number, name, maxBytes, priority, shrinks, summary }) => [
      String(number),
      code(name),
      maxBytes.toLocaleString('en-US'),
      priority,
      shrinks === undefined ? '' : 'yes',
      isVolatileKind(number) ? 'yes' : '',
      summary,
    ]);
  return page(
    'Kinds of records',
    `The records that features publish. Clause 4.5 of [the protocol](../PROTOCOL.md) has the kinds that the protocol reads
itself, and 9.2 explains volatile kinds. \`test/protocol/vectors/payloads.json\` has examples of each kind below.
[Extending](../develop/extending.md#the-room-for-records) explains priorities and shrinking. The number 53 is reserved.

${table(['Number', 'Kind', 'Most bytes', 'Priority', 'Shrinks', 'Volatile', 'Content'], rows)}`,
  );
}
