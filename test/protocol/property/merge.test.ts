/** The merge of bundles (spec/PROTOCOL.md 4.2) does not depend on their order, grouping or repetition. */
import * as fc from 'fast-check';
import { kinds, toHex } from '@starling/gossip';
import { expect, it } from 'vitest';
import { bundleOf, CoreRig, credentialRecord, descriptorRecord, sampleRecord, toyKey } from '../../support/core-rig.ts';

const origin = toyKey(3, 0);

/** The contents depend on incarnation and sequence alone. */
interface TestBundle {
  readonly incarnation: number;
  readonly sequence: number;
  readonly kinds: readonly number[];
}

function bytesOf({ incarnation, sequence, kinds: contents }: TestBundle): Uint8Array {
  const others = contents.map((kind) => {
    if (kind === kinds.descriptor) return descriptorRecord(`${incarnation}:${sequence}`);
    return kind === kinds.sample ? sampleRecord(sequence) : { kind, payload: Uint8Array.from([incarnation, sequence]) };
  });
  return bundleOf(origin, { incarnation, sequence, records: [credentialRecord(origin), ...others] });
}

const someKinds = fc
  .uniqueArray(fc.constantFrom(kinds.descriptor, kinds.sample, kinds.trust, kinds.firstReport, kinds.firstReport + 1), {
    maxLength: 4,
  })
  .map((list) => list.sort((a, b) => a - b));
/** The records of an honest origin: one content for each incarnation and sequence. */
const history = fc.uniqueArray(
  fc.record({
    incarnation: fc.integer({ min: 1, max: 3 }),
    sequence: fc.integer({ min: 1, max: 8 }),
    kinds: someKinds,
  }),
  { minLength: 1, maxLength: 12, selector: ({ incarnation, sequence }) => incarnation * 100 + sequence },
);

/** A core that received these bundles in this order, in messages of these sizes. */
function rigThatReceived(bundles: readonly Uint8Array[], sizes: readonly number[] = []): CoreRig {
  const rig = new CoreRig({ seed: 5 });
  const connection = rig.connect(toyKey(5, 1));
  const left = [...bundles];
  for (let i = 0; left.length > 0; i++)
    rig.push(connection, left.splice(0, sizes[i % Math.max(1, sizes.length)] ?? 1), 'graft');
  return rig;
}

/** The current bundles and the digest, as a new peer receives them. */
function stateOf(rig: CoreRig): { readonly currentBundles: string[]; readonly digest: unknown } {
  const { currentBundles, digest } = rig.contents(toyKey(5, 9));
  const prefix = toHex(origin.publicKey.subarray(0, 8));
  return {
    currentBundles,
    digest: digest.filter((entry) => toHex(entry.prefix) === prefix).map((entry) => ({ ...entry, prefix })),
  };
}

/** A naive model: of the newest incarnation the newest record of each kind, and the bundles that contain them. */
function expectedBundles(items: readonly TestBundle[], exceptKind: number | null = null): string[] {
  const incarnation = Math.max(...items.map((one) => one.incarnation));
  const newest = new Map<number, TestBundle>();
  for (const one of items.filter((other) => other.incarnation === incarnation)) {
    for (const kind of [kinds.credential, ...one.kinds])
      if (kind !== exceptKind && (newest.get(kind)?.sequence ?? 0) < one.sequence) newest.set(kind, one);
  }
  return [...new Set(newest.values())].sort((a, b) => b.sequence - a.sequence).map((one) => toHex(bytesOf(one)));
}

const shuffled = (items: readonly TestBundle[]) => fc.shuffledSubarray([...items], { minLength: items.length });

it('gives the result of a naive model for every order and grouping', async () => {
  await fc.assert(
    fc.property(
      history.chain((items) => fc.tuple(fc.constant(items), shuffled(items))),
      fc.array(fc.integer({ min: 1, max: 4 }), { maxLength: 4 }),
      ([items, order], sizes) => {
        expect(stateOf(rigThatReceived(order.map(bytesOf), sizes)).currentBundles).toEqual(expectedBundles(items));
      },
    ),
  );
});

