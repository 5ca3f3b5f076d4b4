/** An absent machine is kept until it is dismissed (PROTOCOL 8.3). */
import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  epochMs,
  farewellRecord,
  firstBundleOf,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredentialFacts } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import type { CredentialFacts } from '../format/credential.ts';

const absent = toyKey(17, 1);
const dayMs = 86_400_000;
const isKnown = (rig: CoreRig) => rig.engine.bundlesOf(absent.id).length > 0;

it.each([
  ['died', []],
  ['shut down', [bundleOf(absent, { sequence: 2, records: [farewellRecord] })]],
])('a machine that %s is still known after five weeks, until it is dismissed', (_name, last) => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(17, 2));
  for (const bytes of [firstBundleOf(absent), ...last]) rig.push(connection, [bytes]);
  for (let week = 0; week < 5; week++) {
    rig.advance(60_000);
    rig.nowMs += 7 * dayMs;
  }
  rig.advance(60_000);
  expect(isKnown(rig)).toBe(true);
  rig.forget(absent);
  expect(isKnown(rig)).toBe(false);
});

it('a node that joins a month after a machine died learns when it died, although its certificate has expired', () => {
  const rig = new CoreRig();
  rig.nowMs += 30 * dayMs;
  const connection = rig.connect(toyKey(17, 2));
  rig.checksValidity = true;
  rig.credentialFacts = (bytes) => ({ ...(toyCredentialFacts(bytes) as CredentialFacts), notAfterMs: epochMs + dayMs });
  rig.push(connection, [firstBundleOf(absent)], 'anti-entropy', { ageMs: 30 * dayMs });
  rig.advance(60_000);
  expect(rig.all('member-changed').at(-1)).toMatchObject({ origin: absent.id, state: 'failed' });
  const ageMs = rig.nowMs - (rig.engine.bundlesOf(absent.id)[0]?.createdAtMs ?? rig.nowMs);
  expect(ageMs / dayMs).toBeCloseTo(30, 1);
});
