/** Hands out the commands of a page of the manual, so that a test runs the page's own lines, and overlooks none of them. */
import { pageOf, sectionOf } from './manual-sections.ts';

/** Returns a page below docs/, or only one of its sections if the path ends in `#` and a heading. */
function readPage(path: string): string {
  const [file = '', heading] = path.split('#');
  return heading === undefined ? pageOf(file) : sectionOf(file, heading);
}

export class InstallPage {
  /** The lines of the page's code blocks that have not been taken yet. */
  remaining: readonly string[];

  /** The keys of `replacements` are the placeholders of the pages, such as the address of ntfy. */
  constructor(paths: readonly string[], replacements: Readonly<Record<string, string>>) {
    let text = paths.map(readPage).join('\n');
    for (const [placeholder, value] of Object.entries(replacements)) text = text.replaceAll(placeholder, value);
    this.remaining = text.match(/(?<=^ {4})\S.*/gm) ?? [];
  }

  /** Returns the remaining lines that match the pattern, as one shell script. */
  take(pattern: RegExp): string {
    const lines = this.remaining.filter((line) => pattern.test(line));
    if (lines.length === 0) throw new Error(`The page has no further command that matches ${pattern}.`);
    this.remaining = this.remaining.filter((line) => !pattern.test(line));
    return lines.join('\n');
  }
}

/** Returns a program that plays ntfy on the port 9099, and appends the title and the text of each message to the file. */
export function ntfyProgram(file: string): string {
  return `require('http').createServer((request, response) => request
    .on('data', (text) => require('fs').appendFileSync('${file}', ' ' + request.headers.title + ' ' + text))
    .on('end', () => response.end('{}'))).listen(9099)`;
}
