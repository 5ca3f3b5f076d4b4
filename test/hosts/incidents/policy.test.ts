import type { PeersResponse } from '@starling/contract';
import type { RulesResponse } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { released, setup as buildRelease } from '../../processes/compatibility/released-build.ts';
import { isInHistory, lastRelease } from '../../processes/compatibility/releases.ts';
import type { Host } from './fleet/host.ts';
import { canMakeNamespaces } from './fleet/namespace.ts';
import { startPolicyFleet } from './fleet/policy.ts';

const poll = { timeout: 90_000, interval: 250 };

/** Host 2 runs the last release. A firewall separates the hosts 1, 3 and 4 from the others, so only host 2 relays. */
async function prepare(host: Host): Promise<void> {
  const number = Number(host.name.replace('host-', ''));
  if (number > 4) {
    const rule = 'ip saddr { 198.18.0.1, 198.18.0.3, 198.18.0.4 } drop';
    await host.namespace.run(
      `echo 'table ip wall { chain in { type filter hook input priority 0; ${rule}; }; }' | nft -f -`,
    );
  }
  if (number === 2) host.script = released.node;
}

it.skipIf(!canMakeNamespaces || !isInHistory(lastRelease))(
  'a changed rule holds behind a relay of the last release, after a restart of all nodes, and on a host that joins later',
  async ({ annotate }) => {
    buildRelease();
    const { fleet, apply } = await startPolicyFleet({ hosts: 6, senders: [], prepare });
    const otherPeers = async () =>
      (await fleet.get<PeersResponse>('/v1/peers', fleet.host(6)))?.peers.filter(({ name }) => name !== 'host-5');
    await expect.poll(otherPeers, poll).toMatchObject([{ name: 'host-2' }]);
    const ruleOn = async (host: Host) =>
      (await fleet.get<RulesResponse>('/v1/rules', host))?.rules.find(({ name }) => name === 'queue')?.definition;
    const untilAllHave = async (above: number) => {
      for (const host of fleet.hosts) await expect.poll(() => ruleOn(host), poll).toBe(`queue_length above ${above}`);
    };
    const policyWith = (above: number) => ({ rules: { queue: { metric: 'queue_length', above, optional: true } } });
    await expect.poll(async () => (await apply(policyWith(10))).output, poll).toContain('applied by');
    await untilAllHave(10);

    const startedAtMs = Date.now();
    const { code, output } = await apply(policyWith(20));
    await untilAllHave(20);
    await annotate(`The rule held everywhere ${Date.now() - startedAtMs} ms after the command was started.`);
    expect(output).toMatch(/^- +"above": 10,\n\+ +"above": 20,\n.*^applied by 6 of 6\n$/ms);
    expect(code).toBe(0);

    await Promise.all(fleet.hosts.map((host) => host.crash()));
    await Promise.all(fleet.hosts.map((host) => host.start()));
    await untilAllHave(20);
    await fleet.add();
    await untilAllHave(20);
  },
);
