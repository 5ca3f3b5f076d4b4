/**
 * `helm install` as in the README: five nodes, their certificates, a rolling restart, the web UI and Prometheus. These tests
 * need a machine that is not overloaded, so this file runs alone.
 */
import { createHash, X509Certificate } from 'node:crypto';
import type { CertificateInfo, NodeResponse } from '@starling/contract';
import { limits } from '@starling/gossip';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type CertificateRequest, isReady, kubectl, list, nodePods, type Pod, type Secret } from './support/kubectl.ts';
import { type Forward, portForward } from './support/port-forward.ts';
import { alertsOf, rulesOf, scrapeTargetsOf, monitoringSkipReason } from './support/prometheus.ts';
import {
  createNamespace,
  expectNoFailure,
  helmTest,
  install,
  metricOf,
  podNames,
  release,
  removeNamespace,
  waitForRollout,
  nodesSeenBy,
  waitForNetwork,
} from './support/release.ts';
import { waitUntil } from './support/wait-until.ts';
import { NetworkWatch } from './support/watch.ts';
import { recordFigure } from '../../support/figures.ts';
import { desktop, expectReadable } from '../../processes/ui/accessibility.ts';
import { browserSkipReason, launchBrowser } from '../../processes/ui/browser.ts';

const namespace = 'starling-install';
const nodes = 5;
const completeWithinMs = 60_000;
const gapBoundMs = 3 * limits.liveIntervalMs;
const mebibyte = 1_048_576;
const nodeMemoryBytes = 130 * mebibyte;
const uiMemoryBytes = 100 * mebibyte;
const monitors =
  monitoringSkipReason === ''
    ? ['podMonitor', 'networkMonitor', 'rules'].map((object) => `monitoring.${object}.enabled=true`)
    : [];

/** Starts a second process under a copy of the node's key. The process runs until the test ends it, for 270 s at most. */
const useIdentityTwice = `cp -r /var/lib/starling /tmp/copy && chmod -R go= /tmp/copy && STARLING_DATA_DIR=/tmp/copy STARLING_LISTEN=0.0.0.0:9750 \
  STARLING_API_LISTEN=127.0.0.1:9751 STARLING_METRICS_LISTEN=127.0.0.1:9752 \
  sh -c 'echo $$ >/tmp/thief.pid && exec timeout 270 node services/node/dist/main.js'`;

let notes = '';
let completeMs = Infinity;
let forward: Forward;

beforeAll(async () => {
  await createNamespace(namespace);
  const start = performance.now();
  notes = await install(namespace, [`node.replicas=${nodes}`, ...monitors]);
  await waitForNetwork(namespace, nodes);
  completeMs = performance.now() - start;
  await waitForRollout(namespace, `deployment/${release}-ui`);
  forward = await portForward(namespace, `svc/${release}-ui`, 8080);
});
afterAll(async () => {
  forward?.close();
  await removeNamespace(namespace);
});

async function certificateOf(id: string): Promise<CertificateInfo> {
  const answer = await fetch(`${forward.origin}/v1/nodes/${id}`);
  const { node } = (await answer.json()) as NodeResponse;
  if (node.certificate === null) throw new Error(`${node.name} shows no certificate`);
  return node.certificate;
}

/** What cert-manager issued to the pods, by the name of the pod's owner reference. */
async function issuedTo(pods: readonly Pod[]): Promise<Map<string, X509Certificate>> {
  const requests = await list<CertificateRequest>('certificaterequests', namespace);
  const issued = new Map<string, X509Certificate>();
  for (const { metadata, status, spec } of requests) {
    const owner = pods.find((pod) =>
      metadata.ownerReferences?.some(({ kind, uid }) => kind === 'Pod' && uid === pod.metadata.uid),
    );
    if (owner === undefined || status?.certificate === undefined) continue;
    expect(spec.issuerRef.name).toBe(`${release}-ca-a`);
    expect(issued.has(owner.metadata.name), `one request of ${owner.metadata.name}`).toBe(false);
    issued.set(owner.metadata.name, new X509Certificate(Buffer.from(status.certificate, 'base64')));
  }
  return issued;
}

describe('helm install', () => {
  it(`gives ${nodes} nodes that all see each other`, async () => {
    recordFigure({
      name: `time from helm install until ${nodes} nodes see each other`,
      value: completeMs / 1_000,
      unit: 's',
      atMost: completeWithinMs / 1_000,
    });
    await expectNoFailure(namespace);
    for (const pod of await nodePods(namespace))
      expect(pod.status.containerStatuses?.[0]?.restartCount, pod.metadata.name).toBe(0);
  });

  it('connects every node, and all views agree', async () => {
    for (const pod of podNames(nodes))
      expect(await metricOf(namespace, pod, 'starling_peers'), `peers of ${pod}`).toBeGreaterThanOrEqual(1);
    await waitUntil('one view of all nodes', async () => {
      const views = await Promise.all(podNames(nodes).map((pod) => metricOf(namespace, pod, 'starling_views')));
      return views.every((number) => number === 1) ? null : `views counted: ${views.join()}`;
    });
  });
});

