/** Fuzzes the verification of records from a gateway or node. It never throws and never accepts damaged data. */
import { schemas } from '@starling/contract';
import { checkRecord } from '@starling/verification';
import { expect, it } from 'vitest';
import { randomBytes } from '../../../services/gossip/src/state/random.ts';
import {
  type FixtureAuthority,
  makeAuthority,
  createCheckInput,
} from '../../../services/verification/src/authority.fixture.ts';
import { contractError } from '../../support/contract-check.ts';
import { fuzzRandom, mutate, runCount } from './mutation.ts';

type CheckInput = Awaited<ReturnType<typeof createCheckInput>>;

const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64');
const bytesOf = (text: string) => new Uint8Array(Buffer.from(text, 'base64'));

async function createValidInput(): Promise<{ input: CheckInput; root: FixtureAuthority }> {
  const root = await makeAuthority('CN=root');
  return { input: await createCheckInput(root), root };
}

it('the unchanged record is verified and follows the contract', async () => {
  const { input } = await createValidInput();
  expect(contractError(schemas.recordResponse, input.record)).toBeNull();
  expect((await checkRecord(input)).verdict).toBe('verified');
});

it('a changed bundle or credential is refused', async () => {
  const { input } = await createValidInput();
  const random = fuzzRandom(21);
  const whole = input.record.bundles.map(({ bytes }) => bytesOf(bytes));
  for (let i = 0; i < runCount(250); i++) {
    const at = i % (whole.length + 1);
    const bundles = input.record.bundles.map((bundle, j) =>
      j === at ? { ...bundle, bytes: base64(mutate(random, whole[j] as Uint8Array, whole)) } : bundle,
    );
    const credential =
      at === whole.length ? base64(mutate(random, bytesOf(input.record.credential), whole)) : input.record.credential;
    // Another valid bundle of the same node is not damage.
    const isSame =
      credential === input.record.credential &&
      bundles.every(({ bytes }) => input.record.bundles.some((one) => one.bytes === bytes));
    const { verdict } = await checkRecord({ ...input, record: { ...input.record, bundles, credential } });
    if (!isSame) expect(verdict, JSON.stringify({ bundles, credential })).toBe('refused');
  }
});

const strange = [null, '', 'x', '====', '\u0000', 'AA==', -1, 1e308, [], {}, true];

it('arbitrary text and times are refused without an exception', async () => {
  const { input } = await createValidInput();
  const random = fuzzRandom(22);
  const text = () =>
    random() < 0.5
      ? Buffer.from(randomBytes(random, 30)).toString('latin1')
      : String(strange[Math.floor(random() * strange.length)]);
  for (let i = 0; i < runCount(300); i++) {
    const changes: readonly (() => Partial<CheckInput>)[] = [
      () => ({ nodeId: text() }),
      () => ({ cluster: text() }),
      () => ({ nowMs: [0, -1, 8.64e15, 1e300, -1e300][i % 5] as number }),
      () => ({ trust: { roots: [{ fingerprint: text(), pem: text() }] } }),
      () => ({ trust: { roots: [] } }),
      () => ({ record: { ...input.record, credential: text() } }),
      () => ({
        record: {
          ...input.record,
          bundles: [{ bytes: text(), incarnation: 1, sequence: 1, kinds: [], ageSeconds: 0 }],
        },
      }),
      () => ({ record: { ...input.record, bundles: [] } }),
    ];
    const change = changes[i % changes.length]?.() ?? {};
    const { verdict } = await checkRecord({ ...input, ...change });
    const expected = (change.nowMs ?? 0) > 0 ? 'expired' : 'refused';
    expect(verdict, JSON.stringify(change)).toBe(expected);
  }
});
