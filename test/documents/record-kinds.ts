/** Generates spec/records.md from the list of kinds, their layouts, and the comments of their declarations. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { recordKinds } from '@starling/monitor/record-kinds';
import { isVolatileKind } from '@starling/gossip/format';
import type { Layout, RecordKind } from '../../services/telemetry/src/records/record-kind.ts';
import { code, page, table } from './markdown.ts';
import { root } from './pages.ts';
import { type ClausePart, clauseParts, describeDeclaration } from './record-comments.ts';

/** The clauses in their order. The protocol has the clauses 4.15, 5.14 and 6.12 too. */
const clauseTitles = new Map([
  ['4.8', 'Conditions'],
  ['4.10', 'Notifications'],
  ['4.11', 'Recaps'],
  ['4.15', 'Replicated entries'],
  ['4.16', 'Consumers and services'],
  ['4.17', 'Kubernetes'],
  ['4.18', 'Links and absences'],
  ['4.19', 'Changes'],
  ['4.20', 'Long history and details'],
  ['4.21', 'Policy'],
  ['4.22', 'Checks and sites'],
  ['4.23', 'Expectations'],
  ['4.24', 'Learned edges'],
  ['4.25', 'Examination of services'],
  ['4.26', 'Containers'],
  ['4.27', 'Traces'],
  ['5.14', 'Revocation'],
  ['6.12', 'Signed seeds'],
  ['6.13', 'Signed address of the web UI'],
  ['6.14', 'Notes on incidents'],
  ['7.12', 'Questions about series'],
  ['7.13', 'Handover'],
  ['8.11', 'Senders of notifications'],
  ['12.6', 'Vectors of records'],
  ['12.7', 'Vectors of series'],
]);

const introduction = `[The protocol](PROTOCOL.md) stores and relays these records without reading them. Both pages share one numbering
of clauses, which the code cites as \`PROTOCOL 4.8\`. Clause 4.5 has the kinds that the protocol reads itself, and 9.2
explains volatile kinds. [Extending](../docs/develop/extending.md#the-room-for-records) explains priorities and
shrinking. The number 53 is reserved, because stored bundles hold it.`;

const notation = `Clause 1.1 defines \`u8\`, \`varint\`, \`bytes\`, \`text\` and \`blob\`. A layout is either a grammar, as in the protocol, or
has one field on each line, in the order of the bytes. A layout of the second form also has the types below.

The meanings after a layout are the comments of the named declarations, and describe the decoded values. Where such a
value is absent or null, the wire has 0, an empty text or an empty list.`;

const fieldTypes = table(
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
);

interface Section extends ClausePart {
  readonly kind: RecordKind | undefined;
}

export async function recordsPage(): Promise<string> {
  const sections = await Promise.all(Array.from(clauseParts(), withKind));
  const stray = sections.find(({ clause }) => !clauseTitles.has(clause));
  if (stray !== undefined) throw new Error(`${stray.file}: add the clause ${stray.clause} to clauseTitles.`);
  // Within a clause, the kinds come first, and then the other parts by title.
  const rankOf = ({ kind }: Section): number => kind?.number ?? Number.MAX_SAFE_INTEGER;
  sections.sort((a, b) => rankOf(a) - rankOf(b) || a.title.localeCompare(b.title, 'en'));
  const clauses = [...clauseTitles].flatMap(([clause, title]) => [
    `## ${clause} ${title}`,
    ...sections.filter((section) => section.clause === clause).flatMap(paragraphsOf),
  ]);
  const parts = [introduction, kindsTable(sections), '## Notation', notation, fieldTypes, ...clauses];
  return page('The records of the telemetry and the monitor', parts.join('\n\n'));
}

async function withKind(part: ClausePart): Promise<Section> {
  if (part.kindExport === undefined) return { ...part, kind: undefined };
  const exports = (await import(pathToFileURL(join(root, part.file)).href)) as Record<string, RecordKind>;
  return { ...part, kind: exports[part.kindExport] };
}

function kindsTable(sections: readonly Section[]): string {
  const kinds = recordKinds.toSorted((a, b) => a.number - b.number);
  const rows = kinds.map(({ number, name, maxBytes, priority, shrinks }) => {
    const section = sections.find(({ kind }) => kind?.number === number);
    if (section === undefined) throw new Error(`The declaration of the kind ${name} needs a comment with @clause.`);
    return [
      String(number),
      `[${code(name)}](#kind-${number}-${name})`,
      section.clause,
      maxBytes.toLocaleString('en-US'),
      priority,
      shrinks === undefined ? '' : 'yes',
      isVolatileKind(number) ? 'yes' : '',
    ];
  });
  return table(['Number', 'Kind', 'Clause', 'Most bytes', 'Priority', 'Shrinks', 'Volatile'], rows);
}

function paragraphsOf({ kind, title, file, text, declarations }: Section): string[] {
  const layout = kind?.layout === undefined ? [] : linesOf('', kind.layout());
  return [
    kind === undefined ? `### ${title}` : `### Kind ${kind.number}: ${kind.name}`,
    `${kind?.summary ?? ''} Source: ${code(file)}.`.trim(),
    indented(layout, 4).join('\n'),
    text,
    ...declarations.map((name) => describeDeclaration(name, file)),
  ].filter((paragraph) => paragraph !== '');
}

function linesOf(name: string, { type, parts = [] }: Layout): string[] {
  const heading = [name, type].filter((words) => words !== '').join(': ');
  const lines = parts.flatMap(([part, layout]) => linesOf(part, layout));
  return heading === '' ? lines : [heading, ...indented(lines, 2)];
}

function indented(lines: readonly string[], columns: number): string[] {
  return lines.map((line) => ' '.repeat(columns) + line);
}
