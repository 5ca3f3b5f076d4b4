/** Rotation of the root while nodes run. */
import type { NodeDetail } from '@starling/contract';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Installation } from './support/installation.ts';
import { kubectl } from './support/kubectl.ts';
import {
  expectNoFailure,
  release,
  removeNamespace,
  waitForRollout,
  upgrade,
  waitForNetwork,
} from './support/release.ts';
import { waitUntil } from './support/wait-until.ts';
import { aliveNodes } from './support/visualizer.ts';

const namespace = 'starling-certificates';
const nodes = 3;

const installation = new Installation(namespace, nodes);
afterAll(() => removeNamespace(namespace));

/** The roots that the leaves lead to, and how many roots each node trusts. */
function trustOf(details: readonly NodeDetail[]): {
  readonly signers: readonly string[];
  readonly trusted: readonly (readonly string[])[];
} {
  return {
    signers: [...new Set(details.map(({ certificate }) => certificate?.rootFingerprint ?? 'none'))],
    trusted: details.map(({ roots }) => roots),
  };
}

describe('the root, rotated in three upgrades', () => {
  // During a rollout on a busy machine, a leaf of one minute is renewed only seconds before it expires.
  beforeAll(() => installation.install('1h'));

  const rotate = async (set: readonly string[], signerAndTrust: (details: readonly NodeDetail[]) => string | null) => {
    expect(await upgrade(namespace, set), 'an upgrade keeps the web UI private').not.toContain('has no token');
    await waitForRollout(namespace);
    await waitForRollout(namespace, `deployment/${release}-ui`);
    await waitForNetwork(namespace, nodes);
    await installation.withWebUi((forward) =>
      waitUntil(`after ${set.join()}`, async () => signerAndTrust(await aliveNodes(forward))),
    );
    await expectNoFailure(namespace);
  };
  let first = '';

  it('first all nodes trust both roots and report them', async () => {
    first = trustOf(await installation.withWebUi(aliveNodes)).signers.join();
    await rotate(['certificates.ca.roots={a,b}'], (details) => {
      const { signers, trusted } = trustOf(details);
      return signers.join() === first && trusted.length === nodes && trusted.every((roots) => roots.length === 2)
        ? null
        : JSON.stringify({ signers, trusted });
    });
  });

  it('then the new root signs, and no node is lost', async () => {
    await rotate(['certificates.ca.signer=b'], (details) => {
      const { signers } = trustOf(details);
      return signers.length === 1 && signers[0] !== first ? null : `signed by ${signers.join()}`;
    });
  });

  it('finally no node trusts the old root, and its Secrets can be deleted', async () => {
    await rotate(['certificates.ca.roots={b}'], (details) => {
      const { signers, trusted } = trustOf(details);
      return trusted.length === nodes && trusted.every((roots) => roots.join() === signers.join())
        ? null
        : JSON.stringify({ signers, trusted });
    });
    await kubectl(['--namespace', namespace, 'delete', 'secret', `${release}-ca-a`, `${release}-anchor-a`]);
  });
});
