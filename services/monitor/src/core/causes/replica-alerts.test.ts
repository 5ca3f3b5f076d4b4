import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { completeFinding } from '../findings/finder.ts';
import { withSharedReplicaAlerts } from './replica-alerts.ts';

function alertOn(node: string, minute: number, service = 'shop/web'): Finding {
  const since = new Date(60_000 * minute).toISOString();
  const evidence = { metric: `queue_length{service="${service}"}` };
  const draft = { subject: node, cause: 'long', id: `long:${service}`, since, evidence, isCondition: true };
  return completeFinding({ ...draft, severity: 'warning', text: 'long' }, { nameOf: String });
}

function leadsOf(findings: readonly Finding[], silencedNode = ''): (string | undefined)[] {
  const shared = withSharedReplicaAlerts(findings, ({ node }) => node === silencedNode);
  return shared.map(({ causeKey }) => causeKey?.split('/')[0]);
}

it('the oldest alert of a service leads the alerts that began with it', () => {
  const findings = [alertOn('a', 1), alertOn('b', 0), alertOn('c', 60), alertOn('d', 61), alertOn('e', 0, 'shop/api')];
  expect(leadsOf(findings)).toEqual(['b', undefined, undefined, 'c', undefined]);
});

it('a silenced alert hides no other alert', () => {
  expect(leadsOf([alertOn('a', 0), alertOn('b', 1), alertOn('c', 2)], 'a')).toEqual([undefined, undefined, 'b']);
});

it('the systemd units of two hosts keep their own alerts', () => {
  expect(leadsOf([alertOn('a', 0, 'nginx'), alertOn('b', 0, 'nginx')])).toEqual([undefined, undefined]);
});
