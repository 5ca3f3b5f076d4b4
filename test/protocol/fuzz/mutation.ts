/** Seeded mutations of bytes. `STARLING_TEST_FUZZ_RUNS` and `STARLING_TEST_FUZZ_SEED` change the length and the seed. */
import { type Random, seededRandom } from '@starling/gossip';
import { randomBytes } from '../../../services/gossip/src/state/random.ts';
import { repetitions } from '../../support/repetitions.ts';

const fuzzSeed = Number(process.env['STARLING_TEST_FUZZ_SEED'] ?? 1);

/** Returns the number of runs, given the number for a thorough run. */
export function runCount(thoroughCount: number): number {
  const asked = process.env['STARLING_TEST_FUZZ_RUNS'];
  return asked === undefined ? repetitions(thoroughCount) : Number(asked);
}

export const fuzzRandom = (salt: number): Random => seededRandom((fuzzSeed * 65_537 + salt) >>> 0);

const randomBelow = (random: Random, max: number) => Math.floor(random() * max);
/** Bytes that often break parsers. */
const odd = [0x00, 0x01, 0x7f, 0x80, 0x81, 0xc0, 0xff];

/** Applies one to four mutations; `others` contribute parts. */
export function mutate(random: Random, bytes: Uint8Array, others: readonly Uint8Array[]): Uint8Array {
  let result = bytes;
  for (let i = randomBelow(random, 4); i >= 0; i--) result = mutateOnce(random, result, others);
  return result;
}

function mutateOnce(random: Random, bytes: Uint8Array, others: readonly Uint8Array[]): Uint8Array {
  const at = randomBelow(random, bytes.length + 1);
  const [before, after] = [bytes.subarray(0, at), bytes.subarray(at)];
  const join = (...parts: readonly Uint8Array[]) => Uint8Array.from(Buffer.concat(parts));
  const other = others[randomBelow(random, others.length)] ?? bytes;
  switch (randomBelow(random, 8)) {
    case 0:
      return bytes.map((byte, i) => (i === at ? byte ^ (1 << randomBelow(random, 8)) : byte));
    case 1:
      return bytes.map((byte, i) => (i === at ? (odd[randomBelow(random, odd.length)] as number) : byte));
    case 2:
      return before.slice();
    case 3:
      return join(bytes, randomBytes(random, 1 + randomBelow(random, 20)));
    case 4:
      return join(before, after.subarray(1 + randomBelow(random, 8)));
    case 5:
      return join(before, randomBytes(random, 1 + randomBelow(random, 8)), after);
    case 6:
      return join(before, other.subarray(randomBelow(random, other.length + 1)));
    default:
      return join(before, other.subarray(0, randomBelow(random, other.length + 1)), after);
  }
}
