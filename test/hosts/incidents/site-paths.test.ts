/** A real host with a real nginx, of which one backend starts a job. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { findProgram, isInstalled } from '../../support/installed.mjs';
import { TestHosts } from './fleet/fleet.ts';
import type { Host } from './fleet/host.ts';
import { canMakeNamespaces } from './fleet/namespace.ts';

const poll = { timeout: 120_000, interval: 1_000 };
const configuration = `daemon off; master_process off; pid /srv/pid; events {}
  http {
    log_format path $uri; access_log /srv/paths path;
    server {
      listen 80; server_name shop.example;
      location / { return 200 ok; }
      location /cron/send-invoices { proxy_pass http://127.0.0.1:9000; }
    }
  }`;

async function startNginx(host: Host): Promise<void> {
  await host.namespace.run('mkdir /srv/nginx && mount --bind /srv/nginx /etc/nginx');
  writeFileSync(host.pathOf('/srv/nginx/nginx.conf'), configuration);
  host.namespace.spawn([findProgram('nginx') ?? 'nginx', '-c', '/etc/nginx/nginx.conf', '-e', 'stderr'], {}, 'ignore');
  const isListening = async (): Promise<boolean> => (await host.namespace.run('ss -Htln sport = :80')) !== '';
  await eventually('nginx listens', isListening, poll.timeout, 250);
}

it.skipIf(!canMakeNamespaces || !isInstalled('nginx'))(
  'a host requests only the front page, and doctor offers the path of the other backend',
  async () => {
    const prepare = (host: Host) => (host.name === 'host-1' ? startNginx(host) : undefined);
    // A node in a container, as in CI, reads the sites of a web server only with this setting.
    const settings = { STARLING_CONSUMERS: 'true' };
    const fleet = await TestHosts.start({ hosts: 2, senders: [1], settings, prepare });
    const requested = () => new Set(readFileSync(fleet.host(1).pathOf('/srv/paths'), 'utf8').match(/.+/g));
    const doctor = async () => (await fleet.starling('doctor')).output;
    await expect.poll(requested, poll).toContain('/');
    await expect.poll(doctor, poll).toMatch(/shop\.example\/cron\/send-invoices/);
    expect(requested()).toEqual(new Set(['/']));
  },
);
