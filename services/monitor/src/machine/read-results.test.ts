import { expect, it } from 'vitest';
import { systemError } from '../../../telemetry/src/machine/memory-host.fixture.ts';
import { MemoryHost } from './memory-host.fixture.ts';

function openWithResults(host: MemoryHost) {
  const machine = host.open();
  const results = new Map<string, string | null>();
  machine.reads.onResult((what, reason) => results.set(what, reason));
  return { machine, results };
}

it('a part of the inventory that cannot be read has a reason, until it can be read again', async () => {
  const host = new MemoryHost();
  const { machine, results } = openWithResults(host);
  host.files.set('/proc/net/tcp', 'sl local_address\n');
  host.failures.set('/proc/net/tcp', 'EMFILE');
  expect(await machine.inventory(0).ports()).toBeNull();
  expect(results.get('ports')).toBe('/proc/net/tcp: EMFILE');
  host.failures.clear();
  await machine.inventory(0).ports();
  expect(results.get('ports')).toBeNull();
});

it.each([
  [new Error('Connection timed out'), 'Connection timed out'],
  [new Error('Failed to connect to bus: No such file or directory'), 'systemctl needs D-Bus; install the package dbus'],
  [systemError('ENOENT'), 'ENOENT'],
])('failed units are unknown if systemctl fails with %s', async (error, reason) => {
  const host = new MemoryHost();
  host.files.set('/run/systemd/system', '');
  host.programs.set('systemctl', () => Promise.reject(error));
  const { machine, results } = openWithResults(host);
  await machine.inventory(0).units();
  expect(results.get('failed units')).toBe(reason);
});

it('more failed units than one request can hold are named as unknown', async () => {
  const host = new MemoryHost();
  const list = Array.from({ length: 513 }, (_, i) => `job@${i}.service loaded failed failed\n`).join('');
  host.files.set('/run/systemd/system', '');
  host.programs.set('systemctl', ([command]) => (command === 'list-units' ? list : ''));
  const { machine, results } = openWithResults(host);
  await machine.inventory(0).units();
  expect(results.get('further failed units')).toBe('the limit is 512');
});

it('a scan that stops at its limit of control groups says so', () => {
  const host = new MemoryHost();
  host.files.set('/sys/fs/cgroup/cgroup.controllers', '');
  host.listDirectories = (path) =>
    Array.from({ length: path === '/sys/fs/cgroup' ? 4_097 : 0 }, (_, i) => `${i}.mount`);
  const { machine, results } = openWithResults(host);
  machine.inventory(0).workloads();
  expect(results.get('some services and containers')).toBe('the limit is 4096 control groups');
});
