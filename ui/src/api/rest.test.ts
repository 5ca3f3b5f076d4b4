import { afterEach, expect, it, vi } from 'vitest';
import { fetchTrust, forgetNode, noAnswerText } from './rest.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

function answerWith(body: BodyInit): void {
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(body)));
}

it('reports that the gateway does not answer if the timeout ends while the body arrives', async () => {
  answerWith(new ReadableStream({ start: (controller) => controller.error(new DOMException('', 'TimeoutError')) }));
  await expect(fetchTrust()).rejects.toThrow(noAnswerText);
});

it.each([
  ['waits for a slow body', 7_000, 'true'],
  ['gives up a body that pauses too long', 9_000, noAnswerText],
])('%s', async (_, pauseMs, expected) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.stubGlobal('fetch', (_url: string, { signal }: RequestInit) => {
    const start = (body: ReadableStreamDefaultController): void => {
      const timers = [...'true'].map((letter, i) => setTimeout(() => body.enqueue(Buffer.from(letter)), i * pauseMs));
      timers.push(setTimeout(() => body.close(), 3 * pauseMs));
      signal?.addEventListener('abort', () => {
        timers.forEach(clearTimeout);
        body.error(signal.reason);
      });
    };
    return Promise.resolve(new Response(new ReadableStream({ start })));
  });
  const outcome = fetchTrust().then(JSON.stringify, ({ message }: Error) => message);
  await vi.advanceTimersByTimeAsync(4 * pauseMs);
  expect(await outcome).toBe(expected);
});

it('names the proxy if the answer is not JSON', async () => {
  answerWith('<html>');
  await expect(fetchTrust()).rejects.toThrow('Check the proxy in front of it.');
});

it('repeats the idempotency key of an action until the outcome is known, also through another node', async () => {
  const keys: (string | null)[] = [];
  const notSaved = new Response('{"type":"urn:starling:problem:not-saved","detail":"Not saved."}', { status: 507 });
  const answers = [null, notSaved, new Response('{}'), new Response('{}')];
  vi.stubGlobal('fetch', (_url: string, { headers }: RequestInit) => {
    keys.push(new Headers(headers).get('idempotency-key'));
    const answer = answers.shift();
    return answer ? Promise.resolve(answer) : Promise.reject(new TypeError('Failed to fetch'));
  });
  await expect(forgetNode('a', null)).rejects.toThrow('It is unknown whether the change was made.');
  await expect(forgetNode('a', 'node-2')).rejects.toMatchObject({ message: 'Not saved.', isUnconfirmed: true });
  await forgetNode('a', null);
  await forgetNode('a', null);
  expect(keys.map((key) => key === keys[0])).toEqual([true, true, true, false]);
});
