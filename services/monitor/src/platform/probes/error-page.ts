/** Finds the sentence of an error page that says why the server fails, such as `Error establishing a database connection`. */
import { STATUS_CODES } from 'node:http';
import { quoteForeignText } from '../foreign-text.ts';

/** An error page has its message near the top, after its styles. */
export const maxErrorPageBytes = 32_768;
const maxQuoteLength = 100;
const entities: Readonly<Record<string, string>> = { amp: '&', apos: "'", quot: '"', lt: '<', gt: '>', nbsp: ' ' };

/** Returns the quotation, or an empty text if the page only repeats its status or is neither HTML nor plain text. */
export function quoteErrorPage(page: string, contentType: string, status: number): string {
  const isHtml = /html/i.test(contentType);
  if (!isHtml && !/^text\/plain/i.test(contentType)) return '';
  const statusWords = new Set(
    `${status} ${STATUS_CODES[status] ?? ''} http error temporarily`.toLowerCase().split(' '),
  );
  const saysMore = (text: string): boolean =>
    (text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []).some((word) => !statusWords.has(word));
  const text = (isHtml ? candidatesIn(page) : page.trim().split('\n', 1)).find(saysMore) ?? '';
  const [sentence = ''] = text.trim().split(/(?<=\p{L}[.!])\s/u, 1);
  const quote = quoteForeignText(sentence).replace(/[.!]$/, '');
  return quote.length <= maxQuoteLength ? quote : quote.slice(0, Math.max(0, quote.lastIndexOf(' ', maxQuoteLength)));
}

/** Returns the first text of the body, and then the title. Later texts are usually the server's name and its version. */
function candidatesIn(html: string): string[] {
  let title = '';
  let first = '';
  // Tags are cut at the next `<`, so that the time stays linear for any input.
  for (const part of html.split('<').slice(1)) {
    const tag = /^\/?[a-z\d]*/i.exec(part)?.[0].toLowerCase() ?? '';
    const text = part.includes('>') ? decodeEntities(part.slice(part.indexOf('>') + 1)) : '';
    const isInline = /^\/?(?:a|b|i|em|strong|span|code)$/.test(tag);
    if (tag === 'script') break;
    if (tag === 'title') title ||= text;
    else if (first.trim() !== '' && !isInline) break;
    else if (tag !== 'style' && tag !== '') first += text;
  }
  return [first, title].map((text) => text.replaceAll(/\s+/g, ' '));
}

function decodeEntities(text: string): string {
  return text.replaceAll(/&(#x?)?(\w{1,8});/gi, (_, prefix: string | undefined, name: string) => {
    if (prefix === undefined) return entities[name] ?? ' ';
    const code = Number.parseInt(name, prefix.length === 2 ? 16 : 10);
    return code > 0 && code < 0xd800 ? String.fromCodePoint(code) : ' ';
  });
}
