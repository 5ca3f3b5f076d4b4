import type { Feature, NoSettings, RunningFeature } from './feature.ts';
import type { FeatureList } from './feature-list.ts';
import type { Needs, NodeServices } from './needs.ts';
import { encodeBundleReferences, kinds } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { bundleOf, CoreRig, firstBundleOf, toyKey } from '../../../../test/support/core-rig.ts';
import { RevocationFilter } from '../../../network/src/certificates/revoked.ts';
import type { LocalMember } from '../../../network/src/local-member.ts';
import { memberOf } from '../../../network/src/member.ts';
import { type FeatureBase, type FeatureDependencies, featureResources, RunningFeatures } from './running-features.ts';
import { contextOf, unused } from './context.fixture.ts';

const [relay, stolen] = [toyKey(1, 1), toyKey(1, 2)];

function listOf(
  features: FeatureList['features'],
  connect: (...parameters: Parameters<FeatureList['connect']>) => unknown,
): FeatureList {
  return { features, connect: async (...parameters) => (await connect(...parameters), { noteLapse: unused }) };
}

/** Starts a list on a node that has only an engine and a filter of revocations. */
async function startList(list: FeatureList<unknown, NodeServices>, rig = new CoreRig()) {
  const revoked = new RevocationFilter();
  revoked.onChange((ids) => rig.feed({ type: 'revocations-changed', revoked: ids }));
  const base = {
    ...contextOf(),
    settings: { cluster: 'starling' },
    identity: { nodeId: rig.key.id },
  } as unknown as FeatureBase;
  const member = memberOf({ engine: rig.engine, revoked } as LocalMember);
  const dependencies = { member, certificates: {} } as FeatureDependencies;
  const running = new RunningFeatures();
  const evaluated: RunningFeature[] = [];
  await running.start(list, base, {
    ...featureResources(base, dependencies, []),
    view: dependencies.view,
    evaluator: null,
    onStarted: ({ hooks }, index) => void evaluated.splice(index, 0, hooks),
  });
  return { running, evaluated };
}

async function servicesOf(rig: CoreRig): Promise<NodeServices> {
  const services: NodeServices[] = [];
  await startList(
    listOf({}, (_start, node) => services.push(node)),
    rig,
  );
  return services[0]!;
}

const measuring = (name: string): Feature => ({
  start: () => ({
    readings: () => [{ metric: { name, attributes: {}, unit: '', type: 'gauge', exponent: 0 }, value: 1 }],
  }),
});

it('the hooks run in the order of the table, and not of the starts', async () => {
  const list = listOf({ a: measuring('a'), b: measuring('b'), c: measuring('c') }, async (start) => {
    for (const name of ['c', 'a', 'b']) await start[name]?.();
  });
  const { running, evaluated } = await startList(list);
  expect(running.readings().map(({ metric }) => metric.name)).toEqual(['a', 'b', 'c']);
  expect(evaluated.map(({ readings }) => readings?.()[0]?.metric.name)).toEqual(['a', 'b', 'c']);
});

it('a node does not start if its list forgets to start a feature', async () => {
  await expect(startList(listOf({ a: measuring('a') }, () => undefined))).rejects.toThrow('"a" is listed');
});

it('a feature gets the context and its own needs, and no other service', async () => {
  let members: string[] = [];
  const needy: Feature<NoSettings, Needs<'setSeeds'>> = { start: (context) => ((members = Object.keys(context)), {}) };
  await startList(listOf({ needy }, (start, { setSeeds }) => start['needy']?.({ setSeeds })));
  expect(members.sort()).toEqual([...Object.keys(contextOf()), 'setSeeds'].sort());
});

it.each(['listed', 'forgotten'])('a %s node counts as revoked for the features if only its key is', async (state) => {
  const rig = new CoreRig();
  const plain = rig.credentialFacts;
  rig.credentialFacts = (bytes) => {
    const facts = plain(bytes);
    return facts && { ...facts, leafKeyId: `key of ${facts.nodeId}` };
  };
  const { isRevoked, setRevoked } = await servicesOf(rig);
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
