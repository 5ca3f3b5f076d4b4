/** The life of a network, with real nodes. The cases run side by side, and mostly wait. */
import { cpSync, lstatSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PolicyResponse, SilencesResponse } from '@starling/monitor/api';
import { beforeAll, describe, it } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { saveGateway } from '../../../services/cli/src/saved-gateway.ts';
import { released, setup as buildRelease } from '../../processes/compatibility/released-build.ts';
import { isInHistory, lastRelease } from '../../processes/compatibility/releases.ts';
import { canMakeNamespaces } from '../incidents/fleet/namespace.ts';
import { eventually } from '../../support/eventually.ts';
import { addressOf, fakeTimeLibrary, Lan, type LanHost } from './lan.ts';

type Three = [LanHost, LanHost, LanHost];

/** A sender waits for its peers after its start, and a second sender waits for the first. */
const lateMessageMs = 45_000;

describe.runIf(canMakeNamespaces).concurrent('a network of real nodes', () => {
  beforeAll(buildRelease);

  it.runIf(isInHistory(lastRelease))(
    'returns whole from a power cut after all its machines were replaced',
    async (test) => {
      const lan = await Lan.open(test, 'host-1,host-2');
      const programOf = (number: number): { program?: string } =>
        [2, 4, 10].includes(number) ? { program: released.cli } : {};
      const hosts = await lan.form(6, (number) => ({ ...programOf(number), isSender: number >= 5 }));
      // The node of the host on which the operator works stands in for the gateway of `starling connect`.
      saveGateway(new OperatorFolder(lan.path('operator')), { url: 'http://127.0.0.1:9741' });

      let lastLeaveAtMs = 0;
      for (let number = 7; number <= 12; number++) {
        const invitedAt = hosts.at(-1) as LanHost;
        const added = await lan.add(`host-${number}`, { ...programOf(number), isSender: number % 2 === 1, invitedAt });
        added.start();
        hosts.push(added);
        await lan.untilWhole(hosts, ['no-seed']);
        const old = hosts.shift() as LanHost;
        lastLeaveAtMs = Date.now();
        // The first seed dies, and the other machines leave in good order.
        if (number === 7) {
          await old.cutPower();
          await lan.untilMessage(/host-1 is missing/);
          await added.ask('forget', old.name);
        } else await old.starling('leave', '--dir', old.folder);
        await lan.untilWhole(hosts, ['no-seed']);
      }

      // A node saves a departure with its next measurement. After an earlier power cut, the host that left is missing.
      const savedAtMs = ({ folder }: LanHost): number =>
        statSync(join(folder, 'data', 'nodes.json'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
      const haveSaved = (): boolean => hosts.every((host) => savedAtMs(host) > lastLeaveAtMs);
      await eventually('all nodes have saved the last departure', haveSaved, 120_000, 1_000);
      await sleep(10_000);
      await Promise.all(hosts.map((host) => host.cutPower()));
      await Promise.all(hosts.map((host) => host.boot()));
      await lan.untilWhole(hosts, ['no-seed']);
      await sleep(lateMessageMs);
      test
        .expect(lan.messages)
        .toEqual([
          test.expect.stringMatching(/host-1 is missing/),
          test.expect.stringMatching(/^No longer watched: host-1 was removed/),
        ]);

      const [first] = hosts as Three;
      test
        .expect(await first.ask('seeds', 'host-11,host-12', '--dir', lan.path('operator')))
        .toContain('The seeds are now host-11:9740 and host-12:9740.');
      // The node of host-10 is of the last release, and takes the new seeds too.
      for (const host of hosts) await host.until('a seed runs', ({ asOf }) => asOf.noSeedSince === undefined);
    },
  );

  it('holds together without its seed while hosts get new addresses and swap them, and keeps a stranger out', async (test) => {
    const lan = await Lan.open(test, addressOf(4));
    const hosts = await lan.form(4);
    const seed = hosts.pop() as LanHost;
    const [first, second, third] = hosts as Three;
    const allowed = ['missing', 'no-seed', 'connection-flapping', 'route-lost', 'link-flapping'];
    const afterOutage = async (): Promise<void> => {
      await sleep(15_000);
      await lan.untilWhole(hosts, allowed);
    };
    await sleep(10_000);
    await seed.cutPower();

    await lan.init('other-operator', addressOf(4));
    const stranger = await lan.add('other-4', { operator: 'other-operator' });
    stranger.start();
    await third.setAddress(addressOf(30));
    await afterOutage();
    await Promise.all([first.setAddress(addressOf(2)), second.setAddress(addressOf(1))]);
    await afterOutage();

    await first.until('the seed is missing', ({ findings = [] }) =>
      findings.some(({ name, cause }) => name === 'host-4' && cause === 'missing'),
    );
    await lan.untilWhole([stranger]);
  });

  it('forms through the second address of a seed, and through a name whose first address is dead', async (test) => {
    const lan = await Lan.open(test, 'seed.example');
    lan.addName('seed.example', addressOf(99));
    lan.addName('seed.example', addressOf(101));
    const hosts = [await lan.add('host-1'), await lan.add('host-2')];
    await hosts[0]?.addInterface('eth1', addressOf(101));
    for (const host of hosts) host.start();
    await lan.untilWhole(hosts);
  });

  it('forms with IPv6 only, and returns from a power cut without its seed', async (test) => {
    const lan = await Lan.open(test, '[2001:db8::3]');
    const hosts = await lan.form(3, (number) => ({ address: `2001:db8::${number}` }));
    await sleep(10_000);
    await Promise.all(hosts.map((host) => host.cutPower()));
    hosts.pop();
    await Promise.all(hosts.map((host) => host.boot()));
    await lan.untilWhole(hosts, ['missing']);
  });

  it('is healthy with one machine whose seed is its own name at a loopback address', async (test) => {
    const lan = await Lan.open(test, 'own-name');
    lan.addName('own-name', '127.0.1.1');
    const hosts = await lan.form(1, () => ({ isSender: true }));
    await sleep(lateMessageMs);
    await lan.untilWhole(hosts);
    test.expect(lan.messages).toEqual([]);
  });

  it.runIf(fakeTimeLibrary)('outlives a snapshot, a suspension and wrong clocks', async (test) => {
    const lan = await Lan.open(test, 'host-1,host-2');
    const hosts = await lan.form(3, () => ({ hasClock: true }));
    const [first, , third] = hosts as Three;
    const silencesAt = async (host: LanHost): Promise<string[] | undefined> =>
      (await host.get<SilencesResponse>('/v1/silences'))?.silences.map(({ reason }) => reason);
    const untilAll = async (reasons: string, policy: string): Promise<void> => {
      for (const host of hosts) {
        const agrees = async (): Promise<boolean> =>
          (await silencesAt(host))?.join() === reasons &&
          (await host.get<PolicyResponse>('/v1/policy'))?.text === policy;
        await eventually(`${host.name} has the silences [${reasons}] and the policy ${policy}`, agrees, 90_000, 1_000);
      }
    };
    const apply = async (policy: string): Promise<void> => {
      writeFileSync(lan.path('policy.yaml'), policy);
      await first.ask('apply', lan.path('policy.yaml'), '--dir', lan.path('operator'));
    };
    const [oldPolicy, newPolicy] = ['missing: { notifyAfter: 1h }', 'missing: { notifyAfter: 1m }'];

    await apply(oldPolicy);
    await first.ask('silence', 'host-2', '--for', '2d', '--reason', 'old');
    await untilAll('old', oldPolicy);
    const [data, snapshot] = [join(third.folder, 'data'), lan.path('snapshot')];
    // The running node may rename a temporary file during the copy.
    const isLasting = (path: string): boolean => !path.endsWith('.new') && !lstatSync(path).isSocket();
    cpSync(data, snapshot, { recursive: true, filter: isLasting });
    await first.ask('silence', 'cancel', (await first.get<SilencesResponse>('/v1/silences'))?.silences[0]?.id ?? '');
    await apply(newPolicy);
    await third.cutPower();
    rmSync(data, { recursive: true });
    cpSync(snapshot, data, { recursive: true });
    await third.boot();
    await lan.untilWhole(hosts);
    await untilAll('', newPolicy);

    // A suspended machine sees only that its wall clock has jumped, while an hour has passed for the others.
    third.signal('SIGSTOP');
    await first.until('host-3 is missing', ({ counts }) => counts.failed === 1);
    for (const host of hosts) host.setClock(3_600);
    third.signal('SIGCONT');
    await lan.untilWhole(hosts, ['clock', 'connection-flapping']);
    // After a real hour, host-1 would know the clocks of its peers. After this jump, their old clocks outvote its own
    // clock until it has got their next records and has compared the clocks again.
    const comparedAtMs = Date.now() + 3_600_000 + 5_000;
    await first.until('all nodes have reported since the jump', ({ nodes }) =>
      nodes.every(({ sampleTime }) => Date.parse(sampleTime ?? '') > comparedAtMs),
    );

    await first.ask('silence', 'host-2', '--for', '15m', '--reason', 'short');
    await untilAll('short', newPolicy);
    for (const offsetSeconds of [1_200, -1_200, 365 * 86_400, 0]) {
      third.setClock(3_600 + offsetSeconds);
      await sleep(5_000);
      test.expect(await silencesAt(third)).toEqual(['short']);
    }
    await lan.untilWhole(hosts, ['clock', 'connection-flapping']);
  });
});