describe('certificates', () => {
  it('each pod shows the one that cert-manager issued to it, of its own name and key', async () => {
    const issued = await issuedTo(await nodePods(namespace));
    const seen = await nodesSeenBy(namespace, `${release}-0`);
    expect([...issued.keys()].sort()).toEqual(podNames(nodes));
    const keys = new Set<string>();
    for (const { id, name } of seen) {
      const shown = await certificateOf(id);
      const leaf = issued.get(name);
      expect(shown).toMatchObject({
        uri: `spiffe://starling/leaf/${namespace}.${name}`,
        binding: 'first-come',
        fingerprint: createHash('sha256')
          .update(leaf?.raw ?? '')
          .digest('hex'),
      });
      keys.add(leaf?.publicKey.export({ type: 'spki', format: 'pem' }).toString() ?? '');
    }
    expect(keys.size).toBe(nodes);
  });

  it('no Secret holds the key of a node, and no pod of a node names a Secret with a key', async () => {
    const issued = await issuedTo(await nodePods(namespace));
    const withKeys = (await list<Secret>('secrets', namespace)).filter(({ data }) => data?.['tls.key'] !== undefined);
    expect(withKeys.map(({ metadata }) => metadata.name).sort()).toEqual([
      `${release}-anchor-a`,
      `${release}-ca-a`,
      `${release}-ui-tls`,
    ]);
    const leaves = [...issued.values()].map((leaf) => leaf.publicKey.export({ type: 'spki', format: 'pem' }));
    for (const { metadata, data } of withKeys) {
      const owned = new X509Certificate(Buffer.from(data?.['tls.crt'] ?? '', 'base64')).publicKey.export({
        type: 'spki',
        format: 'pem',
      });
      expect(leaves, metadata.name).not.toContain(owned);
    }
    const pod = await kubectl([
      '--namespace',
      namespace,
      'get',
      'pod',
      `${release}-0`,
      '--output',
      'jsonpath={.spec.volumes[*].projected.sources[*].secret}',
    ]);
    expect(pod).not.toContain('tls.key');
  });
});

describe('memory at rest', () => {
  it.each([
    ['a node', 'component=node', nodeMemoryBytes],
    ['the visualizer', 'component=ui', uiMemoryBytes],
  ])('of %s is exported as a metric', async (what, component, boundBytes) => {
    for (const { metadata } of await list<Pod>('pods', namespace, {
      labelSelector: `app.kubernetes.io/${component}`,
    })) {
      const bytes = await metricOf(namespace, metadata.name, 'process_resident_memory_bytes');
      expect(bytes, metadata.name).toBeGreaterThan(0);
      recordFigure({
        name: `resident memory of ${what} (${metadata.name})`,
        value: bytes / mebibyte,
        unit: 'MiB',
        atMost: boundBytes / mebibyte,
      });
    }
  });
});

describe.skipIf(monitoringSkipReason !== '')(`Prometheus${monitoringSkipReason}`, () => {
  it('finds every pod, and the whole network once, and all are up', async () => {
    await waitUntil('every target is up', async () => {
      const targets = await scrapeTargetsOf(namespace);
      const down = targets
        .filter(({ health }) => health !== 'up')
        .map(({ labels, lastError }) => `${labels['pod']} ${lastError}`);
      return targets.length === nodes + 2 && down.length === 0
        ? null
        : `${targets.length} targets of ${nodes + 2}; not up: ${down.join(', ') || 'none'}`;
    });
  });

  it('loads the rules, and every expression is sound', async () => {
    await waitUntil('the rules are evaluated', async () => {
      const rules = await rulesOf(`${namespace}.${release}`);
      const unsound = rules
        .filter(({ health }) => health !== 'ok')
        .map(({ name, health, lastError }) => `${name} ${health} ${lastError ?? ''}`);
      return rules.length > 5 && unsound.length === 0 ? null : `${rules.length} rules; ${unsound.join(', ')}`;
    });
    expect((await alertsOf(namespace)).filter(({ state }) => state === 'firing')).toEqual([]);
  });
});

