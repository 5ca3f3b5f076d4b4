import type { Feature, FeatureContext } from '@starling/features/node';
import { encodeBundleReferences, kinds } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { bundleOf, CoreRig, firstBundleOf, toyKey } from '../../../../test/support/core-rig.js';
import { RevocationFilter } from '../../../network/src/certificates/revoked.js';
import type { NodeBase } from './base.js';
import { type FeatureDependencies, RunningFeatures } from './features.js';

const [relay, stolen] = [toyKey(1, 1), toyKey(1, 2)];

async function contextOf(rig: CoreRig): Promise<FeatureContext> {
  const revoked = new RevocationFilter();
  revoked.onChange((ids) => rig.feed({ type: 'revocations-changed', revoked: ids }));
  const base = {
    settings: { cluster: 'starling', telemetry: {} },
    identity: { nodeId: rig.key.id },
    scheduler: { every: () => {} },
  };
  const dependencies = { engine: rig.engine, revoked, certificates: {}, findings: { add: () => {} } };
  const contexts: FeatureContext[] = [];
  const feature: Feature = { start: (context) => (contexts.push(context), {}) };
  await new RunningFeatures().start(
    new Map([['test', feature]]),
    base as unknown as NodeBase,
    dependencies as unknown as FeatureDependencies,
  );
  return contexts[0]!;
}

it.each(['listed', 'forgotten'])('a %s node counts as revoked for the features if only its key is', async (state) => {
  const rig = new CoreRig();
  const plain = rig.credentialFacts;
  rig.credentialFacts = (bytes) => {
    const facts = plain(bytes);
    return facts && { ...facts, leafKeyId: `key of ${facts.nodeId}` };
  };
  const { isRevoked, setRevoked } = await contextOf(rig);
  const connection = rig.connect(relay);
  const push = (bytes: Uint8Array) =>
    rig.receive(connection, { type: 'push', path: 'eager', bundles: [{ bytes, hops: 1, ageMs: 0 }] });
  push(firstBundleOf(relay));
  push(firstBundleOf(stolen));
  if (state === 'forgotten') {
    const payload = encodeBundleReferences([{ nodeId: stolen.id, incarnation: 99, sequence: 1 }]);
    push(bundleOf(relay, { sequence: 2, records: [{ kind: kinds.dismissals, payload }] }));
    rig.advance(600_000);
    expect(rig.engine.bundlesOf(stolen.id)).toEqual([]);
  }
  expect(isRevoked(stolen.id)).toBe(false);
  setRevoked({ nodes: [], keys: [`key of ${stolen.id}`] });
  expect([isRevoked(stolen.id), isRevoked(relay.id)]).toEqual([true, false]);
});
