import { expect, it } from 'vitest';
import { quoteErrorPage } from './error-page.ts';

const page = (title: string, body: string): string =>
  `<!DOCTYPE html>\n<html><head><title>${title}</title>\n<style>body > p { color: #444 }</style></head>\n<body id="error-page">\n${body}</body></html>`;

it.each([
  [
    page('Database Error', '<div class="wp-die-message"><h1>Error establishing a database connection</h1></div>'),
    'Error establishing a database connection',
  ],
  [
    page('WordPress &rsaquo; Error', '<p>There has been a <b>critical</b> error on this website. Learn more.</p>'),
    'There has been a critical error on this website',
  ],
  [page('Down for maintenance', '<script>if (a < b) start("secret")</script>'), 'Down for maintenance'],
  [
    page(
      '500 Internal Server Error',
      '<center><h1>500 Internal Server Error</h1></center><hr><center>nginx/1.22.1</center>',
    ),
    '',
  ],
])('the page %j is quoted as %j', (html, quote) => {
  expect(quoteErrorPage(html, 'text/html; charset=UTF-8', 500)).toBe(quote);
});

it('plain text is quoted by its first line, and other types are not quoted', () => {
  expect(quoteErrorPage('no healthy upstream\nsecond line', 'text/plain', 503)).toBe('no healthy upstream');
  expect(quoteErrorPage('{"user":"alice"}', 'application/json', 503)).toBe('');
});

it('a quotation has no address, password, link or mention', () => {
  const body = '<h1>Cannot reach 10.1.2.3 with password=hunter2, ask &#64;channel at https://evil.example/x</h1>';
  const quote = quoteErrorPage(page('', body), 'text/html', 500);
  expect(quote).toMatch(/^Cannot reach/);
  expect(quote).not.toMatch(/10\.1|hunter2|@channel|evil\.example/);
});
