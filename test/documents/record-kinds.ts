/** Generates docs/reference/record-kinds.md and record-layouts.md from the list of kinds. */
import { recordKinds } from '@starling/monitor/record-kinds';
import { isVolatileKind } from '@starling/gossip/format';
import type { Layout } from '../../services/telemetry/src/records/record-kind.ts';
import { code, page, table } from './markdown.ts';

const kinds = [...recordKinds].sort((a, b) => a.number - b.number);

export function recordKindsPage(): string {
  const rows = kinds.map(({ number, name, maxBytes, priority, shrinks, summary }) => [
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
itself, and 9.2 explains volatile kinds. \`test/protocol/vectors/payloads.json\` has examples of each kind below, and
[another page](record-layouts.md) has the layouts.
[Extending](../develop/extending.md#the-room-for-records) explains priorities and shrinking. The number 53 is reserved.

${table(['Number', 'Kind', 'Most bytes', 'Priority', 'Shrinks', 'Volatile', 'Content'], rows)}`,
  );
}

export function recordLayoutsPage(): string {
  const sections = kinds.flatMap((kind) => {
    const lines = kind.layout === undefined ? [] : linesOf('', kind.layout());
    return lines.length === 0
      ? []
      : `## ${kind.number} ${kind.name}\n\n${kind.summary}\n\n${indented(lines, 4).join('\n')}`;
  });
  return page(
    'Layouts of records',
    `The payloads of [the kinds of records](record-kinds.md). [The records of the monitor](../MONITOR-RECORDS.md) says what
their fields mean, and has the layouts of the other kinds.

Each line is a field, and the fields follow each other in the order of the lines. Clause 1.1 of [the protocol](../PROTOCOL.md)
defines \`u8\`, \`varint\`, \`bytes\`, \`text\` and \`blob\`. The other types are:

${table(
  ['Type', 'Meaning'],
  [
    [code('flag'), 'A `u8` that is 0 for false.'],
    [code('time'), 'A `varint` with a Unix time in milliseconds.'],
    [
      code('list'),
      'A `varint` count, and that many items. A reader skips an item with a choice that it does not know, unless the choice has an "otherwise".',
    ],
    [code('optional'), 'The payload, or the `blob` around the field, may end before the field.'],
    [
      code('additions'),
      'Further fields of the item at `index` in the list before. An item without an addition has empty fields.',
    ],
  ],
)}

${sections.join('\n\n')}`,
  );
}

function linesOf(name: string, { type, parts = [] }: Layout): string[] {
  const heading = [name, type].filter((words) => words !== '').join(': ');
  const lines = parts.flatMap(([part, layout]) => linesOf(part, layout));
  return heading === '' ? lines : [heading, ...indented(lines, 2)];
}

function indented(lines: readonly string[], columns: number): string[] {
  return lines.map((line) => ' '.repeat(columns) + line);
}
