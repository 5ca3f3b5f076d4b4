import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { FailedUnits } from './failed-units.js';

async function read(units: FailedUnits, seconds: number) {
  units.readings(seconds * 1_000);
  await setImmediate();
  return units.readings(seconds * 1_000).map(({ metric, reason }) => reason ?? metric.attributes['unit']);
}

it('reports each failed unit, and counts those beyond the first few', async () => {
  let output = 'backup.service  loaded failed failed Nightly backup\n● data.mount not-found failed failed /data\n';
  const units = new FailedUnits(async () => output);
  expect(await read(units, 0)).toEqual(['backup.service', 'data.mount']);
  output = [...'abcdefghij'].map((name) => `${name}.service loaded failed failed ${name}\n`).join('');
  expect(await read(units, 10)).toHaveLength(2);
  expect((await read(units, 30)).slice(6)).toEqual(['g.service', 'h.service', 'others']);
  expect(units.readings(30_000).at(-1)?.value).toBe(2);
  output = '';
  expect(await read(units, 60)).toEqual([]);
});

it('keeps naming the same units when another one fails', async () => {
  const named = 'bcdefghi';
  let names = named;
  const units = new FailedUnits(async () => [...names].map((name) => `${name} loaded failed failed\n`).join(''));
  await read(units, 0);
  names = `a${named}`;
  expect(await read(units, 30)).toEqual([...named, 'others']);
});

it('keeps the units while systemd does not answer, and reports that after three attempts', async () => {
  let answer = async () => 'backup.service loaded failed failed Nightly backup\n';
  const units = new FailedUnits(() => answer());
  await read(units, 0);
  answer = () => Promise.reject(Object.assign(new Error('Command failed'), { stderr: 'Failed to connect to bus\n' }));
  await read(units, 30);
  expect(await read(units, 60)).toEqual(['backup.service']);
  expect(await read(units, 90)).toEqual(['backup.service', 'Failed to connect to bus']);
});

it('reports at once that systemd does not answer after a start', async () => {
  const units = new FailedUnits(() => Promise.reject(new Error('Failed to connect to bus')));
  expect(await read(units, 0)).toEqual(['Failed to connect to bus']);
});

it('lists the units as not measured on a system without D-Bus, and reports no failure', async () => {
  const units = new FailedUnits(() => Promise.reject(new Error('Failed to connect to bus: No such file or directory')));
  await read(units, 0);
  expect(units.readings(0).map(({ metric }) => [metric.name, metric.attributes['reason']])).toEqual([
    ['starling.source.unmeasured', expect.stringContaining('install the package dbus')],
  ]);
});