describe('a rolling restart under load', () => {
  it('judges no node failed', async () => {
    const load = startLoad(forward, 4);
    // The first pod goes last: it sees all others go. The last one comes back first, and sees the rest.
    const first = new NetworkWatch(forward, `${release}-0`);
    let second: NetworkWatch | null = null;
    try {
      await first.opened();
      const before = (await nodePods(namespace)).find(({ metadata }) => metadata.name === `${release}-4`)?.metadata.uid;
      await kubectl(['--namespace', namespace, 'rollout', 'restart', `statefulset/${release}`]);
      await waitUntil('the last pod is back', async () => {
        const pod = (await nodePods(namespace)).find(({ metadata }) => metadata.name === `${release}-4`);
        return pod !== undefined && pod.metadata.uid !== before && isReady(pod) ? null : 'the old one or none';
      });
      second = new NetworkWatch(forward, `${release}-4`);
      await second.opened();
      await waitForRollout(namespace);
      await waitForNetwork(namespace, nodes);
      for (const watch of [first, second]) {
        const { name, milliseconds } = watch.longestGap();
        recordFigure({
          name: `longest wait of ${watch.from} for a record during a rolling restart (of ${name})`,
          value: milliseconds,
          unit: 'ms',
          atMost: gapBoundMs,
        });
        expect(
          [...watch.states].filter((state) => state.endsWith(' failed')),
          `seen from ${watch.from}`,
        ).toEqual([]);
        expect(
          [...watch.states].some((state) => state.endsWith(' left')),
          `${watch.from} saw nodes go`,
        ).toBe(true);
      }
      await expectNoFailure(namespace);
      expect(load.answered(), 'answers under load').toBeGreaterThan(100);
    } finally {
      load.end();
      first.close();
      second?.close();
    }
  });
});

describe.skipIf(browserSkipReason !== '')(`the page, by port-forward${browserSkipReason}`, () => {
  it('shows every node live, is readable for everybody, and verifies a record', async () => {
    const browser = await launchBrowser();
    try {
      const context = await browser.newContext({ viewport: desktop, reducedMotion: 'reduce' });
      const page = await context.newPage();
      await page.goto(forward.origin);
      await page.getByTestId('gossip-graph').waitFor();
      await expectReadable(page);
      const row = (name: string) => page.locator(`[data-testid=node-row][data-node-name=${name}][data-state=alive]`);
      for (const name of podNames(nodes)) await row(name).waitFor();
      await row(`${release}-3`).getByRole('link').click();
      // The text is compared, so that a failure shows the badge's reason.
      const panel = page.locator('details', { has: page.getByTestId('verified-badge') });
      const readPanel = async () => (await panel.allTextContents()).join() || `no panel at ${page.url()}`;
      await expect.poll(readPanel, { timeout: 90_000, interval: 1_000 }).toMatch(/^Verified name/);
    } finally {
      await browser.close();
    }
  });
});

describe('the chart', () => {
  it('prints the next commands, and `helm test` passes', async () => {
    expect(notes).toContain(`kubectl --namespace ${namespace} port-forward svc/${release}-ui 8080:8080`);
    expect(await helmTest(namespace)).toMatch(/Phase: +Succeeded[^]*POD LOGS/);
  });
});

describe.skipIf(monitoringSkipReason !== '')(`an alert of Prometheus${monitoringSkipReason}`, () => {
  it('fires when one identity is used twice', async () => {
    const inPod = (script: string) =>
      kubectl(['--namespace', namespace, 'exec', `${release}-4`, '--', 'sh', '-c', script]).catch(() => undefined);
    const thief = inPod(useIdentityTwice);
    try {
      await waitUntil(
        'the alert fires',
        async () => {
          const alerts = (await alertsOf(namespace)).map(
            ({ state, labels }) => `${labels['alertname']} ${state} ${labels['pod'] ?? ''}`,
          );
          return alerts.includes(`StarlingIdentityMisused firing ${release}-4`)
            ? null
            : alerts.join(', ') || 'no alert';
        },
        240_000,
      );
    } finally {
      await inPod('kill "$(cat /tmp/thief.pid)"');
      await thief;
    }
  });
});

/** Starts clients that request /v1/nodes from the gateway in a loop. */
function startLoad(forward: Forward, clients: number): { answered: () => number; end: () => void } {
  const stop = new AbortController();
  let answers = 0;
  const ask = async (number: number) => {
    while (!stop.signal.aborted) {
      // A node that restarts is away for a moment; what matters is that the requests continue.
      const answer = await fetch(`${forward.origin}/v1/nodes?target=${release}-${number}`, {
        signal: stop.signal,
      }).catch(() => null);
      await answer?.arrayBuffer().catch(() => null);
      if (answer?.ok === true) answers += 1;
    }
  };
  for (let number = 0; number < clients; number++) void ask(number);
  return { answered: () => answers, end: () => stop.abort() };
}
