import { expect, it, onTestFinished } from 'vitest';
import { openTerminalReceiver } from './terminal-receiver.ts';

it('the terminal shows a message without its control characters, and nothing that was sent to another path', async () => {
  const shown: (readonly string[])[] = [];
  const { address, close } = await openTerminalReceiver((lines) => shown.push(lines));
  onTestFinished(close);
  const url = address.replace('terminal=ntfy:', '');
  const title = `=?UTF-8?B?${Buffer.from('Critical: café is down').toString('base64')}?=`;
  const message = { method: 'POST', headers: { title }, body: 'Since 14:20 UTC\nAlso affected: \u001b[2Japp-1' };

  expect((await fetch(new URL('/other', url), message)).status).toBe(404);
  expect((await fetch(url, message)).status).toBe(200);
  expect(shown).toEqual([
    ['Critical: café is down', 'Since 14:20 UTC', expect.stringMatching(/^Also affected: .*app-1$/)],
  ]);
  expect(shown.join()).not.toContain('\u001b');
});
