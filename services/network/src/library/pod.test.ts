/** A pod against a strict API server. Its pauses take no real time. */
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createTestAuthority } from '../../../../test/support/authority.ts';
import { release, ReleaseApi } from '../../../../test/support/release-api.ts';
import type { CertificateSource } from '../certificates/certificate-source.ts';
import { startRenewal } from '../certificates/renewal.ts';
import { logTo } from './error-listener.ts';
import { openPod, type Pod } from './pod.ts';

const soon = { interval: 5 };
let api: ReleaseApi;
let stopped: AbortController;
let pod: Pod | undefined;
let errors: string[];
let nowMs: number;
/** Called after each pause of the pod, so that a test can end a fault at a time of the pod's clock. */
let afterPause: () => void;

beforeEach(async () => {
  api = await ReleaseApi.start();
  stopped = new AbortController();
  pod = undefined;
  errors = [];
  nowMs = 0;
  afterPause = () => undefined;
});
afterEach(async () => {
  stopped.abort();
  await pod?.close();
  api.close();
  vi.unstubAllEnvs();
});

const onError = ({ message }: Error): void => void errors.push(message);

async function open(variables = api.variables): Promise<Pod> {
  const sleep = async (ms: number, signal: AbortSignal): Promise<void> => {
    await setImmediate(undefined, { signal });
    nowMs += ms;
    afterPause();
  };
  const environment = { folder: api.folder, variables, sleep, monotonicMs: () => nowMs };
  return (pod = await openPod({ release, signal: stopped.signal, onError }, environment));
}

/** Opens the pod and its certificates, and renews them. The renewal's own timer never expires. */
async function start(): Promise<CertificateSource> {
  const source = await (
    await open()
  ).openCertificates({
    cluster: 'starling',
    nodeId: '1'.repeat(64),
    wallMs: Date.now,
    checkQuicCertificates: () => undefined,
    file: { read: async () => null, write: async () => undefined },
    random: () => 0.5,
  });
  const stop = startRenewal({
    source,
    log: logTo(onError),
    scheduler: { every: () => ({ cancel: () => undefined }) } as never,
    onLeafRenewed: () => undefined,
    onTrustChanged: () => undefined,
  });
  stopped.signal.addEventListener('abort', stop);
  return source;
}

function afterMs(delayMs: number, act: () => void): void {
  const dueMs = nowMs + delayMs;
  afterPause = () => {
    if (nowMs < dueMs) return;
    afterPause = () => undefined;
    act();
  };
}

const signerOf = (source: CertificateSource): string => new X509Certificate(source.current().chainPem).issuer;
const rootCountOf = (source: CertificateSource): number => source.current().roots.fingerprints.length;

