import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  firstBundleOf,
  messagesOfType,
  sampleOf,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { decodeBundle, kinds } from '../format/bundle.ts';
import { encodeCapabilities } from '../format/capabilities.ts';
import { limits } from '../limits.ts';
import { nextPrefix } from './anti-entropy.ts';

const origin = toyKey(8, 0);
const prefix = origin.publicKey.subarray(0, 8);
const digestsTo = (rig: CoreRig, connection: number) => messagesOfType(rig, connection, 'digest');
const phasesOf = (rig: CoreRig) => rig.events.flatMap((one) => (one.type === 'catch-up-changed' ? one.isActive : []));
const statesOf = (rig: CoreRig) =>
  rig.events.flatMap((one) => (one.type === 'member-changed' && one.origin === origin.id ? one.state : []));
const graftsOfOrigin = (rig: CoreRig, connection: number) =>
  messagesOfType(rig, connection, 'graft').filter(({ wanted }) =>
    wanted.some((id) => String(id.prefix) === String(prefix)),
  );
const connect = (rig: CoreRig, index: number) => rig.connect(toyKey(7, index), 'accepted', { peers: 3 });

function answerInPart(rig: CoreRig, connection: number): void {
  const from = digestsTo(rig, connection).at(-1)?.from ?? prefix;
  rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt: nextPrefix(from) });
}

function answerAll(rig: CoreRig, connection: number): void {
  for (let asked = -1; asked < digestsTo(rig, connection).length;) {
    asked = digestsTo(rig, connection).length;
    rig.receive(connection, { type: 'digest-reply', prefixes: [], continueAt: null });
  }
}

/** The first peer has more than fits in an answer, and has the open digest. */
function catchingUp() {
  const rig = new CoreRig();
  const first = connect(rig, 1);
  answerInPart(rig, first);
  return { rig, first, second: connect(rig, 2) };
}

