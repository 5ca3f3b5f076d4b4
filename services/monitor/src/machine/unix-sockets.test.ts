import { expect, it } from 'vitest';
import { MemoryHost } from './memory-host.fixture.ts';

const usersByService = {
  nginx: [0, 33],
  'php8.2-fpm': [0, 33],
  mariadb: [104],
  mysqld_exporter: [998],
  'run-u12': [1_001],
  'postgresql@15-main': [101],
  gunicorn: [1_000],
  docker: [0],
  'shop-web': [500],
  'shop-worker': [500],
  'starling-node': [997],
};

it.each([
  ['/run/php/php8.2-fpm.sock', 33, 'php8.2-fpm.service'],
  ['/run/php/second-pool.sock', 33, 'php8.2-fpm.service'],
  ['/run/mysqld/mysqld.sock', 104, 'mariadb.service'],
  ['/var/run/postgresql/.s.PGSQL.5432', 101, 'postgresql@15-main.service'],
  ['/run/gunicorn.sock', 33, 'gunicorn.service'],
  ['/run/shop/web.sock', 500, 'shop-web.service'],
  ['/run/jobs/control.sock', 500, 'shop-worker.service'],
  ['/srv/site/app.sock', 33, ''],
  ['/run/docker.sock', 0, ''],
  ['/var/lib/starling/lock', 997, ''],
])('the socket %s of the user %d belongs to "%s"', async (path, uid, unit) => {
  const host = new MemoryHost();
  host.files.set('/sys/fs/cgroup/cgroup.controllers', 'cpu\n');
  for (const [index, [name, users]] of Object.entries(usersByService).entries()) {
    const pids = users.map((_, i) => 100 + 10 * index + i);
    host.files.set(`/sys/fs/cgroup/system.slice/${name}.service/cgroup.procs`, pids.join('\n'));
    for (const [i, pid] of pids.entries()) host.files.set(`/proc/${pid}/status`, `Uid:\t${users[i]}\t${users[i]}\n`);
  }
  host.files.set('/proc/self/cgroup', '0::/system.slice/starling-node.service\n');
  host.files.set('/proc/180/cmdline', 'gunicorn\0--bind\0unix:/run/shop/web.sock\0');
  host.files.set('/etc/systemd/system/shop-worker.service', '[Service]\nRuntimeDirectory=jobs\n');
  host.statuses.set(path, { uid });
  const lines = [
    'Num       RefCount Protocol Flags    Type St Inode Path',
    `00000000c116456e: 00000003 00000000 00000000 0001 03 16828 ${path}`,
    '000000005cc024d1: 00000003 00000000 00000000 0001 03 16824',
    `000000004de91052: 00000002 00000000 00010000 0001 01 16823 ${path}`,
    `00000000d60cbaa6: 00000002 00000000 00000000 0001 02     0 ${path}`,
    `000000000c8153ed: 00000003 00000000 00000000 0001 02     0 ${path}`,
    '000000004de91053: 00000002 00000000 00010000 0001 01  1201 /run/systemd/journal/stdout',
  ];
  host.files.set('/proc/net/unix', lines.join('\n'));
  expect(await host.open().unixSockets.read()).toEqual({
    ok: true,
    value: [{ path, unit, accepted: ['16828'], queued: 2 }],
  });
});
