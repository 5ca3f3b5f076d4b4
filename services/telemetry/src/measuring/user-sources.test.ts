import { expect, it } from 'vitest';
import { TextReader } from './user-sources.ts';

/** Returns the cut metrics of a text whose reading ends at a limit of bytes where the text has a bar. */
function cutOf(text: string): string[] {
  const parts = text.split('|').map((part) => Buffer.from(part));
  const limits = { bytes: parts[0]!.length, errors: 2, series: 100, seriesCharacters: 1_000, keepsDetails: true };
  const reader = new TextReader((name) => name !== 'unselected', limits);
  if (parts.every((part) => reader.write(part))) reader.end(false);
  return [...reader.result().cut];
}

it.each([
  ['is whole', 'a{i="1"} 1\nb 1\na{i="2"} 1\n', []],
  ['has an invalid value', 'a{i="1"} 1\na{i="2"}\nb 1\n', ['a']],
  ['has an invalid bucket', '# TYPE h histogram\nh_bucket{le="x"} 1\nh_count 1\nb 1\n', ['h']],
  ['has a line that is too long', `a{i="${'x'.repeat(20_000)}"} 1\na 1\nb 1\n`, ['a']],
  ['has an invalid line of no valid metric', 'a 1\nPermission denied\n', []],
  ['exceeds the bytes', 'a 1\nb{i="1"} 1\n|b{i="2"} 1\n', ['b']],
  ['exceeds the bytes in a metric that is not selected', 'a 1\nunselected 1\n|b 1\n', []],
  ['exceeds the bytes in a loop', 'c 1\na{i="1"} 1\nb{i="1"} 1\na{i="2"} 1\nb{i="2"} 1\n|a{i="3"} 1\n', ['a', 'b']],
  ['has too many invalid lines', 'a 1\nb{i="1"} 1\n?\n?\nb{i="2"} 1\n', ['b']],
  ['ends within a value', 'a 1\nb{i="1"} 10\nb{i="2"} 1', ['b']],
  ['ends within a name', 'a 1\nbig{i="1"} 10\nbi', ['big']],
])('a text that %s names the metrics of which it has only a part', (_, text, names) => {
  expect(cutOf(text)).toEqual(names);
});
