/** Real services on four hosts. All faults are staged at once, because each takes two minutes to be reported. */
import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ExpectationsResponse } from '@starling/monitor/api';
import { describe, expect } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { findProgram, isInstalled } from '../../support/installed.mjs';
import { TestHosts, incident } from './fleet/fleet.ts';
import type { Host } from './fleet/host.ts';
import { nextEvent } from './fleet/namespace.ts';

const deadlineMs = 60_000;

async function serve(host: Host, port: number, command: readonly string[]): Promise<ChildProcess> {
  const child = host.namespace.spawn(command, {}, 'ignore');
  const isListening = async (): Promise<boolean> => (await host.namespace.run(`ss -Htln sport = :${port}`)) !== '';
  await eventually(`${command[0]} listens on ${host.name}`, isListening, deadlineMs, 250);
  return child;
}

function startNginx(host: Host, port: number): Promise<ChildProcess> {
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path /srv/${name};`);
  const http = `http { access_log off; ${folders.join(' ')} server { listen ${port}; return 200; } }`;
  writeFileSync(
    host.pathOf(`/srv/${port}.conf`),
    `daemon off; master_process off; pid /srv/${port}.pid; events {} ${http}`,
  );
  return serve(host, port, [findProgram('nginx') ?? '', '-p', '/srv', '-c', `/srv/${port}.conf`, '-e', 'stderr']);
}

async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL') === true) await nextEvent(child, 'exit');
}

describe.skipIf(!['nginx', 'dnsmasq', 'mkfs.xfs'].every(isInstalled))('expectations', () => {
  incident('each lost service is at most one message, and ordinary administration is none', async () => {
    const services = new Map<string, ChildProcess>();
    const prepare = async (host: Host): Promise<void> => {
      // Only host-4 has a resolver. The other hosts never had DNS.
      await host.namespace.run(`
        echo 'nameserver 127.0.0.1' >/srv/resolv.conf
        mount --bind /srv/resolv.conf /etc/resolv.conf
        mount -t tmpfs images /mnt
        mkdir /srv/data /srv/usb
        ip route add default via 198.18.0.254
        if [ ${host.name} = host-3 ]; then
          truncate -s 320M /mnt/xfs && mkfs.xfs -q -l size=64m /mnt/xfs && mount -o loop /mnt/xfs /srv/data
        else
          mount -t tmpfs data /srv/data
        fi`);
      const dnsmasq = ['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--address=/#/198.18.0.99'];
      // The requests of an entrance would wait at the frozen server too.
      host.settings['STARLING_ENTRANCES'] = 'off';
      if (host.name !== 'host-4') services.set(host.name, await startNginx(host, 443));
      else services.set(host.name, await serve(host, 53, [findProgram('dnsmasq') ?? '', ...dnsmasq]));
    };
    const fleet = await TestHosts.start({ hosts: 4, senders: [1], prepare });
    const [admin, killed, frozen, resolving] = [1, 2, 3, 4].map((number) => fleet.host(number)) as [
      Host,
      Host,
      Host,
      Host,
    ];
    const listed = async (): Promise<number | undefined> =>
      (await fleet.get<ExpectationsResponse>('/v1/expectations'))?.nodes.length;
    await expect.poll(listed, { timeout: deadlineMs, interval: 500 }).toBe(4);
    expect((await fleet.starling('status')).output).toMatch(
      /^All 4 machines report\.\nWatched: .* 5 ports, \d+ mounts, DNS on 1 machine\. /,
    );
    const device = (await frozen.namespace.run('findmnt --noheadings --output SOURCE /srv/data')).trim();
    // The resolver of host-4 keeps its ports, so that only its answers are missing.
    services.get('host-4')?.kill('SIGSTOP');
    services.get('host-3')?.kill('SIGSTOP');
    await kill(services.get('host-2'));
    await killed.namespace.run('umount /srv/data');
    await frozen.namespace.run(`
      bash -c 'echo GET / >/dev/tcp/127.0.0.1/443'
      xfs_io -x -c shutdown /srv/data
      ip route del default`);

    const administration = (async () => {
      await kill(services.get('host-1'));
      const developerServer = await startNginx(admin, 3000);
      await admin.namespace.run('mount -t tmpfs stick /srv/usb');
      await sleep(35_000);
      await kill(developerServer);
      await admin.namespace.run('umount /srv/usb');
      await startNginx(admin, 443);
    })();
    await Promise.all([administration, sleep(90_000)]);
    const faults = [
      'host-2: /srv/data is no longer mounted',
      'host-2: port 443 (nginx) has stopped listening',
      `host-3: /srv/data answers with I/O errors; device: ${basename(device)}`,
      'host-3: The default route (IPv4) is gone',
      'host-3: port 443 (nginx) listens, but does not accept connections (waiting: 1)',
      `${resolving.name}: DNS has stopped working: no answer`,
    ];
    await fleet.untilFindings(faults);
    // A lost mount may explain a port of its machine, and then shares its message. The webhook lists every finding.
    const alarms = () => fleet.messages.filter(({ status }) => status === 'begun');
    const announced = (): string[] =>
      [...new Set(alarms().flatMap(({ findings }) => findings.map(({ sentence }) => sentence)))].sort();
    await expect.poll(announced, { timeout: deadlineMs }).toEqual(faults);

    expect((await fleet.starling('expected', 'host-2')).output).toMatch(/host-2 +port +443 +nginx +missing/);
    expect(await fleet.starling('retire', 'host-2', 'nginx')).toMatchObject({ code: 0 });
    await fleet.untilFindings(faults.filter((fault) => !fault.includes('stopped listening')));
    expect(announced()).toEqual(faults);
    expect(alarms().length).toBeLessThanOrEqual(faults.length);
  });
});
