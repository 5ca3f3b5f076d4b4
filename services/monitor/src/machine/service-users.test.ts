import { expect, it } from 'vitest';
import { MemoryHost } from './memory-host.fixture.ts';
import { serviceGroupsByUser } from './service-users.ts';

it('a user stands for a service only if it is a system user that no other service has', () => {
  const usersByService = { redis: [103], nginx: [0, 33], 'php-fpm': [0, 33], haproxy: [0, 105], gunicorn: [1_000] };
  const host = new MemoryHost();
  host.files.set('/sys/fs/cgroup/cgroup.controllers', 'cpu\n');
  for (const [index, [name, users]] of Object.entries(usersByService).entries()) {
    const pids = users.map((_, i) => 100 + 10 * index + i);
    host.files.set(`/sys/fs/cgroup/system.slice/${name}.service/cgroup.procs`, pids.join('\n'));
    for (const [i, pid] of pids.entries()) host.files.set(`/proc/${pid}/status`, `Uid:\t${users[i]}\t${users[i]}\n`);
  }
  const machine = host.open();
  expect(Object.fromEntries(serviceGroupsByUser(machine, machine.inventory().workloads()))).toEqual({
    103: '/system.slice/redis.service',
    105: '/system.slice/haproxy.service',
  });
});
