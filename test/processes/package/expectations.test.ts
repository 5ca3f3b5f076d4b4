/** Expectations beside a real systemd, in a container. The monitor runs in this process, so that its time can be virtual. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ExpectationMonitor } from '../../../services/monitor/src/host/expectations/monitor.ts';
import type { Host } from '../../../services/telemetry/src/machine/host.ts';
import { openFiles } from '../../../services/telemetry/src/machine/files.ts';
import { openMachine } from '../../../services/monitor/src/machine/machine.ts';
import { openSystemHost } from '../../../services/telemetry/src/machine/system-host.ts';
import { VirtualTime } from '../../../services/telemetry/src/feature/virtual-time.fixture.ts';
import { canMakeNamespaces } from '../../hosts/incidents/fleet/namespace.ts';
import { isInstalled } from '../../support/installed.mjs';
import { Containers } from './containers.ts';

const units = `
  cd /etc/systemd/system
  printf '[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nExecStart=/bin/false\\nRestart=always\\nRestartSec=300ms\\n' >shop.service
  printf '[Socket]\\nListenStream=7007\\nAccept=yes\\n' >echo.socket
  printf '[Service]\\nExecStart=/bin/cat\\nStandardInput=socket\\n' >echo@.service
  systemctl daemon-reload
  systemctl start echo.socket
  until ss -Htln | grep -q ':22 '; do sleep 0.1; done`;

it.skipIf(!canMakeNamespaces || !isInstalled('apt-get'))(
  'systemd tells a stop on purpose from a crash and from a restart loop',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'starling-units-'));
    const containers = await Containers.start(join(folder, 'machines'), folder, ['web']);
    onTestFinished(async () => {
      await containers.stop();
      rmSync(folder, { recursive: true, force: true });
    });
    const shell = (script: string): Promise<string> => containers.run('web', script);
    await shell(`systemctl is-system-running --wait || true; ${units}`);
    // The container has no D-Bus, which systemctl needs unless it runs as root.
    const run = (program: string, args: readonly string[]): Promise<string> =>
      shell(`${program === 'ss' ? 'setpriv --reuid 65534 ' : ''}${program} ${args.join(' ')}`);
    const time = new VirtualTime();
    const system = openSystemHost();
    const root = containers.rootOf('web');
    const inside = (path: string): string => root + path.replace(/^\/proc\/net\//, '/proc/1/net/');
    const host: Host = {
      ...system,
      read: (path, options) => system.read(inside(path), options),
      list: (path) => system.list(inside(path)),
      readLink: (path) => system.readLink(inside(path)),
      stat: (path) => system.stat(inside(path)),
      watch: (path, onChange) => system.watch(inside(path), onChange),
      run,
      monotonicMs: () => system.monotonicMs() + time.monotonicMs,
    };
    const machine = openMachine(openFiles({ host, root: '', clock: time, scheduler: time.scheduler }));
    const monitor = new ExpectationMonitor(
      {
        machine,
        kinds: ['port'],
        saved: null,
        showsOwners: true,
        isRuleOn: () => true,
        resolvers: { kind: 'dns', observe: () => expect.fail('no resolver is probed') },
      },
      0,
    );
    const faultsAfter = async (scans: number, beforeScan = 'true'): Promise<string[]> => {
      for (let i = 0; i < scans; i++) {
        await shell(beforeScan);
        await monitor.scan((time.monotonicMs += 30_000));
      }
      const faults = monitor.readings(time.monotonicMs).filter(({ value }) => value === 1);
      return faults.map(({ metric, reason }) => `${Object.values(metric.attributes).join()} ${reason}`);
    };
    const states = (): string[] =>
      monitor
        .list()
        .map(({ name, state }) => `${name} ${state}`)
        .sort();

    expect(await faultsAfter(3)).toEqual([]);
    expect(monitor.list()).toContainEqual({ kind: 'port', name: '7007', owner: 'echo', state: 'working' });

    await shell('systemctl stop test-sshd echo.socket');
    expect(await faultsAfter(5)).toEqual([]);
    expect(states()).toEqual(['22 stopped', '7007 stopped']);

    await shell(`systemctl start test-sshd; until ss -Htln | grep -q ':22 '; do sleep 0.1; done`);
    await faultsAfter(3);
    await shell('systemctl kill -s KILL test-sshd; until systemctl -q is-failed test-sshd; do sleep 0.1; done');
    expect(await faultsAfter(5)).toEqual([
      expect.stringMatching(/^22 \((?:test-sshd|user root)\) has stopped listening$/),
    ]);

    await shell('systemctl reset-failed; systemctl start shop');
    const awaitRestart =
      'count() { systemctl show -P NRestarts shop; }; before=$(count); while [ "$(count)" = "$before" ]; do sleep 0.1; done';
    await expect
      .poll(() => faultsAfter(1, awaitRestart), { timeout: 60_000 })
      .toEqual([expect.stringMatching(/^shop\.service \d+ restarts/)]);

    // The detection of containers that keep crashing relies on this behaviour of systemd.
    const changed: string[] = [];
    machine.systemd.onRunChange((unit) => changed.push(unit));
    await shell('systemctl stop shop; systemd-run --quiet --scope --unit docker-5d sleep 0.1');
    await expect.poll(() => changed.filter((unit) => unit === 'docker-5d.scope'), { timeout: 60_000 }).toHaveLength(2);
  },
);
