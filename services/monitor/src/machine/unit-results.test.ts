/** The properties were recorded from systemd 252 on Debian 12. Each unit's name says how the unit ended. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { endingOfUnit } from './endings.ts';
import { MemoryHost } from './memory-host.fixture.ts';
import { publicUnitName, purposeOf } from './unit-names.ts';
import { describeResult } from './unit-results.ts';

const host = new MemoryHost();
host.statuses.set('/run/systemd/system', {});
host.programs.set('systemctl', () => readFileSync(new URL('recorded/systemctl-show.txt', import.meta.url), 'utf8'));
const units = (await host.open().systemd.show(['*'])) ?? new Map<string, never>();

it('only the units that `systemctl stop` has ended count as stopped on request', () => {
  const stopped = [...units].flatMap(([name, unit]) =>
    endingOfUnit(unit) === 'on-request' ? name.replace('.service', '') : [],
  );
  expect(units.size).toBe(19);
  expect(stopped).toEqual(['stop-command-failed', 'stopped-badly', 'stopped-job', 'stopped-jvm', 'stopped-slowly']);
});

it('a stop command that has run proves a request, and a clean exit without a request is undecided', async () => {
  const recorded = readFileSync(new URL('recorded/systemctl-show-endings.txt', import.meta.url), 'utf8');
  host.programs.set('systemctl', () => recorded);
  const ended = (await host.open().systemd.show(['*'])) ?? new Map<string, never>();
  expect([...ended].map(([name, unit]) => [name, endingOfUnit(unit)])).toEqual([
    ['pod.service', 'on-request'],
    ['pod-crashed.service', 'by-itself'],
    ['announcer.service', 'by-itself'],
    ['finished.service', undefined],
    ['stopped.service', 'on-request'],
  ]);
  const ExecStop = '{ path=/usr/bin/podman ; argv[]=/usr/bin/podman rm -f blog ; pid=0 ; code=(null) ; status=0/0 }';
  const afterReload = ['pod', 'pod-crashed'].map((name) => endingOfUnit({ ...ended.get(`${name}.service`), ExecStop }));
  expect(afterReload).toEqual(['on-request', 'by-itself']);
});

it.each([
  ['crashed', 'result: exit-code, status 3'],
  ['bad-configuration', 'result: exit-code'],
  ['segfault', 'result: signal, signal 11'],
  ['leak', 'result: oom-kill, memory limit 32 MiB'],
  ['start-timeout', 'result: timeout'],
])('the unit %s is explained as "%s"', (name, text) => {
  expect(describeResult(units.get(`${name}.service`) ?? {})?.text).toBe(text);
});

it('the recorded commands of systemd-run are the only commands', () => {
  expect([...units.keys()].filter((name) => purposeOf(name) === 'command')).toEqual([
    'run-u6.service',
    expect.stringMatching(/^run-r/),
  ]);
});

it.each([
  ['sshd@12-10.20.30.40:22-203.0.113.9:51234.service', 'connection', 'sshd@.service'],
  ['sshd@0-2001:db8::1:22-2001:db8::2:4711.service', 'connection', 'sshd@.service'],
  ['systemd-coredump@0-1234-0.service', 'connection', 'systemd-coredump@.service'],
  ['tunnel@203.0.113.9.service', undefined, 'tunnel@ADDRESS.service'],
  ['tunnel@2001:db8::2.service', undefined, 'tunnel@ADDRESS.service'],
  ['mnt-10.0.0.7.mount', undefined, 'mnt-ADDRESS.mount'],
  ['postgresql@15-main.service', undefined, 'postgresql@15-main.service'],
  ['run-backup.service', undefined, 'run-backup.service'],
  ['apt-daily-upgrade.service', undefined, 'apt-daily-upgrade.service'],
  ['NetworkManager-wait-online.service', 'housekeeping', 'NetworkManager-wait-online.service'],
])('the unit %s has the purpose %s and is published as %s', (unit, purpose, name) => {
  expect([purposeOf(unit), publicUnitName(unit)]).toEqual([purpose, name]);
});
