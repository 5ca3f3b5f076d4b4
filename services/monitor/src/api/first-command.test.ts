import { expect, it } from 'vitest';
import { firstCommandOf } from './first-command.ts';
import type { Finding } from './types.ts';

const line = 'PHP Fatal error: Call to undefined function wc_get_cart() in PATH';
const since = '2027-01-15T08:01:00.000Z';

it.each([
  ['the journal', 'unit/a/nginx.service', {}, 'journalctl -u nginx.service --since "2027-01-15 08:00 UTC"', 'web-1'],
  [
    'a file',
    'unit/a/nginx.service',
    { logSource: '/var/log/nginx/error.log' },
    "grep -F 'Call to undefined function' /var/log/nginx/error.log | tail",
    'web-1',
  ],
  [
    "a client's container",
    'port/a/6379',
    { unit: 'redis.service', logUnit: 'container shop', logMachine: 'app-1' },
    'docker logs --since 2027-01-15T08:00:00Z shop',
    'app-1',
  ],
  [
    'a pod',
    'workload//shop/db',
    { logSource: 'db-0/main' },
    'kubectl -n shop logs db-0 -c main --since-time 2027-01-15T08:00:00Z',
    '',
  ],
])('the first command shows a line that was read in %s', (_title, about, origin, command, machine) => {
  const finding = { about, since, evidence: { line, ...origin } } as unknown as Finding;
  expect(firstCommandOf(finding, { edges: [] }, () => 'web-1')).toEqual({ command, machine });
});

it('a path that a shell would interpret gives no command', () => {
  const finding = { about: 'unit/a/x', evidence: { line, logSource: '/var/log/$(id).log' } } as unknown as Finding;
  expect(firstCommandOf(finding, { edges: [] }, () => 'web-1')).toBeNull();
});

it.each([
  ['workload//shop/db', 'workload-down', 'kubectl --context west -n shop describe pods db'],
  ['cluster/a/kubelet', 'machine-not-ready', 'kubectl --context west describe node node-1'],
  ['machine/a/', 'missing', 'ping -c 3 node-1'],
])('the command for %s in a named cluster has the context and the plain name', (about, cause, command) => {
  const finding = { about, cause, evidence: {}, kubernetesCluster: 'west' } as unknown as Finding;
  expect(firstCommandOf(finding, { edges: [] }, () => 'west/node-1')?.command).toBe(command);
});
