import { describe, expect, it } from 'vitest';
import { ApiServerError } from '../../kubernetes/api-server-error.ts';
import {
  submitRequest,
  type SigningJob,
  type CertificateRequests,
  type RequestCondition,
  type RequestState,
} from './submission.ts';

const ask: SigningJob = {
  pod: 'starling-0',
  podUid: 'uid-0',
  namespace: 'demo',
  name: 'starling-0-abc',
  issuer: { group: 'cert-manager.io', kind: 'Issuer', name: 'starling-ca-a' },
  durationS: 86_400,
  signingRequestPem: 'PEM',
};
const pending: RequestState = { conditions: [{ type: 'Approved', status: 'True' }], certificatePem: null };
const issued: RequestState = {
  conditions: [{ type: 'Ready', status: 'True', reason: 'Issued' }],
  certificatePem: 'CHAIN',
};

/** An API server that answers `get` with the given states one after the other, then with the last for ever. */
function fake(states: readonly (RequestState | ApiServerError)[], changes: Partial<CertificateRequests> = {}) {
  const calls: string[] = [];
  const manifests: object[] = [];
  let looks = 0;
  const requests: CertificateRequests = {
    create: (manifest) => {
      manifests.push(manifest);
      return Promise.resolve();
    },
    get: () => {
      const state = states[Math.min(looks++, states.length - 1)] ?? pending;
      return state instanceof ApiServerError ? Promise.reject(state) : Promise.resolve(state);
    },
    list: () => Promise.resolve([]),
    delete: (name) => {
      calls.push(`delete ${name}`);
      return Promise.resolve();
    },
    ...changes,
  };
  return { requests, calls, manifests };
}

/** Submits the request; time passes only by sleeping. `reasons`: why it waited, and when that was reported. */
async function submit(requests: CertificateRequests, { stopAfterMs = Infinity } = {}) {
  let nowMs = 0;
  const reasons: (readonly [number, string | null])[] = [];
  const sleep = (ms: number) => {
    nowMs += ms;
    return nowMs > stopAfterMs ? Promise.reject(new Error('stopped')) : Promise.resolve();
  };
  const onWaiting = (reason: string | null) => void reasons.push([nowMs, reason]);
  const result = await submitRequest(ask, { requests, sleep, random: () => 0, onWaiting }).catch(
    (error: Error) => error,
  );
  return { result, reasons, nowMs };
}

function state(...conditions: RequestCondition[]): RequestState {
  return { conditions, certificatePem: null };
}

describe('submitRequest', () => {
  it('polls until the chain is issued', async () => {
    const { requests, manifests } = fake([state(), pending, pending, issued]);
    expect((await submit(requests)).result).toEqual({ ok: true, value: 'CHAIN' });
    expect(manifests).toEqual([
      expect.objectContaining({
        metadata: expect.objectContaining({
          name: 'starling-0-abc',
          ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'starling-0', uid: 'uid-0' }],
        }),
        spec: {
          request: Buffer.from('PEM').toString('base64'),
          issuerRef: ask.issuer,
          duration: '86400s',
          usages: ['digital signature', 'server auth', 'client auth'],
          isCA: false,
        },
      }),
    ]);
  });

  it('keeps polling while the request is ready but has no certificate', async () => {
    const { requests } = fake([{ ...issued, certificatePem: null }, issued]);
    expect((await submit(requests)).result).toMatchObject({ ok: true });
  });

  it('deletes earlier requests of the pod, even if they are gone already', async () => {
    const { requests, calls } = fake([issued], {
      list: (label) => Promise.resolve(label === 'starling-pod-uid=uid-0' ? ['old-1', 'old-2'] : []),
    });
    expect((await submit(requests)).result).toMatchObject({ ok: true });
    expect(calls).toEqual(['delete old-1', 'delete old-2']);
    const gone = fake([issued], {
      list: () => Promise.resolve(['old']),
      delete: () => Promise.reject(new ApiServerError(404, 'gone')),
    });
    expect((await submit(gone.requests)).result).toMatchObject({ ok: true });
  });

  it('retries after errors of the API server, and after a lost answer', async () => {
    let attempts = 0;
    const { requests } = fake([new ApiServerError(0, 'no answer'), new ApiServerError(503, 'busy'), issued], {
      create: () => {
        attempts += 1;
        return Promise.reject(
          attempts === 1
            ? new ApiServerError(500, 'failed calling webhook')
            : new ApiServerError(409, 'already exists'),
        );
      },
    });
    expect((await submit(requests)).result).toMatchObject({ ok: true });
    expect(attempts).toBe(2);
  });
});

