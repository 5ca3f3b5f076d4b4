/** A real service hangs while a real client waits for it, and no check watches either of them. */
import type { IncidentInfo } from '@starling/monitor/api';
import { expect } from 'vitest';
import { incident, TestHosts } from './fleet/fleet.ts';

const poll = { timeout: 400_000, interval: 2_000 };
const database = `net.createServer((socket) => socket.pipe(socket)).listen(5432)`;
const poolOf = (address: string) => `
  const sockets = [1, 2, 3].map(() => net.connect(5432, '${address}').resume());
  setInterval(() => sockets.forEach((socket) => socket.write('query')), 2_000)`;

incident('both hosts end a hang with the scan that follows the recovery', { timeout: 900_000 }, async () => {
  const fleet = await TestHosts.start({ hosts: 2, senders: [1] });
  const [client, server] = [fleet.host(1), fleet.host(2)];
  const service = server.namespace.spawn([process.execPath, '-e', database], {}, 'ignore');
  await expect.poll(() => server.namespace.run('ss -Htln sport = :5432'), poll).not.toBe('');
  client.namespace.spawn([process.execPath, '-e', poolOf(server.address)], {}, 'ignore');
  await expect.poll(() => server.namespace.run('ss -Htin sport = :5432'), poll).toContain('bytes_sent');
  const hangsOn = async (host: typeof client) =>
    (await fleet.get<{ incidents: IncidentInfo[] }>('/v1/incidents?cause=port-stalled', host))?.incidents;

  service.kill('SIGSTOP');
  for (const host of fleet.hosts) await expect.poll(() => hangsOn(host), poll).toMatchObject([{ outcome: 'open' }]);
  service.kill('SIGCONT');
  const recoveredMs = Date.now();
  for (const host of fleet.hosts) {
    await expect.poll(() => hangsOn(host), poll).toMatchObject([{ outcome: 'resolved' }]);
    // A node scans a hung port every ten seconds, and other ports once a minute.
    expect(Math.abs(Date.parse((await hangsOn(host))?.[0]?.end ?? '') - recoveredMs)).toBeLessThan(20_000);
  }
});
