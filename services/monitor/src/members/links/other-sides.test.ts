import type { NodeStatus } from '@starling/contract';
import { type Finding, headlineOf, sortFindings } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { sidesOf } from '../../../../gateway/src/sides.ts';
import { completeFinding, finderViewOf } from '../../core/findings/finder.ts';
import { describeSide } from '../../gateway/plug-in.ts';
import { findingsOf } from '../../status-findings.ts';
import { mergeLostPlaces } from '../presence/lost-places.ts';
import { withOtherSides } from './other-sides.ts';

const splitAt = '2026-12-22T14:00:00Z';
const full = { id: 'filesystem-full:/', severity: 'critical', since: splitAt, text: '/ is 99.0 % full' };

/**
 * Returns one side's view of a network split into hosts 1-3 and 4-6. After the split, host-5 died and host-6 filled its
 * disk.
 */
function viewOf(viewer: 1 | 4, hasZones: boolean) {
  const nodes = [1, 2, 3, 4, 5, 6].map((number) => {
    const isNear = number < 4 === viewer < 4;
    const labels = hasZones ? { zone: number < 4 ? 'zone-a' : 'zone-b' } : {};
    const node = { id: `${number}`, name: `host-${number}`, labels, incarnation: 1, sequence: isNear ? 90 : 50 };
    if (!isNear) return { ...node, state: 'failed', missingSince: splitAt };
    if (number === 5) return { ...node, state: 'failed', missingSince: '2026-12-22T14:05:00Z' };
    return { ...node, state: 'alive', ...(number === 6 && { conditions: [full] }) };
  }) as NodeStatus[];
  const view = { name: `host-${viewer}`, asOf: { node: `${viewer}`, name: `host-${viewer}`, time: splitAt }, nodes };
  return { ...view, findings: mergeLostPlaces(findingsOf(view), finderViewOf(view)) };
}

function joinedFindings(viewer: 1 | 4, hasZones: boolean): Finding[] {
  const view = viewOf(viewer, hasZones);
  const sides = sidesOf([viewOf(1, hasZones), viewOf(4, hasZones)], describeSide);
  const disagreement = { shown: 'host-1', other: 'host-4', since: splitAt, total: 5, differences: [], sides };
  return sortFindings(withOtherSides(view.findings, view, disagreement));
}

const sentencesOf = (findings: readonly Finding[]) => findings.map(({ sentence }) => sentence).sort();

it('a gateway that reaches both sides of a partition shows the death and the full disk on the far side', () => {
  const findings = joinedFindings(1, true);
  expect(sentencesOf(findings)).toEqual([
    'host-5: missing',
    'host-6: / is 99.0 % full',
    'zone-b is cut off: host-4 and host-6 are running, but out of reach of host-1; no side reaches host-5',
  ]);
  expect(headlineOf(viewOf(1, true).nodes, findings, () => 'noon')).toBe(
    'zone-b is cut off (since noon); 2 other problems.',
  );
});

it('the view of the far side gets no finding twice, and none about itself from the near side', () => {
  expect(sentencesOf(joinedFindings(4, true))).toEqual([
    'host-5: missing',
    'host-6: / is 99.0 % full',
    'zone-a is cut off: host-1, host-2 and host-3 are running, but out of reach of host-4',
  ]);
});

it('without zones, a host that runs on the far side is cut off, and only the dead host is missing', () => {
  expect(sentencesOf(joinedFindings(1, false))).toEqual([
    'host-4: running, but cut off from host-1',
    'host-5: missing',
    'host-6: / is 99.0 % full',
    'host-6: running, but cut off from host-1',
  ]);
});

it('a far host without any peer does not make the other far hosts look merely silent', () => {
  const view = viewOf(1, true);
  const nodes = view.nodes.map((node) => ({ ...node, state: node.id === '6' ? 'alive' : 'suspect' }) as const);
  const alone = { name: 'host-6', asOf: { node: '6', name: 'host-6', time: splitAt, cutOffSince: splitAt }, nodes };
  const sides = sidesOf([view, { ...alone, findings: findingsOf(alone) }], describeSide);
  const disagreement = { shown: 'host-1', other: 'host-6', since: splitAt, total: 3, differences: [], sides };
  expect(sentencesOf(withOtherSides(view.findings, view, disagreement))).toEqual([
    'host-6: cut off from all 5 other machines',
    'zone-b is cut off: host-6 is running, but out of reach of host-1; no side reaches host-4 and host-5',
  ]);
});

it.each([
  [[1], 0],
  [[4], 0],
  [[1, 4], 1],
])('the loss of all senders on the sides of the hosts %j is shown %i times', (sidesWithout, count) => {
  const draft = { cause: 'no-sender', severity: 'warning', text: 'nobody is notified' } as const;
  const noSender = completeFinding({ ...draft, subject: { type: 'network', nodes: [], name: '' } }, { nameOf: String });
  const sideOf = (viewer: 1 | 4) => ({
    ...viewOf(viewer, true),
    findings: sidesWithout.includes(viewer) ? [noSender] : [],
  });
  const view = sideOf(1);
  const sides = sidesOf([view, sideOf(4)], describeSide);
  const disagreement = { shown: 'host-1', other: 'host-4', since: splitAt, total: 5, differences: [], sides };
  expect(withOtherSides(view.findings, view, disagreement)).toHaveLength(count);
});
