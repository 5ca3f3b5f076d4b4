import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeKubernetesApi } from '../../../../../test/support/kubernetes-api.ts';
import { certificateRequests } from '../../kubernetes/certificate-requests.ts';
import { openClient } from '../../kubernetes/client.ts';
import { sweepAbandonedRequests } from './abandoned-requests.ts';

const collection = '/apis/cert-manager.io/v1/namespaces/demo/certificaterequests';
const nowMs = Date.UTC(2027, 0, 10);
const secondsAgo = (seconds: number): string => new Date(nowMs - 1_000 * seconds).toISOString();
let api: FakeKubernetesApi;

beforeEach(async () => {
  api = await FakeKubernetesApi.start();
});
afterEach(() => api.close());

function put(name: string, ageS: number, answer?: { type: string; ageS: number }): void {
  const status = answer && {
    conditions: [{ type: answer.type, status: 'True', lastTransitionTime: secondsAgo(answer.ageS) }],
    ...(answer.type === 'Ready' && { certificate: btoa('CHAIN') }),
  };
  api.put(collection, { metadata: { uid: name, name, creationTimestamp: secondsAgo(ageS) }, status });
}

/** Lets a node sweep so many times, and returns its pauses and errors. */
async function sweep(times: number) {
  const pauses: number[] = [];
  const errors: string[] = [];
  const sweeping = sweepAbandonedRequests({
    requests: certificateRequests(openClient(api.config), 'demo'),
    sleep: async (ms) => {
      if (pauses.push(ms) > times) throw new Error('stopped');
    },
    wallMs: () => nowMs,
    onError: ({ message }) => void errors.push(message),
  });
  await expect(sweeping).rejects.toThrow('stopped');
  return { pauses, errors };
}

it("a node deletes the programs' requests whose answer nobody has fetched, or that have waited for a day", async () => {
  put('issued', 70, { type: 'Ready', ageS: 70 });
  put('denied', 70, { type: 'Denied', ageS: 70 });
  put('issued-just-now', 7_200, { type: 'Ready', ageS: 20 });
  put('approved', 7_200, { type: 'Approved', ageS: 7_200 });
  put('waiting', 7_200);
  put('never-approved', 90_000);
  expect((await sweep(1)).errors).toEqual([]);
  const [listing, ...deletions] = api.requests;
  expect(listing?.query.get('labelSelector')).toBe('app.kubernetes.io/managed-by=starling-program');
  expect(deletions.map(({ method, path }) => `${method} ${path}`)).toEqual(
    ['issued', 'denied', 'never-approved'].map((name) => `DELETE ${collection}/${name}`),
  );
});

it('a request that another node has deleted first is no error', async () => {
  for (const name of ['first', 'second']) put(name, 90_000);
  api.refusal = { to: 'all', status: 404, message: 'not found', path: /first$/ };
  expect((await sweep(1)).errors).toEqual([]);
  expect(api.requests.at(-1)?.path).toBe(`${collection}/second`);
});

it('a node reports a failed sweep, and sweeps again after an hour', async () => {
  api.refusal = { to: 'all', status: 403, message: 'forbidden' };
  expect(await sweep(2)).toEqual({ pauses: [60_000, 3_600_000, 3_600_000], errors: ['forbidden', 'forbidden'] });
});
