/** The checks of the simulator: each reports its own violation and nothing else. */
import {
  decodeBundle,
  encodeBundle,
  type EngineStatistics,
  type EngineEvent,
  kinds,
  limits,
  signingInputOfUnsignedBundle,
  appendSignature,
} from '@starling/gossip';
import { beforeEach, describe, expect, it } from 'vitest';
import { encodeMessage } from '../../../services/gossip/src/format/codec.ts';
import type { Push } from '../../../services/gossip/src/format/message.ts';
import { exceededLimits } from '../simulator/src/bounds.ts';
import { clone } from '../simulator/src/faults.ts';
import { Run } from '../simulator/src/run.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { clusterTag, toySign } from '../simulator/src/toy-crypto.ts';
import { planOf } from './plan-of.ts';

let run: Run;
let observer: SimulatedNode;
let origin: SimulatedNode;

beforeEach(() => {
  run = new Run({ plan: planOf('steady'), seed: 1, nodes: 4, seconds: 20 });
  [observer, origin] = run.populate(4, 1) as [SimulatedNode, SimulatedNode];
  run.advance(10);
  expect(run.invariants.failures).toEqual([]);
});

function failureMessages(): string[] {
  return run.invariants.failures.map(({ what }) => what);
}

function merge(sequence: number, signed: 'signed' | 'not signed', hops = 1): void {
  const unsigned = encodeBundle({
    clusterTag,
    origin: origin.key.id,
    incarnation: 1,
    sequence,
    timeMs: 1,
    lifetimeMs: 1,
    records: [{ kind: kinds.sample, payload: new Uint8Array(9) }],
  });
  const message = signingInputOfUnsignedBundle(unsigned);
  const bytes = appendSignature(
    unsigned,
    signed === 'signed' ? run.world.sign(origin, message) : toySign(origin.key.publicKey, message),
  );
  const decoding = decodeBundle(bytes);
  if (!decoding.ok) throw new Error(decoding.reason);
  run.invariants.onEvent(observer, {
    type: 'bundle-merged',
    origin: origin.key.id,
    bundle: decoding.value,
    kinds: [kinds.sample],
    dropped: [],
    via: null,
    hops,
    ageMs: 0,
    path: 'eager',
  });
}

it('accepts signed records in order', () => {
  merge(1_000, 'signed');
  merge(1_001, 'signed');
  expect(failureMessages()).toEqual([]);
});

it('reports a forged record', () => {
  merge(1_000, 'not signed');
  expect(failureMessages()).toEqual([expect.stringContaining('forged')]);
});

it('reports a record older than the one before', () => {
  merge(1_001, 'signed');
  merge(1_000, 'signed');
  expect(failureMessages()).toEqual([expect.stringContaining('merged an older bundle')]);
});

it('reports too many hops', () => {
  merge(1_000, 'signed', limits.maxHops + 1);
  expect(failureMessages()).toEqual([expect.stringContaining('hops')]);
});

it('reports a node that is revived after its farewell', () => {
  const change = { type: 'member-changed', origin: origin.key.id, incarnation: 1 } as const;
  run.invariants.onEvent(observer, { ...change, state: 'left', previous: 'alive' });
  run.invariants.onEvent(observer, { ...change, incarnation: 2, state: 'alive', previous: 'left' });
  expect(failureMessages()).toEqual([]);
  run.invariants.onEvent(observer, { ...change, state: 'alive', previous: 'left' });
  expect(failureMessages()).toEqual([expect.stringContaining('revived')]);
});

it('reports a message that is too large', () => {
  const [link] = observer.links.values();
  if (link === undefined) throw new Error('no link');
  run.invariants.onSend(observer, link, 'datagram', new Uint8Array(2_000));
  run.invariants.onSend(observer, link, 'stream', new Uint8Array(limits.maxMessageBytes + 1));
  expect(failureMessages()).toHaveLength(2);
});

describe('a limit of the core', () => {
  const normalStatistics: EngineStatistics = {
    origins: 3,
    tombstones: 0,
    connections: 2,
    peers: 2,
    eagerPeers: 2,
    pendingVerifications: 0,
    queuedBytes: 0,
    addresses: 1,
    dependentPeers: 0,
    isBehindRouter: false,
    targetDegree: 2,
  };

  it.each<[string, number, (value: number) => string[]]>([
    ['origins', limits.maxOrigins, (origins) => exceededLimits({ ...normalStatistics, origins }, 0)],
    ['tombstones', limits.maxTombstones, (tombstones) => exceededLimits({ ...normalStatistics, tombstones }, 0)],
    ['connections', limits.maxConnections, (connections) => exceededLimits({ ...normalStatistics, connections }, 0)],
    ['peers', normalStatistics.connections, (peers) => exceededLimits({ ...normalStatistics, peers }, 0)],
    [
      'pending verifications',
      limits.maxPendingVerifications,
      (pendingVerifications) => exceededLimits({ ...normalStatistics, pendingVerifications }, 0),
    ],
    [
      'addresses',
      limits.maxDiscoveredAddresses + limits.maxLearnedAddresses,
      (addresses) => exceededLimits({ ...normalStatistics, addresses }, 0),
    ],
    ['dials', limits.maxDials, (dials) => exceededLimits(normalStatistics, dials)],
    [
      'queued bytes',
      2 * 3 * limits.maxOriginBytes,
      (queuedBytes) => exceededLimits({ ...normalStatistics, queuedBytes }, 0),
    ],
  ])('of %s allows 0 to %i', (what, max, violationsAt) => {
    expect(violationsAt(max)).toEqual([]);
    expect(violationsAt(max + 1)).toEqual([expect.stringContaining(`${max + 1} ${what}`)]);
    expect(violationsAt(-1)).toContainEqual(expect.stringContaining(`-1 ${what}`));
  });

  it('is checked in every round, except at malicious nodes', () => {
    const { engine } = observer;
    if (engine === null) throw new Error('the node is not running');
    engine.statistics = () => ({ ...normalStatistics, tombstones: limits.maxTombstones + 1 });
    origin.dialling = limits.maxDials + 1;
    run.invariants.round();
    expect(failureMessages()).toEqual([
      expect.stringMatching(`node ${observer.index} .* tombstones`),
      expect.stringMatching(`node ${origin.index} .* dials`),
    ]);
    run.makeMalicious([observer, origin], ['forge']);
    run.invariants.round();
    expect(failureMessages()).toHaveLength(2);
  });
});

