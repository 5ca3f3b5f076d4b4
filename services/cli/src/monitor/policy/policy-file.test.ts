import { readFileSync } from 'node:fs';
import { addCheck } from '@starling/monitor/policy';
import { expect, it } from 'vitest';
import { fileWith } from '../../edited-file.fixture.ts';
import { editTextFile } from '../../edited-file.ts';
import { readPolicyFile } from './policy-file.ts';

const before = '# Prüfungen\nchecks:\n  db: tcp://db:1 # main\n\nrules: {}\n';
const after = before.replace('main\n', 'main\n  shop: tcp://shop:1\n');
const withCrlf = (text: string): string => text.replaceAll('\n', '\r\n');

it.each([
  ['the line ends of Windows', Buffer.from(withCrlf(before))],
  ['a byte order mark', Buffer.from(`\uFEFF${before}`)],
  ['UTF-16', Buffer.from(`\uFEFF${withCrlf(before)}`, 'utf16le')],
])('a policy with %s gains one line, and becomes plain UTF-8', async (_title, bytes) => {
  const file = fileWith(bytes);
  const added = await addCheck(await readPolicyFile(file), 'shop', { url: 'tcp://shop:1' });
  if (added.ok) editTextFile(file, added.value.text);
  expect(readFileSync(file)).toEqual(Buffer.from(after));
});

it('a policy in Latin-1 is rejected before an edit', async () => {
  const file = fileWith(Buffer.from(before, 'latin1'));
  await expect(readPolicyFile(file)).rejects.toThrow(`${file} has another encoding than UTF-8`);
});