describe('the phase of catching up (PROTOCOL 9.8)', () => {
  it('does not begin if each answer is complete, nor long after the start', () => {
    const rig = new CoreRig();
    answerAll(rig, connect(rig, 1));
    rig.advance(limits.catchUpStartMs + 1);
    answerInPart(rig, connect(rig, 2));
    expect(phasesOf(rig)).toEqual([]);
  });

  it('asks one peer at a time, and ends when all have answered', () => {
    const { rig, first, second } = catchingUp();
    expect([digestsTo(rig, first).length, digestsTo(rig, second).length]).toEqual([2, 0]);
    answerAll(rig, first);
    expect([phasesOf(rig), digestsTo(rig, second).length]).toEqual([[true], 1]);
    answerAll(rig, second);
    answerInPart(rig, connect(rig, 3));
    expect(phasesOf(rig)).toEqual([true, false]);
  });

  it('ends after the downloads from two peers once it has lasted, but counts no peer that had nothing', () => {
    const { rig, first, second } = catchingUp();
    const [third = 0, fourth = 0] = [3, 4].map((index) => connect(rig, index));
    rig.advance(limits.catchUpRelayMs / 2);
    answerInPart(rig, first);
    rig.advance(limits.catchUpRelayMs / 2);
    answerAll(rig, first);
    answerAll(rig, second);
    answerInPart(rig, third);
    expect(phasesOf(rig)).toEqual([true]);
    answerAll(rig, third);
    expect(phasesOf(rig)).toEqual([true, false]);
    // The last peer is asked for a single origin, which is its own.
    expect(digestsTo(rig, fourth).map(({ from, to }) => String(from) === String(to))).toEqual([true]);
  });

  it('waits with the next digest until the answer is merged', () => {
    const { rig, first } = catchingUp();
    rig.defersAnswers = true;
    const count = limits.catchUpPendingVerifications + 1;
    rig.push(
      first,
      Array.from({ length: count }, (_, i) => firstBundleOf(toyKey(8, i))),
      'anti-entropy',
    );
    answerInPart(rig, first);
    expect(digestsTo(rig, first)).toHaveLength(2);
    rig.defersAnswers = false;
    rig.release();
    expect(digestsTo(rig, first)).toHaveLength(3);
  });

  it('leaves a peer that does not answer', () => {
    const { rig, second } = catchingUp();
    rig.advance(limits.digestReplyDeadlineMs + 1_000);
    answerAll(rig, second);
    expect(phasesOf(rig)).toEqual([true, false]);
  });

  it('requests unknown origins in no other way', () => {
    const { rig, second } = catchingUp();
    const entry = { prefix, incarnation: 1, sequence: 2 };
    rig.receive(second, { type: 'ihave', iHaves: [{ ...entry, hops: 1 }] });
    rig.push(second, [sampleOf(origin, 2)]);
    rig.receive(second, { type: 'digest', from: prefix, to: prefix, entries: [{ ...entry, fingerprint: 1 }] });
    rig.advance(2 * limits.graftDelayMs);
    expect(graftsOfOrigin(rig, second)).toEqual([]);
    expect(messagesOfType(rig, second, 'digest-reply')).toMatchObject([{ prefixes: [] }]);
  });

  it('judges nobody while origins arrive, and finds the failure once they stop', () => {
    const { rig, first } = catchingUp();
    rig.push(first, [firstBundleOf(origin)], 'anti-entropy');
    for (let i = 1; i <= 6; i++) {
      rig.advance(10_000);
      rig.push(first, [firstBundleOf(toyKey(8, i))], 'anti-entropy');
    }
    expect([phasesOf(rig), statesOf(rig)]).toEqual([[true], ['alive']]);
    rig.advance(limits.catchUpStallMs + 25_000);
    expect([phasesOf(rig), statesOf(rig)]).toEqual([
      [true, false],
      ['alive', 'suspect', 'failed'],
    ]);
  });

  it('prunes what a peer relays once it has lasted, and fetches nothing that is announced', () => {
    const { rig, first, second } = catchingUp();
    rig.push(first, [firstBundleOf(origin)], 'anti-entropy');
    rig.push(first, [sampleOf(origin, 2)]);
    rig.advance(limits.catchUpRelayMs);
    expect(messagesOfType(rig, first, 'prune')).toEqual([]);
    rig.push(first, [sampleOf(origin, 3)]);
    rig.receive(second, { type: 'ihave', iHaves: [{ prefix, incarnation: 1, sequence: 4, hops: 1 }] });
    rig.advance(2 * limits.graftDelayMs + limits.pruneDelayMs);
    expect(messagesOfType(rig, first, 'prune')).toMatchObject([{ prefixes: [prefix] }]);
    expect(graftsOfOrigin(rig, second)).toEqual([]);
  });

  it('gives each member its whole lifetime after the node was outside the trees', () => {
    const { rig, first } = catchingUp();
    const lifetimeMs = 40_000;
    rig.push(
      first,
      [
        firstBundleOf(origin),
        bundleOf(origin, { sequence: 2, lifetimeMs, records: [{ kind: 100, payload: Uint8Array.of(1) }] }),
      ],
      'anti-entropy',
    );
    for (let i = 1; i <= 6; i++) {
      rig.advance(10_000);
      rig.push(first, [firstBundleOf(toyKey(8, i))], 'anti-entropy');
    }
    rig.advance(limits.catchUpStallMs + lifetimeMs - 5_000);
    expect([phasesOf(rig), statesOf(rig)]).toEqual([[true, false], ['alive']]);
  });

  it('ends at its time limit although origins arrive', () => {
    const { rig, first } = catchingUp();
    for (let i = 0; i <= limits.maxCatchUpMs / 10_000; i++) {
      rig.push(first, [firstBundleOf(toyKey(8, i))], 'anti-entropy');
      rig.advance(10_000);
    }
    expect(phasesOf(rig)).toEqual([true, false]);
  });
});

