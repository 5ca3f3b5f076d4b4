/** No logic reads a sentence, so a user can reword every rule. */
import { groupByIncident } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { defaultRules } from '../../services/monitor/src/core/rules/rules.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';

const services = [
  [{ name: 'nfs-server', ports: [2_049] }],
  [{ name: 'app', calls: ['host-1:2049'] }],
  [],
  [{ name: 'wiki', ports: [8_080] }],
];

/** Plants four faults at once, and returns each incident with its victims and changes. */
async function incidentsWith(rules: object) {
  const fleet = await Fleet.start({
    machines: hosts(4, (number) => ({ services: services[number - 1] ?? [] })),
    policy: { rules, checks: { wiki: 'http://host-4:8080/' } },
    warmUp: '4m',
  });
  const [client, stalling, server] = ['host-2', 'host-3', 'host-4'].map((name) => fleet.machine(name));
  client!.install({ name: 'leak', memoryBytes: 0.95 * client!.memoryBytes }).start();
  fleet.network.impair({ from: ['host-2'], to: ['host-1'], port: 2_049 });
  server!.service('wiki').kill();
  for (let stall = 0; stall < 6; stall++) {
    if (stall === 3) stalling!.files.failures.set('/', 'no-answer');
    stalling!.node.pause('7s');
    await fleet.run('32s');
  }
  const findings = fleet.findings('host-1');
  const incidents = groupByIncident(findings).map(({ cause, affected }) =>
    [
      cause.id.replace(/:[0-9a-f]{12}/, ''),
      ...affected.map(({ id }) => id).sort(),
      ...(cause.changes ?? []).map(({ text }) => text),
    ].join(', '),
  );
  return { incidents: incidents.sort(), texts: findings.map(({ text }) => text) };
}

it('the same incidents result after the text of every default rule is replaced by one word', async () => {
  const usual = await incidentsWith({});
  const reworded = await incidentsWith(
    Object.fromEntries(Object.keys(defaultRules).map((name) => [name, { text: 'Trouble' }])),
  );

  expect(reworded.texts).toContain('Trouble');
  expect(reworded.incidents).toEqual(usual.incidents);
  expect(usual.incidents).toMatchInlineSnapshot(`
    [
      "dependency-unreachable:2049, /etc/systemd/system/multi-user.target.wants/leak.service was changed",
      "memory-used, /etc/systemd/system/multi-user.target.wants/leak.service was changed, leak.service was started",
      "overloaded",
      "unit-failed:wiki.service, check:wiki, port-closed:8080",
    ]
  `);
});
