import { paths, ProblemError } from '@starling/contract';
import { monitorRoutes } from '@starling/monitor/api';
import { Findings } from '@starling/monitor/core/findings/findings';
import { expect, it } from 'vitest';
import { useApiRig } from '../../../../test/support/api-rig.ts';
import { declaredDataFiles } from '../../../../test/processes/compatibility/stored-files.ts';

const rig = useApiRig();

/** Opens the API with a handler of marks, which notes its calls and rejects the text `bad`. */
async function open(unsaved: string[] = []): Promise<string[]> {
  const texts: string[] = [];
  await rig.open({
    unsavedAmong: (names) => Promise.resolve(names.filter((name) => unsaved.includes(name))),
    handlers: {
      addMark: ({ query: { text = '' } }) => {
        texts.push(text);
        if (text === 'bad') throw new ProblemError('malformed-request', 'No.');
        return { asOf: rig.view.asOf(), changes: [], omitted: texts.length, withoutJournal: [] };
      },
    },
  });
  return texts;
}

function mark(text: string, key?: string): ReturnType<typeof rig.request> {
  const headers = key === undefined ? {} : { 'idempotency-key': key };
  return rig.request(`${monitorRoutes.addMark.path}?text=${text}`, { method: 'POST', headers });
}

it('requests with one key have one effect and one answer, and requests without a key have one effect each', async () => {
  const texts = await open();
  const [first, second] = await Promise.all([mark('a', '"key"'), mark('a', 'key')]);
  expect(first).toMatchObject({ status: 200, body: second.body });
  await mark('b');
  await mark('b');
  expect(texts).toEqual(['a', 'b', 'b']);
});

it('a key of another request and a malformed key are rejected, and a rejected request leaves its key free', async () => {
  const texts = await open();
  const statuses: unknown[] = [];
  for (const [text, key] of [
    ['bad', 'key'],
    ['a', 'key'],
    ['b', 'key'],
    ['c', 'two words'],
  ] as const)
    statuses.push((await mark(text, key)).status);
  expect(statuses).toEqual([400, 200, 422, 400]);
  expect(texts).toEqual(['bad', 'a']);
});

it('an unsaved write is answered with 507, and its repetition succeeds once the file is saved', async () => {
  const unsaved = ['changes.json'];
  const texts = await open(unsaved);
  expect(await mark('a', 'key')).toMatchObject({ status: 507, body: { type: 'urn:starling:problem:not-saved' } });
  unsaved.pop();
  expect(await mark('a', 'key')).toMatchObject({ status: 200 });
  expect(texts).toEqual(['a']);
});

it('in a large network, where no reader computes findings, the findings show a write as soon as it is confirmed', async () => {
  rig.view.nodeCount = (): number => 1_000;
  const findings = new Findings(rig.view);
  const texts: string[] = [];
  const subject = { type: 'network' as const, nodes: [], name: 'the network' };
  findings.add({
    findings: ({ asOf }) =>
      texts.map((text) => ({
        subject,
        id: text,
        cause: 'silenced-everywhere',
        severity: 'warning',
        since: asOf.time,
        text,
      })),
  });
  expect(findings.recent()).toEqual([]);
  const addMark = (): never => {
    texts.push('written');
    return { asOf: rig.view.asOf(), changes: [], omitted: 0, withoutJournal: [] } as never;
  };
  await rig.open({ findings, handlers: { addMark } });
  await mark('a');
  expect(await rig.request(paths.nodes)).toMatchObject({ body: { findings: [{ id: 'written' }] } });
});

it('every file for which a write waits is a file of the data directory', () => {
  const files = Object.values(monitorRoutes).flatMap((route) => (route.method === 'POST' ? route.savedFiles : []));
  expect(declaredDataFiles()).toEqual(expect.arrayContaining(files));
});
