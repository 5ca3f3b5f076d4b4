import { apiRoutes, ProblemError } from '@starling/contract';
import { expect, it } from 'vitest';
import { useApiRig } from '../../../../test/support/api-rig.ts';

const rig = useApiRig();

/** Opens the API with a handler of sign-outs, which notes its calls and rejects the session `bad`. */
async function open(unsaved: string[] = []): Promise<string[]> {
  const sessions: string[] = [];
  await rig.open({
    unsavedAmong: (names) => Promise.resolve(names.filter((name) => unsaved.includes(name))),
    handlers: {
      addSignOut: ({ query: { session = '' } }) => {
        sessions.push(session);
        if (session === 'bad') throw new ProblemError('malformed-request', 'No.');
        return { asOf: rig.view.asOf(), signOuts: sessions.map((text) => ({ session: text, expires: '' })) };
      },
    },
  });
  return sessions;
}

function signOut(session: string, key?: string): ReturnType<typeof rig.request> {
  const headers = key === undefined ? {} : { 'idempotency-key': key };
  return rig.request(`${apiRoutes.addSignOut.path}?session=${session}`, { method: 'POST', headers });
}

it('requests with one key have one effect and one answer, and requests without a key have one effect each', async () => {
  const sessions = await open();
  const [first, second] = await Promise.all([signOut('a', '"key"'), signOut('a', 'key')]);
  expect(first).toMatchObject({ status: 200, body: second.body });
  await signOut('b');
  await signOut('b');
  expect(sessions).toEqual(['a', 'b', 'b']);
});

it('a key of another request and a malformed key are rejected, and a rejected request leaves its key free', async () => {
  const sessions = await open();
  const statuses: unknown[] = [];
  for (const [text, key] of [
    ['bad', 'key'],
    ['a', 'key'],
    ['b', 'key'],
    ['c', 'two words'],
  ] as const)
    statuses.push((await signOut(text, key)).status);
  expect(statuses).toEqual([400, 200, 422, 400]);
  expect(sessions).toEqual(['bad', 'a']);
});

it('an unsaved write is answered with 507, and its repetition succeeds once the file is saved', async () => {
  const unsaved = ['sign-outs.json'];
  const sessions = await open(unsaved);
  expect(await signOut('a', 'key')).toMatchObject({ status: 507, body: { type: 'urn:starling:problem:not-saved' } });
  unsaved.pop();
  expect(await signOut('a', 'key')).toMatchObject({ status: 200 });
  expect(sessions).toEqual(['a']);
});
