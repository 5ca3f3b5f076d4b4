import { type Finding, findingsOwnedBy, type WorkloadsResponse } from '@starling/monitor/api';
import { expect, it, onTestFinished, vi } from 'vitest';
import { findingOf } from '../../../../test/support/findings.ts';
import type { MonitorClient } from './monitor-client.ts';
import { formatStatusOfTeam } from './commands/status.ts';
import { findTeam, silenceLabelOf, type Team } from './team-filter.ts';

const counts = { ready: 1, desired: 1, isRollingOut: false };
const listing: WorkloadsResponse = {
  state: 'listed',
  workloads: [
    { ...counts, namespace: 'shop', name: 'web', kind: 'Deployment', ready: 0 },
    { ...counts, namespace: 'shop', name: 'search', kind: 'Deployment', labels: { team: 'data' } },
  ],
  otherWorkloads: [{ ...counts, namespace: 'db', name: 'pg', kind: 'Cluster', labels: { team: 'data' } }],
  namespaces: [{ name: 'shop', labels: { team: 'pay' } }],
};
const teamOf = (flags: Parameters<typeof findTeam>[1], answer = listing): Promise<Team | null> =>
  findTeam({ ask: () => Promise.resolve(answer) } as unknown as MonitorClient, flags);

it.each([
  [{ namespace: 'shop' }, 'web,search', 'namespace=shop'],
  [{ selector: 'team=pay' }, 'web', 'labels.team=pay'],
  [{ selector: 'team=data' }, 'search,pg', 'labels.team=data'],
  [{ namespace: 'db', selector: 'team==data' }, 'pg', 'namespace=db,labels.team=data'],
])('the flags %j select the workloads %s, and silence %s', async (flags, names, label) => {
  expect((await teamOf(flags))?.workloads?.map(({ name }) => name).join()).toBe(names);
  expect(silenceLabelOf(flags)).toBe(label);
});

it('a mistyped or empty selection never passes for a healthy team', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await teamOf({ namespace: 'shoo' });
  expect(write).toHaveBeenCalledWith(expect.stringMatching(/^No watched workload has the namespace shoo.*shop/));
  expect(() => silenceLabelOf({ namespace: '' })).toThrow(/one namespace/);
  expect(() => silenceLabelOf({ selector: 'team!=pay' })).toThrow(/labels such as/);
  await expect(teamOf({ namespace: 'shop' }, { state: 'off', workloads: [] })).rejects.toThrow(/watches no Kubernetes/);
});

it('the status of a team has its victim with the cause elsewhere, and nothing of other teams', async () => {
  const owned = (name: string, fields: Partial<Finding> = {}): Finding => ({
    ...findingOf(name, 'workload-down'),
    owners: [{ namespace: name }],
    ...fields,
  });
  const cause = owned('db');
  const findings = [
    cause,
    owned('shop', { causeKey: cause.key }),
    owned('blog', { causeKey: cause.key }),
    owned('wiki'),
  ];
  const team = (await teamOf({ namespace: 'shop' })) as Team;
  const text = formatStatusOfTeam(team, findingsOwnedBy(findings, team.isOwn), '2027-01-01T00:00:00.000Z');
  expect(text).toMatch(/db: workload-down\n +Affected: shop\n[^]*shop\/web +Deployment +0 of 1/);
  expect(text).not.toMatch(/blog|wiki/);
});
