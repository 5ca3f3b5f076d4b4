import { expect, it } from 'vitest';
import { describeUnasked, describeVerification, type DrawnMember, legendOf } from './graph-legend.ts';
import type { Line } from './graph-scene.ts';
import type { MeshLink } from './mesh.ts';
import type { Trace } from './spread.ts';

const link: MeshLink = { from: 'a', to: 'b', roundTripSeconds: null, fault: null, tcpReason: null };
const line: Line = { from: 'a', to: 'b', type: 'plain', isTcp: false, figure: '' };
const style = { state: 'alive', severity: null, isBehindRouter: false } as const;

it('a calm graph explains only its connections', () => {
  const entries = legendOf({ mesh: { links: [link] }, lines: [line], trace: null, members: [{ tags: [], style }] });
  expect(entries.map(({ text }) => text)).toEqual(['1 connection, and no central server']);
});

it('the legend has one entry for each kind of line, tag and symbol in the graph', () => {
  const trace = { arrivals: [{ delaySeconds: 0.02 }] } as Trace;
  const lines: Line[] = [line, { ...line, isTcp: true }, { ...line, type: 'bad' }, { ...line, type: 'band' }];
  const members: DrawnMember[] = [
    { tags: ['this view', 'TCP'], style: { ...style, severity: 'warning' } },
    { tags: ['only way', 'TCP', 'joined'], style: { ...style, isBehindRouter: true } },
    { tags: [], style: { ...style, state: 'failed', severity: 'critical' } },
  ];
  expect(legendOf({ mesh: { links: [link] }, lines, trace, members }).map(({ name }) => name)).toEqual([
    'arrow',
    'route',
    '+ ms',
    'starts here',
    'connection',
    'tcp',
    'bad',
    'band',
    'TCP',
    'joined',
    'only way',
    'this view',
    'roof',
    'failed',
    'warning',
  ]);
});

it('the legend names each reason for which a connection uses TCP once', () => {
  const reasons = ['udp-unanswered', null, 'setting', 'udp-unanswered'] as const;
  const links = reasons.map((tcpReason) => ({ ...link, tcpReason }));
  const entries = legendOf({ mesh: { links }, lines: [{ ...line, isTcp: true }], trace: null, members: [] });
  expect(entries.find(({ name }) => name === 'tcp')?.text).toBe(
    'TCP instead of QUIC (STARLING_TRANSPORT=tcp at one end; UDP was blocked or slow, and is tried again)',
  );
});

it('the legend says whether a click leaves the graph', () => {
  expect(describeVerification(null, 'pod', true)).toContain('Click a pod to open its page, which verifies');
  expect(describeVerification(null, 'pod', false)).toContain('Choose a pod to verify its signature.');
});

it('one member that was not asked hides no connection', () => {
  expect([1, 2].map((count) => describeUnasked(count, 'pod'))).toEqual([
    '',
    'Connections among 2 of the pods are not known here.',
  ]);
});
