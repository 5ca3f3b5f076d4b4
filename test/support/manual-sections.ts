/** Reads pages of the manual and their sections, for the tests that run what the manual prints. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns a page by its path below docs/. */
export function pageOf(page: string): string {
  return readFileSync(join(import.meta.dirname, '..', '..', 'docs', page), 'utf8');
}

/** Returns a section of a page below docs/, from its heading up to the next heading of the same or a higher level. */
export function sectionOf(page: string, heading: string): string {
  const text = pageOf(page);
  // The pattern consumes fenced blocks, so that a comment in a block of YAML or shell is not taken for a heading.
  const headings = [...text.matchAll(/^```[^]*?^```|^(#+) (.+)$/gm)].flatMap(({ 1: marks, 2: title, index }) =>
    marks === undefined ? [] : [{ level: marks.length, title, index }],
  );
  const [start, ...others] = headings.filter(({ title }) => title === heading);
  if (start === undefined) throw new Error(`${page} has no section "${heading}".`);
  if (others.length > 0) throw new Error(`${page} has several sections "${heading}".`);
  const end = headings.find(({ level, index }) => index > start.index && level <= start.level);
  return text.slice(start.index, end?.index);
}