describe('the present first (PROTOCOL 9.10)', () => {
  const everything = { type: 'digest', from: new Uint8Array(8), to: new Uint8Array(8).fill(0xff) } as const;
  const recordOf = (sequence: number, kind: number) =>
    bundleOf(origin, { sequence, records: [{ kind, payload: Uint8Array.of(1) }] });
  /** The credential, a recap, conditions, a report of an application, and a sample. */
  const bundles = [firstBundleOf(origin), recordOf(2, 9), recordOf(3, 6), recordOf(4, 100), sampleOf(origin, 5)];
  const sentSequences = (rig: CoreRig, connection: number) =>
    messagesOfType(rig, connection, 'push')
      .flatMap((push) => push.bundles.map(({ bytes }) => decodeBundle(bytes)))
      .flatMap((decoded) => (decoded.ok && decoded.value.origin === origin.id ? decoded.value.sequence : []))
      .sort();

  function fetchingPresent() {
    const { rig, first, second } = catchingUp();
    const payload = encodeCapabilities({ kinds: [kinds.capabilities], names: ['present-first'] });
    const capabilities = bundleOf(toyKey(7, 1), { sequence: 2, records: [{ kind: kinds.capabilities, payload }] });
    expect(messagesOfType(rig, first, 'graft')).toMatchObject([{ wanted: [{ sequence: 0 }] }]);
    rig.push(first, [firstBundleOf(toyKey(7, 1)), capabilities], 'graft');
    answerInPart(rig, first);
    return { rig, first, second };
  }

  it.each([
    ['lacks the origin', [], [1, 3, 5]],
    ['has its present', [{ prefix, incarnation: 1, sequence: 5, fingerprint: 1 }], []],
    ['has older bundles', [{ prefix, incarnation: 1, sequence: 1, fingerprint: 1 }], [3, 5]],
  ])('a peer that %s gets no history, and is asked for nothing', (_, entries, sequences) => {
    const rig = new CoreRig();
    const [source = 0, joiner = 0] = [1, 2].map((index) => connect(rig, index));
    rig.push(source, bundles, 'anti-entropy');
    rig.advance(2_500);
    rig.clear();
    rig.receive(joiner, { ...everything, entries, wantsPresent: true });
    expect(sentSequences(rig, joiner)).toEqual(sequences);
    expect(messagesOfType(rig, joiner, 'digest-reply')).toMatchObject([{ prefixes: [] }]);
  });

  it('a node asks a capable peer for the present, says when it has that, and then asks for everything', () => {
    const { rig, first, second } = fetchingPresent();
    const stages = () => rig.events.filter(({ type }) => type === 'catch-up-changed');
    answerAll(rig, first);
    const asked = digestsTo(rig, first).map(({ wantsPresent }) => wantsPresent === true);
    expect(asked.filter((kind, i) => kind !== asked[i - 1])).toEqual([false, true, false]);
    expect(stages()).toMatchObject([{ isActive: true }, { isActive: true, hasPresent: true }]);
    answerAll(rig, second);
    expect(digestsTo(rig, second).some(({ wantsPresent }) => wantsPresent)).toBe(false);
    expect(stages().at(-1)).toEqual({ type: 'catch-up-changed', isActive: false });
  });

  it('a node sends its incomplete origins to no peer whose fingerprint differs', () => {
    const { rig, first, second } = fetchingPresent();
    rig.push(first, [bundles[0]!, bundles[4]!], 'anti-entropy');
    rig.receive(second, { ...everything, entries: [{ prefix, incarnation: 1, sequence: 5, fingerprint: 1 }] });
    rig.receive(first, { type: 'digest-reply', prefixes: [prefix], continueAt: null });
    expect([sentSequences(rig, first), sentSequences(rig, second)]).toEqual([[], []]);
  });

  it('the phase lasts while histories arrive, although no origin is new', () => {
    const { rig, first } = fetchingPresent();
    rig.push(first, [bundles[0]!, sampleOf(origin, 50)], 'anti-entropy');
    for (let i = 2; i <= 5; i++) {
      rig.advance(10_000);
      rig.push(first, [recordOf(i, 100 + i)], 'anti-entropy');
    }
    expect(phasesOf(rig)).toEqual([true]);
  });
});

describe('a bundle that arrives before the credential of its origin (PROTOCOL 9.9)', () => {
  const sequencesOf = (rig: CoreRig) => rig.engine.bundlesOf(origin.id).map(({ bundle }) => bundle.sequence);

  it('is admitted after it, with the time that it waited as its age', () => {
    const rig = new CoreRig();
    const connection = connect(rig, 1);
    const arrivedAtMs = rig.nowMs;
    rig.push(connection, [sampleOf(origin, 2)], 'anti-entropy');
    rig.advance(500);
    rig.receive(connection, {
      type: 'push',
      path: 'anti-entropy',
      bundles: [{ hops: 1, ageMs: 900, bytes: firstBundleOf(origin) }],
    });
    expect([sequencesOf(rig), rig.rejectionReasons()]).toEqual([[2, 1], []]);
    expect(rig.engine.bundlesOf(origin.id)[0]?.createdAtMs).toBe(arrivedAtMs);
  });

  it('is dropped when later ones fill maxHeldBytes', () => {
    const rig = new CoreRig();
    const connection = connect(rig, 1);
    rig.push(connection, [sampleOf(origin, 2)], 'anti-entropy');
    const records = [{ kind: 100, payload: new Uint8Array(16_000) }];
    for (let i = 1; i <= limits.maxHeldBytes / 16_000 + 1; i++)
      rig.push(connection, [bundleOf(toyKey(8, i), { sequence: 2, records })], 'anti-entropy');
    rig.push(connection, [firstBundleOf(origin)], 'anti-entropy');
    expect(sequencesOf(rig)).toEqual([1]);
  });
});