describe('a pod that starts', () => {
  it('takes its options from the release, is a replica, and leaves no request behind', async () => {
    api.apply();
    expect((await start()).current().uri).toBe('spiffe://starling/program/shop.orders-1');
    expect(pod?.options).toEqual({ ...api.options, ephemeral: true });
    expect(api.certificateRequests.size).toBe(0);
    expect(errors).toEqual([]);
  });

  it('trusts the further roots of the release', async () => {
    api.trustMap = { 'hosts.crt': (await createTestAuthority('Hosts')).root, note: 'no root' };
    api.apply();
    expect(rootCountOf(await start())).toBe(2);
  });

  it('is rejected at once without the token or the variables of a pod', async () => {
    await expect(open({})).rejects.toThrow('needs the variables KUBERNETES_SERVICE_HOST');
    writeFileSync(join(api.folder, 'token'), 'e30.e30.x');
    await expect(open()).rejects.toThrow('needs the token of a pod');
  });

  it('waits as long as a busy API server asks, and says nothing', async () => {
    api.apply();
    api.busyCalls = 1;
    await open();
    expect(nowMs).toBeGreaterThanOrEqual(3_000);
    expect(errors).toEqual([]);
  });

  it('says once that the release is away, and joins when it is installed', async () => {
    afterMs(600_000, () => api.apply());
    await start();
    expect(errors).toEqual([expect.stringMatching(/is not installed, or .* add shop\/orders to the chart's value/)]);
  });

  it('says once that the admission policy rejects it, and keeps asking', async () => {
    api.apply();
    api.admittedSigner = 'b';
    afterMs(200_000, () => (api.admittedSigner = 'a'));
    await start();
    expect(errors).toEqual([expect.stringMatching(/keeps trying: .*the issuer must be Issuer starling-ca-b/)]);
  });

  it('sends its token to no unverified server, even if the program has switched verification off', async () => {
    using _ = vi.spyOn(process, 'emitWarning').mockReturnValue();
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
    writeFileSync(join(api.folder, 'ca.crt'), (await createTestAuthority('Another cluster')).root);
    afterMs(30_000, () => stopped.abort());
    await expect(open()).rejects.toMatchObject({ name: 'AbortError' });
    expect(errors).toEqual([expect.stringMatching(/no answer from the API server: .*certificate/)]);
    expect(api.calls).toEqual([]);
  });
});

describe('a request that waits for cert-manager', () => {
  beforeEach(() => {
    api.apply();
    api.workingSigners = ['b'];
  });

  it('is deleted when the pod stops', async () => {
    afterMs(60_000, () => stopped.abort());
    await expect(start()).rejects.toMatchObject({ name: 'AbortError' });
    expect(errors).toEqual([expect.stringContaining('The certificate request waits')]);
    expect(api.calls.at(-1)).toMatch(/^DELETE .* 200$/);
    expect(api.certificateRequests.size).toBe(0);
  });

  it('goes with the release, and the pod joins a new installation', async () => {
    const counts: number[] = [];
    afterMs(20_000, () => {
      counts.push(api.certificateRequests.size);
      api.uninstall();
      counts.push(api.certificateRequests.size);
      api.workingSigners = ['a'];
      afterMs(20_000, () => api.apply());
    });
    expect(signerOf(await start())).toBe('CN=a');
    expect(counts).toEqual([1, 0]);
  });

  it('is replaced when the release gets another issuer', async () => {
    afterMs(20_000, () => {
      api.admittedSigner = 'b';
      api.apply(['a', 'b'], 'b');
    });
    expect(signerOf(await start())).toBe('CN=b');
    expect(api.certificateRequests.size).toBe(0);
  });
});

describe('a pod that runs', () => {
  it.each([true, false])('follows a rotation without a timer or a message (may watch: %s)', async (allowsWatch) => {
    api.allowsWatch = allowsWatch;
    api.apply();
    const source = await start();
    api.renewToken();

    // cert-manager makes the anchor a while after the upgrade.
    api.anchors = ['a'];
    afterMs(30_000, () => api.anchors.push('b'));
    api.apply(['a', 'b']);
    await expect.poll(() => rootCountOf(source), soon).toBe(2);
    expect(signerOf(source)).toBe('CN=a');

    // The admission policy changes after the ConfigMap.
    afterPause = () => {
      if (api.calls.some((call) => /^POST .* 403$/.test(call))) api.admittedSigner = 'b';
    };
    api.apply(['a', 'b'], 'b');
    await expect.poll(() => signerOf(source), soon).toBe('CN=b');
    expect(api.calls.filter((call) => /^POST .* 201$/.test(call))).toHaveLength(2);
    expect(api.certificateRequests.size).toBe(0);
    expect(errors).toEqual([]);
  });

  it('keeps its certificate when the release is uninstalled, and says so once', async () => {
    api.apply();
    const source = await start();
    await expect.poll(() => api.watches, soon).toBe(1);
    api.uninstall();
    afterMs(600_000, () => api.apply(['a', 'b']));
    await expect.poll(() => rootCountOf(source), soon).toBe(2);
    expect(errors).toEqual([expect.stringMatching(/^The present roots stay in use\. .*is not installed/)]);
  });

  it('ends its watch when it stops', async () => {
    api.apply();
    await start();
    await expect.poll(() => api.watches, soon).toBe(1);
    stopped.abort();
    await expect.poll(() => api.watches, soon).toBe(0);
    expect(errors).toEqual([]);
  });
});
