import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { V1Pod } from '@kubernetes/client-node';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createTestAuthority } from '../../../../test/support/authority.ts';
import { eventually } from '../../../../test/support/eventually.ts';
import { type ApiObject, FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { openClient } from '@starling/network/kubernetes';
import { backoffMs, Informer, type InformerLimits } from './informer.ts';

const path = '/api/v1/namespaces/demo/pods';
let api: FakeKubernetesApi;
let informer: Informer<V1Pod, string> | null = null;
let changes: string[] = [];
let errors: (string | null)[] = [];
let nowMs = 0;

beforeEach(async () => {
  api = await FakeKubernetesApi.start();
  changes = [];
  errors = [];
  nowMs = 0;
});
afterEach(() => {
  informer?.stop();
  api.close();
});

const pod = (name: string, text = name): ApiObject => ({
  metadata: { uid: `uid-${name}`, name, annotations: { text } },
});

function start(limits: Partial<InformerLimits> = {}, retains?: (text: string) => boolean): Informer<V1Pod, string> {
  informer = new Informer<V1Pod, string>({
    client: openClient(api.config),
    apiVersion: 'v1',
    kind: 'Pod',
    namespace: 'demo',
    labelSelector: 'a=b',
    read: ({ metadata }) => metadata?.annotations?.['text'] ?? '',
    ...(retains && { retains }),
    onChanged: (uid, text) => changes.push(`${uid} ${text}`),
    onDeleted: (uid, text) => changes.push(`${uid} deleted, was ${text}`),
    onErrorChanged: (error) => errors.push(error),
    nowMs: () => nowMs,
    random: () => 0.5,
    limits: { firstBackoffMs: 2, maxBackoffMs: 20, ...limits },
  });
  return informer;
}

const copied = (...texts: string[]) =>
  eventually(
    `the copy has ${texts.join()}, not ${informer?.values.join()}`,
    () => [...(informer?.values ?? [])].sort().join() === texts.join(),
  );
const watched = () => eventually('a watch is open', () => api.watching === 1);
const lists = () => api.requests.filter(({ query }) => query.get('watch') === null);
const watches = () => api.requests.filter(({ query }) => query.get('watch') === 'true');

describe('Informer', () => {
  it('lists the collection, then applies the events of a watch', async () => {
    for (const name of ['a', 'b', 'c', 'd', 'e']) api.put(path, pod(name));
    start();
    await watched();
    expect(lists()).toHaveLength(1);
    expect(watches()[0]?.query.toString()).toBe(
      `watch=true&resourceVersion=${api.version}&labelSelector=a%3Db&allowWatchBookmarks=true&timeoutSeconds=240`,
    );
    api.put(path, pod('f'));
    api.put(path, pod('a', 'z'));
    api.remove(path, 'uid-b');
    await copied('c', 'd', 'e', 'f', 'z');
    expect(changes.slice(5)).toEqual(['uid-f f', 'uid-a z', 'uid-b deleted, was b']);
    expect(errors).toEqual([]);
  });

  it('resumes a broken watch from the last version, even if it broke within a line, without reporting an error', async () => {
    start();
    await watched();
    api.put(path, pod('a'));
    await copied('a');
    const { version } = api;
    await api.write('{"type":"ADDED","object":{"metadata":{"uid":"uid-half","na');
    api.breakWatches();
    api.put(path, pod('b'));
    await copied('a', 'b');
    expect(watches()[1]?.query.get('resourceVersion')).toBe(version);
    expect(lists()).toHaveLength(1);
    expect(errors).toEqual([]);
  });

  it('resumes from the version of a bookmark, so that the version of a quiet collection does not expire', async () => {
    start();
    await watched();
    api.bookmark();
    const { version } = api;
    api.end();
    await eventually('it watches again', () => watches().length === 2);
    expect(watches()[1]?.query.get('resourceVersion')).toBe(version);
  });

  it("watches a quiet collection again and again, without the client's growing back-off", async () => {
    start();
    // That back-off would wait 16 s before the seventh watch, which is beyond the deadline of `eventually`.
    for (let count = 1; count <= 7; count++) {
      await eventually(`watch ${count} is open`, () => watches().length === count && api.watching === 1);
      nowMs += 240_000;
      api.end();
    }
    expect([lists().length, errors]).toEqual([1, []]);
  });

  it.each(['event', 'status'])(
    'lists again when its version has expired, as reported by the %s, and reports objects deleted in the meantime',
    async (how) => {
      api.put(path, pod('a'));
      api.put(path, pod('b'));
      start();
      await watched();
      if (how === 'status') api.refusal = { to: 'watch', status: 410, message: 'too old resource version' };
      api.breakWatches();
      api.remove(path, 'uid-a');
      api.compact();
      await eventually('it lists again', () => lists().length > 1);
      api.refusal = null;
      await watched();
      await copied('b');
      expect(changes).toContain('uid-a deleted, was a');
    },
  );
});

describe('Informer, for events', () => {
  it('asks only for the present version when its own has expired, and keeps what it has', async () => {
    api.put(path, pod('a'));
    start({}, () => true);
    await watched();
    api.breakWatches();
    api.compact();
    await eventually(
      'it watches from the new version',
      () => watches().at(-1)?.query.get('resourceVersion') === api.version,
    );
    expect(lists().map(({ query }) => query.toString())).toEqual(['labelSelector=a%3Db&limit=250', 'limit=1']);
    expect(informer?.values).toEqual(['a']);
  });

  it('keeps only the wanted events, and no more than its limit', async () => {
    for (const name of ['noise', 'a']) api.put(path, pod(name));
    start({ maxObjects: 2 }, (text) => text !== 'noise');
    await watched();
    for (const event of [pod('n', 'noise'), pod('b'), pod('c'), pod('a', 'z')]) api.put(path, event);
    await copied('b', 'z');
  });
});

describe('Informer, when the API server fails', () => {
  it('reports a refusal once, keeps the copy, backs off, and reports the recovery', async () => {
    api.put(path, pod('a'));
    start();
    await watched();
    api.refusal = { to: 'all', status: 403, message: 'pods is forbidden: no role' };
    api.breakWatches();
    await eventually('it is refused a few times', () => api.requests.length > 6);
    expect(errors).toEqual(['the API server answered 403 (Forbidden)']);
    expect(informer?.values).toEqual(['a']);
    api.refusal = null;
    await watched();
    api.put(path, pod('b'));
    await copied('a', 'b');
    expect(errors.at(-1)).toBeNull();
  });

  it('lists again after any error event, and reports its message', async () => {
    start();
    await watched();
    const object = { kind: 'Status', code: 504, message: 'Timeout: Too large resource version: 900, current: 100' };
    await api.write(`${JSON.stringify({ type: 'ERROR', object })}\n`);
    await eventually('it lists again', () => lists().length === 2);
    expect(errors).toEqual([object.message]);
    // The watch that got the error is closed, so that a later reset of its connection cannot end the process.
    await eventually('only the new watch is open', () => watches().length === 2 && api.watching === 1);
  });

  it('follows short pages to the end of a list', async () => {
    for (const name of ['a', 'b', 'c']) api.put(path, pod(name));
    api.maxPageObjects = 1;
    start();
    await copied('a', 'b', 'c');
    expect([lists().length, errors]).toEqual([3, []]);
  });

  it.each(['list', 'watch'] as const)('waits as long as the rejection of a %s asks', async (to) => {
    api.refusal = { to, status: 429, message: 'too many requests', retryAfterS: 1 };
    start();
    const rejected = to === 'list' ? lists : watches;
    await eventually('it asks again', () => rejected().length > 1);
    const [first, second] = rejected();
    expect((second?.atMs ?? 0) - (first?.atMs ?? 0)).toBeGreaterThan(900);
  });

  it('keeps nothing of a collection that has too many objects', async () => {
    for (const name of ['a', 'b', 'c']) api.put(path, pod(name));
    start({ maxObjects: 2 });
    await eventually('the error is reported', () => errors.includes('there are more than 2 objects'));
    expect(informer?.values).toEqual([]);
  });

  it('backs off when the server closes each watch immediately', async () => {
    api.onWatch = (response) => void response.end() === undefined;
    start();
    await eventually('the error is reported', () => errors.includes('the API server closes each watch immediately'));
  });

  it('does not send its token to a server whose certificate is not from the cluster', async () => {
    api.trust((await createTestAuthority('Another cluster')).root);
    start();
    await eventually('the error is reported', () => errors.length > 0);
    expect(errors[0]).toMatch(/^no answer from the API server: /);
    expect(api.requests).toEqual([]);
  });

  it('trusts the root certificate that has replaced the first one', async () => {
    api.put(path, pod('a'));
    const root = readFileSync(join(api.accountFolder, 'ca.crt'), 'utf8');
    api.trust((await createTestAuthority('Former root')).root);
    start();
    await eventually('the error is reported', () => errors.length > 0);
    api.trust(root);
    await copied('a');
  });

  it('reports that the pod has no token', async () => {
    rmSync(join(api.accountFolder, 'token'));
    start();
    await eventually('the error is reported', () => errors.length > 0);
    expect(errors[0]).toContain('ENOENT');
  });

  it('closes its connection when it is stopped, and sends no more requests', async () => {
    start();
    await watched();
    informer?.stop();
    await eventually('the connection is closed', () => api.watching === 0);
    expect(api.requests).toHaveLength(2);
  });
});

it('doubles the back-off after each failure, up to a limit, and shortens it at random by at most half', () => {
  const bounds = { firstBackoffMs: 1_000, maxBackoffMs: 60_000 };
  expect([1, 2, 3, 6, 7, 50].map((failures) => backoffMs(failures, () => 1, bounds))).toEqual([
    1_000, 2_000, 4_000, 32_000, 60_000, 60_000,
  ]);
  expect(backoffMs(3, () => 0, bounds)).toBe(2_000);
});