describe('submitRequest gives the reason if the request is', () => {
  const endings: readonly (readonly [string, RequestState, string, string])[] = [
    [
      'denied by the approver',
      state({ type: 'Denied', status: 'True', reason: 'policy', message: 'not you' }),
      'denied',
      'not you',
    ],
    ['invalid', state({ type: 'InvalidRequest', status: 'True', message: 'bad usages' }), 'failed', 'bad usages'],
    [
      'failed',
      state({ type: 'Ready', status: 'False', reason: 'Failed', message: 'no such key' }),
      'failed',
      'no such key',
    ],
  ];
  it.each(endings)('%s', async (_, ending, reason, detail) => {
    const { requests } = fake([pending, ending]);
    expect((await submit(requests)).result).toMatchObject({
      ok: false,
      reason: { code: reason, detail: expect.stringContaining(detail) },
    });
  });

  it('sent to a cluster without cert-manager, and how to install it', async () => {
    const { requests, manifests } = fake([issued], {
      list: () => Promise.reject(new ApiServerError(404, 'page not found')),
    });
    expect((await submit(requests)).result).toMatchObject({
      reason: { code: 'no-cert-manager', detail: expect.stringContaining('helm install cert-manager') },
    });
    expect(manifests).toEqual([]);
  });

  it('forbidden by roles or by the admission policy', async () => {
    const { requests } = fake([issued], {
      create: () => Promise.reject(new ApiServerError(403, 'a node may not be an authority')),
    });
    expect((await submit(requests)).result).toEqual({
      ok: false,
      reason: { code: 'forbidden', detail: 'a node may not be an authority' },
    });
  });

  it('deleted while it is pending', async () => {
    const { requests } = fake([pending, new ApiServerError(404, 'starling-0-abc not found')]);
    expect((await submit(requests)).result).toMatchObject({
      reason: { code: 'failed', detail: 'starling-0-abc not found' },
    });
  });
});

describe('submitRequest waits', () => {
  it('for an approval and then for the issuer, however long, and reports why after a while', async () => {
    const pending = { type: 'Ready', status: 'False', reason: 'Pending', message: 'no token' };
    const approved = { type: 'Approved', status: 'True' };
    const { requests, manifests } = fake([
      ...Array<RequestState>(100).fill(state()),
      ...Array<RequestState>(100).fill(state(approved, pending)),
      issued,
    ]);
    const { result, reasons } = await submit(requests);
    expect(result).toMatchObject({ ok: true });
    expect(manifests).toHaveLength(1);
    expect(reasons.map(([, reason]) => reason)).toEqual([
      'nobody has approved the CertificateRequest demo/starling-0-abc',
      'Issuer starling-ca-a has not signed the CertificateRequest demo/starling-0-abc: Ready=False (Pending): no token',
      null,
    ]);
    expect(reasons[0]?.[0]).toBeGreaterThan(5_000);
  });

  it('for an API server that does not answer, until the process stops', async () => {
    const { requests } = fake([], { list: () => Promise.reject(new ApiServerError(0, 'connection refused')) });
    const { result, reasons } = await submit(requests, { stopAfterMs: 3_600_000 });
    expect(result).toMatchObject({ message: 'stopped' });
    expect(reasons.map(([, reason]) => reason)).toEqual(['connection refused', null]);
  });
});

it('waits as long as a rejection of the API server asks', async () => {
  const { requests } = fake([new ApiServerError(429, 'too many requests', 20_000), issued]);
  expect((await submit(requests)).reasons.at(-1)).toEqual([20_200, null]);
});

it.each([
  [pending, 'cert-manager'],
  [new ApiServerError(500, 'failed calling webhook "webhook.cert-manager.io": connection refused'), 'cert-manager'],
  [new ApiServerError(0, 'no answer from the API server'), 'the API server'],
])('a request that gets %j for a long time waits for %s', async (answer, obstacle) => {
  const { requests } = fake([...Array<typeof answer>(20).fill(answer), issued]);
  const obstacles: unknown[] = [];
  await submitRequest(ask, {
    requests,
    sleep: async () => undefined,
    random: () => 0,
    onWaiting: (_reason, waitsFor) => obstacles.push(waitsFor),
  });
  expect(obstacles).toEqual([obstacle, undefined]);
});
