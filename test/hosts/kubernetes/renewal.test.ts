/** Renewal of the node certificates while the nodes run. */
import type { NodeDetail } from '@starling/contract';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Installation } from './support/installation.ts';
import { type CertificateRequest, list, nodePods } from './support/kubectl.ts';
import { expectNoFailure, metricOf, podNames, removeNamespace } from './support/release.ts';
import { aliveNodes } from './support/visualizer.ts';
import { waitUntil } from './support/wait-until.ts';

const namespace = 'starling-renewal';
const nodes = 2;
const installation = new Installation(namespace, nodes);
afterAll(() => removeNamespace(namespace));

function fingerprints(details: readonly NodeDetail[]): Map<string, string | undefined> {
  return new Map(details.map(({ id, certificate }) => [id, certificate?.fingerprint]));
}

describe('leaves that live a minute', () => {
  beforeAll(() => installation.install('1m'));

  it('are renewed by every node, which stays the same node, and nobody judges it failed', async () => {
    const before = fingerprints(await installation.withWebUi(aliveNodes));
    expect(before.size).toBe(nodes);
    await installation.withWebUi((forward) =>
      waitUntil(
        'everyone shows another certificate',
        async () => {
          const now = fingerprints(await aliveNodes(forward));
          if ([...now.keys()].sort().join() !== [...before.keys()].sort().join())
            return `alive are ${[...now.keys()].join()}`;
          const same = [...now].filter(([id, fingerprint]) => fingerprint === before.get(id)).length;
          return same === 0 ? null : `${same} still show the old one`;
        },
        90_000,
      ),
    );
    await expectNoFailure(namespace);
    for (const pod of podNames(nodes))
      expect(await metricOf(namespace, pod, 'starling_certificate_not_after_timestamp_seconds'), pod).toBeGreaterThan(
        Date.now() / 1_000,
      );
  });

  it('leave no requests behind: one for each pod', async () => {
    const pods = await nodePods(namespace);
    await waitUntil('the requests before are removed', async () => {
      const requests = await list<CertificateRequest>('certificaterequests', namespace);
      const counts = pods.map(
        (pod) =>
          requests.filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uid === pod.metadata.uid))
            .length,
      );
      return counts.every((count) => count === 1) ? null : `requests: ${counts.join()}`;
    });
  });
});