it('gives equal digests for equal contents and different digests for different contents', async () => {
  await fc.assert(
    fc.property(
      history.chain((items) => fc.tuple(shuffled(items), shuffled(items), fc.subarray([...items], { minLength: 1 }))),
      ([one, other, part]) => {
        const [a, b, c] = [one, other, part].map((items) => stateOf(rigThatReceived(items.map(bytesOf))));
        expect(a).toEqual(b);
        // Digests ignore samples (9.2).
        const differ =
          JSON.stringify(expectedBundles(one, kinds.sample)) !== JSON.stringify(expectedBundles(part, kinds.sample));
        if (differ) expect(c?.digest).not.toEqual(a?.digest);
      },
    ),
  );
});

it('changes nothing when bundles are repeated', async () => {
  await fc.assert(
    fc.property(
      history.chain((items) => fc.tuple(shuffled(items), fc.array(fc.constantFrom(...items), { maxLength: 20 }))),
      ([items, again]) => {
        const once = rigThatReceived(items.map(bytesOf));
        const often = rigThatReceived([...items, ...again, ...items].map(bytesOf));
        expect(often.all('bundle-merged').length).toBe(once.all('bundle-merged').length);
        expect(often.rejectionReasons()).toEqual([]);
        expect(stateOf(often)).toEqual(stateOf(once));
      },
    ),
  );
});

it('gives the same result for two halves as for the whole', async () => {
  await fc.assert(
    fc.property(history, fc.nat(12), (items, at) => {
      const halves = [items.slice(0, at % (items.length + 1)), items.slice(at % (items.length + 1))].filter(
        (half) => half.length > 0,
      );
      const held = halves.flatMap((half) => stateOf(rigThatReceived(half.map(bytesOf))).currentBundles);
      expect(
        stateOf(rigThatReceived(held.map((hex) => new Uint8Array(Buffer.from(hex, 'hex'))))).currentBundles,
      ).toEqual(expectedBundles(items));
    }),
  );
});

it('converges when two cores exchange their bundles, even above the size limit of an origin', async () => {
  const large = fc.record({
    incarnation: fc.constant(1),
    sequence: fc.integer({ min: 1, max: 40 }),
    kind: fc.integer({ min: 16, max: 30 }),
    kilobytes: fc.constantFrom(1, 7, 15),
  });
  const much = fc.uniqueArray(large, { minLength: 8, maxLength: 30, selector: ({ sequence }) => sequence });
  await fc.assert(
    fc.property(
      much.chain((items) =>
        fc.tuple(fc.shuffledSubarray(items, { minLength: 4 }), fc.shuffledSubarray(items, { minLength: 4 })),
      ),
      (received) => {
        const bundles = received.map((drafts) =>
          drafts.map(({ sequence, kind, kilobytes }) =>
            bundleOf(origin, {
              sequence,
              records: [credentialRecord(origin), { kind, payload: new Uint8Array(kilobytes * 1_024) }],
            }),
          ),
        );
        const [a, b] = bundles.map((of) => rigThatReceived(of)) as [CoreRig, CoreRig];
        const sendAll = (from: CoreRig, to: CoreRig) => {
          const connection = to.connect(toyKey(5, 2));
          for (const hex of stateOf(from).currentBundles)
            to.push(connection, [new Uint8Array(Buffer.from(hex, 'hex'))], 'anti-entropy');
          to.feed({ type: 'connection-closed', connection, reason: 'done' });
        };
        for (let exchange = 0; exchange < 3; exchange++) {
          sendAll(a, b);
          sendAll(b, a);
        }
        expect(stateOf(a).digest).toEqual(stateOf(b).digest);
        expect(stateOf(a).currentBundles.length).toBe(stateOf(b).currentBundles.length);
      },
    ),
  );
});
