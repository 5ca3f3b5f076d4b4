import { describe, expect, it } from 'vitest';
import { linesOf } from './graph-scene.ts';
import { type Attachment, type MeshInput, meshOf } from './mesh.ts';
import { answersOf, describeLink, hingesOf } from './mesh-answers.ts';
import { type ShownNode, viewOfSnapshot } from './network-view.ts';
import { idOf, nodeOf, peerOf, snapshotOf } from './sample-network.fixture.ts';

interface Given
  extends
    Partial<Pick<MeshInput, 'sides' | 'formerPlaces'>>,
    Partial<Omit<NonNullable<MeshInput['gossiped']>, 'nodes'>> {
  /** The peers of each node that answers the gateway. */
  readonly peers?: Readonly<Record<number, readonly number[]>>;
  readonly fields?: (index: number) => Partial<ShownNode>;
  /** What each node publishes; null for a node that measures no links. */
  readonly attachments?: readonly (Partial<Attachment> | null)[];
}

/** Each letter is the zone of one node. Node 0 is the shown node. */
function setUp(
  letters: string,
  { peers = {}, fields, attachments = [], sides = [], zones = [], badLinks = [], formerPlaces }: Given,
) {
  const nodes = [...letters].map((zone, index) => nodeOf(index, { labels: { zone }, ...fields?.(index) }));
  const view = viewOfSnapshot(snapshotOf(nodes), 0);
  const reports = Object.entries(peers).map(([index, list]) => ({
    id: idOf(Number(index)),
    peers: list.map((peer) => peerOf(peer)),
  }));
  const unmeasured = { name: '', zone: null, links: null, lossRatio: null, roundTripSeconds: null };
  const usual = { isBehindRouter: false, connections: 3, outsideConnections: 0, tcpConnections: 0 };
  const published = attachments.flatMap((own, index) =>
    own === null ? [] : { ...unmeasured, id: idOf(index), attachment: { ...usual, ...own } },
  );
  const mesh = meshOf({ view, reports, sides, formerPlaces, gossiped: { nodes: published, zones, badLinks } });
  return { mesh, hinges: hingesOf(mesh, view), answers: answersOf(mesh, view).map(({ text }) => text) };
}
const outside = (...counts: (number | null)[]): Given['attachments'] & {} =>
  counts.map((count) => (count === null ? null : { outsideConnections: count }));

describe('the places of the graph', () => {
  const namesOf = (letters: string, given: Given): string[] =>
    setUp(letters, given).mesh.places.map(({ name }) => name);

  it('are the zones of a single cluster, and otherwise the clusters', () => {
    const inClusters = (...clusters: string[]): Given => ({
      fields: (index) => ({ labels: { zone: `z${index}`, 'k8s.cluster.name': clusters[index] ?? '' } }),
    });
    expect(namesOf('...', inClusters('west', 'west', 'west'))).toEqual(['z0', 'z1', 'z2']);
    expect(namesOf('....', inClusters('west', 'west', 'east'))).toEqual(['east', 'west', 'z3']);
  });

  it('are at most 24, of which the last has the smallest zones', () => {
    const names = namesOf('abcdefghijklmnopqrstuvwxyzz', {});
    expect([names.length, names.includes('z'), names.includes('other places')]).toEqual([24, true, true]);
  });

  it('stay behind their router when their machines no longer report', () => {
    const { places } = setUp('ab', { attachments: [{}, { isBehindRouter: true }] }).mesh;
    const later = (attachment: Partial<Attachment> | null): boolean | undefined =>
      setUp('ab', { attachments: [{}, attachment], formerPlaces: places }).mesh.places[1]?.isBehindRouter;
    expect([later(null), later({ outsideConnections: 1 })]).toEqual([true, false]);
  });

  it('are split by a partition, while a dead machine stays on the side of the shown node', () => {
    const sides = [[0], [2, 3]].map((reporting) => ({ name: '', reporting: reporting.map(idOf) }));
    const { mesh } = setUp('aaab', { sides, fields: (index) => ({ state: index === 0 ? 'alive' : 'failed' }) });
    expect(
      mesh.places.map(({ name, side, machines, isOutOfReach }) => [name, side, machines.length, isOutOfReach]),
    ).toEqual([
      ['a', 0, 2, false],
      ['a', 1, 1, true],
      ['b', 1, 1, true],
    ]);
  });
});