describe('the rate limit of anti-entropy', () => {
  const bundleBytes = limits.maxBundleBytes;
  const push = (path: Push['path']) =>
    encodeMessage({ type: 'push', path, bundles: [{ hops: 1, ageMs: 0, bytes: new Uint8Array(bundleBytes) }] });
  const send = (path: Push['path'], count: number) => {
    const [link] = observer.links.values();
    if (link === undefined) throw new Error('no link');
    for (let i = 0; i < count; i++) run.invariants.onSend(observer, link, 'stream', push(path));
  };
  /** Bundles that a full token bucket allows. */
  const burst = limits.antiEntropyBytesPerSecond / bundleBytes;

  it('allows the burst of a full bucket, and other pushes besides', () => {
    send('anti-entropy', burst);
    send('eager', 2 * burst);
    run.invariants.round();
    expect(failureMessages()).toEqual([]);
  });

  it('allows no more than one bundle above the burst', () => {
    send('anti-entropy', burst + 1);
    run.invariants.round();
    expect(failureMessages()).toEqual([expect.stringMatching(`node ${observer.index} repaired with`)]);
  });

  it('is refilled every second', () => {
    for (let i = 0; i < 2; i++) {
      send('anti-entropy', burst);
      run.advance(1);
    }
    expect(failureMessages()).toEqual([]);
    send('anti-entropy', 2 * burst + 1);
    run.advance(1);
    expect(failureMessages()).toHaveLength(1);
  });
});

it('reports a running node that is judged failed for too long', () => {
  const change = { type: 'member-changed', origin: origin.key.id, incarnation: 1 } as const;
  run.detectorStatistics.onEvent(observer, { ...change, state: 'failed', previous: 'suspect' });
  run.advance(31);
  expect(failureMessages()).toEqual([expect.stringContaining('judged failed')]);
});

describe('an accusation by an honest node', () => {
  const accusations = (): EngineEvent[] => [
    { type: 'own-identity-conflict', incarnation: 1, sequence: 9, repeated: false },
    { type: 'equivocation-proven', origin: origin.key.id, first: new Uint8Array(1), second: new Uint8Array(2) },
    {
      type: 'leaf-reused',
      fingerprint: new Uint8Array(32),
      first: origin.key.id,
      second: (run.world.nodes[2] as SimulatedNode).key.id,
    },
    {
      type: 'peer-refused',
      connection: [...observer.links.keys()][0] as number,
      peer: null,
      reason: 'malformed message',
    },
  ];
  const accuse = () => {
    for (const event of accusations()) run.accusationCheck.onEvent(observer, event);
  };

  it('is reported if all nodes are honest', () => {
    accuse();
    expect(failureMessages()).toEqual([
      expect.stringContaining('its own record'),
      expect.stringContaining('equivocation'),
      expect.stringContaining('sharing a certificate'),
      expect.stringContaining('refuses node'),
    ]);
  });

  it('is allowed against malicious nodes', () => {
    run.makeMalicious(
      run.world.nodes.filter((node) => node !== observer),
      ['forge'],
    );
    accuse();
    expect(failureMessages()).toEqual([expect.stringContaining('its own record')]);
  });

  it('is allowed if two processes share an identity or a disk was restored', () => {
    clone(run, origin);
    for (const node of run.world.nodes.slice(2, 4)) {
      node.disk.incarnation -= 1;
      run.world.crash(node);
      run.world.start(node);
    }
    clone(run, observer);
    accuse();
    expect(failureMessages()).toEqual([]);
  });
});

it('reports that a partitioned network does not agree', () => {
  run.world.transport.reaches = (from, to) => from.index % 2 === to.index % 2;
  run.invariants.longestFalseDeathMs = Number.POSITIVE_INFINITY;
  run.advance(40);
  expect(run.waitForAgreement(3)).toBeNull();
  expect(failureMessages()).toEqual([expect.stringContaining('not converged')]);
});
