/** The parts of generated pages. */
import { readFileSync } from 'node:fs';

type Row = readonly string[];

export function table(head: Row, rows: readonly Row[]): string {
  const line = (cells: Row) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

export function code(text: string): string {
  return text === '' ? '' : `\`${text}\``;
}

export function page(title: string, body: string): string {
  return `# ${title}\n\n<!-- Generated from the code by \`npm run docs\`. -->\n\n${body}\n`;
}

/**
 * Returns a hand-written page below docs/ with its generated parts renewed. A part stands between the comments
 * `<!-- npm run docs: NAME -->` and `<!-- end -->`.
 */
export function pageWithParts(path: string, parts: Readonly<Record<string, string>>): string {
  const text = readFileSync(new URL(`../../docs/${path}`, import.meta.url), 'utf8');
  const pattern = /(<!-- npm run docs: (\w+) -->)[^]*?(<!-- end -->)/g;
  const marked = Array.from(text.matchAll(pattern), ([, , name = '']) => name);
  const names = Object.keys(parts);
  if (marked.toSorted().join() !== names.toSorted().join())
    throw new Error(`docs/${path} must mark each of these parts once, and no other part: ${names.join(', ')}.`);
  return text.replaceAll(pattern, (_, start: string, name: string, end: string) =>
    [start, parts[name], end].join('\n\n'),
  );
}
