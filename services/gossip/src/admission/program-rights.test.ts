import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  firstBundleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { type BundleRecord, kinds } from '../format/bundle.ts';
import { encodeBundleReferences } from '../format/node-lists.ts';
import { isProgramCertificate } from '../format/spiffe-id.ts';
import { topicsKind } from '../format/topics.ts';

const program = toyKey(1, 2);
const machine = toyKey(1, 3);
const programLabels = { 'starling.mode': 'library' };
const silencesKind = 23;

/** Returns a node to which a relay pushes bundles. Only `program` has a program certificate. */
function setUp(): { readonly rig: CoreRig; readonly push: (bytes: Uint8Array) => void } {
  const rig = new CoreRig();
  const plain = rig.credentialFacts;
  rig.credentialFacts = (bytes) => {
    const facts = plain(bytes);
    return facts?.nodeId === program.id ? { ...facts, uri: `spiffe://${facts.cluster}/program/shop.orders-1` } : facts;
  };
  const relay = rig.connect(toyKey(1, 1));
  return { rig, push: (bytes) => void rig.push(relay, [bytes]) };
}

function firstBundleOfProgram(labels: Record<string, string>): Uint8Array {
  const records = [credentialRecord(program), descriptorRecord('orders-1', labels), sampleRecord()];
  return bundleOf(program, { sequence: 1, records });
}

it('a program publishes its descriptor, its samples and its topics', () => {
  const { rig, push } = setUp();
  push(firstBundleOfProgram(programLabels));
  push(bundleOf(program, { sequence: 2, records: [{ kind: topicsKind, payload: Uint8Array.of(0) }] }));
  expect(rig.engine.bundlesOf(program.id)).toHaveLength(2);
});

it.each<[string, BundleRecord]>([
  ['a silence', { kind: silencesKind, payload: Uint8Array.of(0) }],
  ['a kind of a later release', { kind: 9_999, payload: Uint8Array.of(0) }],
  ['the descriptor of a node', descriptorRecord('node-1')],
  ['an unreadable descriptor', { kind: kinds.descriptor, payload: Uint8Array.of(255) }],
])('%s from a program is ignored, without harm to the relay', (_, record) => {
  const { rig, push } = setUp();
  push(firstBundleOfProgram(programLabels));
  push(bundleOf(program, { sequence: 2, records: [record] }));
  expect(rig.all('bundle-rejected')).toMatchObject([{ verdict: 'ignore', reason: 'not-for-programs' }]);
  expect(rig.engine.bundlesOf(program.id)).toHaveLength(1);
  expect(rig.closed).toEqual([]);
});

it('a program cannot join as a node', () => {
  const { rig, push } = setUp();
  push(firstBundleOfProgram({}));
  expect(rig.engine.bundlesOf(program.id)).toEqual([]);
});

it('a machine that a program has dismissed is still missed', () => {
  const { rig, push } = setUp();
  push(firstBundleOfProgram(programLabels));
  push(firstBundleOf(machine));
  const payload = encodeBundleReferences([{ nodeId: machine.id, incarnation: 99, sequence: 1 }]);
  push(bundleOf(program, { sequence: 2, records: [{ kind: kinds.dismissals, payload }] }));
  rig.advance(600_000);
  expect(rig.engine.bundlesOf(machine.id)).toHaveLength(1);
});

it('a node of a network that is named "program" is no program', () => {
  expect(isProgramCertificate({ cluster: 'program', uri: 'spiffe://program/leaf/web-1' })).toBe(false);
});
