/**
 * Reads the specification of the records out of the comments of the code.
 *
 * The part of a comment that follows a line `@clause 4.22` belongs to that clause of spec/records.md. Above the
 * declaration of a kind, that part describes the kind. In any other comment, the line also has a title, as in
 * `@clause 4.22 Probers`. A last line `@see Wait, portStates` adds the comments of these declarations and of their fields.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { code } from './markdown.ts';
import { filesIn, root } from './pages.ts';

export interface ClausePart {
  readonly clause: string;
  readonly file: string;
  /** The name under which the file exports the described kind. */
  readonly kindExport: string | undefined;
  readonly title: string;
  readonly text: string;
  /** The names of the declarations whose comments belong to the part. */
  readonly declarations: readonly string[];
}

const comment = String.raw`/\*\*(?:(?!\*/)[^])*\*/`;
const taggedPart =
  /^ \* @clause (?<clause>\S+) ?(?<title>.*)\n(?<lines>[^]*?)(?: \* @see (?<see>.+)\n)? \*\/\n(?:export const (?<kind>\w+Kind)\b)?/gm;

const sources = new Map(
  ['services/telemetry/src', 'services/monitor/src', 'test/protocol/vectors']
    .flatMap((folder) => [...filesIn(folder, /(?<!\.test|\.fixture)\.ts$/)])
    .sort()
    .map((file) => [file, readFileSync(join(root, file), 'utf8')]),
);

export function* clauseParts(): Generator<ClausePart> {
  for (const [file, source] of sources)
    for (const { groups = {} } of source.matchAll(taggedPart)) {
      const { clause = '', title = '', lines = '', see, kind } = groups;
      yield { clause, file, kindExport: kind, title, text: proseOf(lines), declarations: see?.split(', ') ?? [] };
    }
}

/** Returns the comments of a declaration and of its fields. The search widens from `file` to its folder, and then to all files. */
export function describeDeclaration(name: string, file: string): string {
  const start = String.raw`(?:export )?(?:interface ${name}\b([^]*?)^\}|(?:const|type) ${name} )`;
  const declaring = [...sources].filter(([, text]) => text.includes(name) && new RegExp(`^${start}`, 'm').test(text));
  const [source, ...others] =
    [file, `${dirname(file)}/`, '']
      .map((scope) => declaring.flatMap(([path, text]) => (path.startsWith(scope) ? text : [])))
      .find(({ length }) => length > 0) ?? [];
  if (source === undefined || others.length > 0) throw new Error(`${file}: @see ${name} names no single declaration.`);
  const [, heading = '', body = ''] = new RegExp(String.raw`^(?:(${comment})\n)?${start}`, 'm').exec(source) ?? [];
  const fields = Array.from(
    body.matchAll(new RegExp(String.raw`^  (${comment})\n  readonly (\w+)`, 'gm')),
    ([, meaning = '', field = '']) => `- ${code(field)}: ${proseOf(meaning).replaceAll('\n', ' ')}`,
  );
  return [
    `**${name}:** ${proseOf(heading).replace(/^- /, '\n- ')}`.replaceAll(/ +$/gm, ''),
    ...(fields.length > 0 ? [fields.join('\n')] : []),
  ].join('\n\n');
}

function proseOf(commentLines: string): string {
  return commentLines
    .replaceAll(/^\/\*\* ?| *\*\/$/g, '')
    .replaceAll(/^ +\* ?/gm, '')
    .replaceAll(/^\n+|\n+$/g, '');
}