describe('the lines of the graph', () => {
  it('show each connection once, and give a bad link its figure', () => {
    const badLinks = [{ from: idOf(2), to: idOf(1), fault: 'loss', lossRatio: 0.314 }];
    const { mesh } = setUp('aaa', { peers: { 0: [1], 1: [0, 2, 99] }, badLinks });
    expect(linesOf(mesh, new Set(), null).map(({ type, figure }) => `${type} ${figure}`)).toEqual([
      'plain ',
      'bad 31 % loss',
    ]);
  });

  it('have no band between open places with few connections', () => {
    const zones = [{ zones: ['a', 'b'], links: 2, lossRatio: 0, roundTripSeconds: 0.084 }];
    expect(linesOf(setUp('aabb', { zones }).mesh, new Set(), null)).toEqual([]);
  });

  it('become a band between folded places, except the lines of the chosen machine', () => {
    const zones = [{ zones: ['a', 'b'], links: 2, lossRatio: 0, roundTripSeconds: 0.084 }];
    const { mesh } = setUp('aabb', { peers: { 0: [1, 2], 1: [3] }, zones });
    const lines = linesOf(mesh, new Set(mesh.places.map(({ key }) => key)), idOf(3));
    expect(lines.map(({ type, figure }) => `${type} ${figure}`)).toEqual(['marked ', 'band 84 ms']);
  });
});

describe('a place hangs on one machine', () => {
  it('if only one of its machines has connections to other places', () => {
    const { answers } = setUp('aabbb', { attachments: outside(1, 1, 0, 2, 0) });
    expect(answers[0]).toBe('b reaches the rest only through node-3.');
  });

  it('if all its connections end at one seed', () => {
    const { hinges } = setUp('aabb', { attachments: outside(0, 2, 1, 1), peers: { 1: [0, 2, 3] } });
    expect(hinges).toEqual([{ place: 'b', machine: idOf(1) }]);
  });

  it.each<[string, string, Given]>([
    ['two machines have ways out', 'aabb', { attachments: outside(1, 1, 1, 1), peers: { 0: [2], 1: [3] } }],
    ['the gateway knows only one of two connections', 'aabb', { attachments: outside(1, 1, 1, 1), peers: { 0: [2] } }],
    ['a node publishes no attachment', 'aabb', { attachments: outside(1, 1, 2, null) }],
    ['the place is a single machine with two ways out', 'aab', { attachments: outside(1, 1, 2) }],
    ['the rest is a single machine', 'abb', { attachments: outside(2, 1, 1), peers: { 0: [1, 2] } }],
  ])('unless %s', (_, letters, given) => {
    expect(setUp(letters, given).hinges).toEqual([]);
  });
});

describe('the answers about connections', () => {
  it('name a branch by its place, and a single machine behind a router by its name', () => {
    const behind = { isBehindRouter: true, outsideConnections: 2 };
    const { answers } = setUp('aabbb', { attachments: [{ outsideConnections: 2 }, behind, behind, behind, {}] });
    expect(answers).toEqual(['Behind a router: node-1 and b.', 'All connections use QUIC.']);
  });

  it('name the machine with the largest share of TCP first, and give the reason', () => {
    const tcp = (tcpConnections: number): Partial<Attachment> => ({ tcpConnections, tcpReason: 'udp-unanswered' });
    expect(setUp('aaa', { attachments: [tcp(1), {}, tcp(3)] }).answers).toEqual([
      'Connections over TCP: node-2 (3 of 3) and node-0 (1 of 3). Reason: UDP gets no answer.',
    ]);
  });

  it('claim nothing about the connections of a node without an attachment', () => {
    expect(setUp('aa', { attachments: [{}, null] }).answers).toEqual(['All known connections use QUIC.']);
  });
});

describe('a connection to a node without an attachment', () => {
  it('uses TCP if its report says so', () => {
    const view = viewOfSnapshot(snapshotOf([nodeOf(0), nodeOf(1)]), 0);
    const reports = [{ id: idOf(1), peers: [peerOf(0, { tcpReason: 'udp-unanswered' })] }];
    const mesh = meshOf({ view, reports, sides: [], gossiped: null });
    expect(mesh.links.map((link) => describeLink(link, mesh))).toEqual([
      'TCP (UDP gets no answer), process replies in 1 ms',
    ]);
  });

  it('is not called QUIC', () => {
    const { mesh } = setUp('aaa', { attachments: [{}, {}, null], peers: { 0: [1], 2: [0] } });
    expect(mesh.links.map((link) => describeLink(link, mesh))).toEqual([
      'QUIC, process replies in 1 ms',
      'process replies in 1 ms',
    ]);
  });
});
