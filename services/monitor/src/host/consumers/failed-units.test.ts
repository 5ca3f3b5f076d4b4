import { expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { FailedUnits } from './failed-units.ts';

/** Returns a function that scans while the given units have failed, or while `systemctl` fails with the given error. */
function startScanning(hidesNames = false): (answer: readonly string[] | Error) => Promise<unknown[]> {
  const host = new MemoryHost();
  host.statuses.set('/run/systemd/system', {});
  const machine = host.open();
  const units = new FailedUnits(machine.systemd, hidesNames);
  return async (answer) => {
    host.programs.set('systemctl', ([command]) => {
      if (answer instanceof Error) throw answer;
      const format = (unit: string): string =>
        command === 'show' ? `Id=${unit}\nActiveState=failed\n` : `● ${unit} loaded failed failed A unit`;
      return answer.map(format).join('\n');
    });
    units.update(await machine.inventory(0).units());
    return units.readings().map(({ metric: { attributes }, reason, value }) => {
      const { unit } = attributes;
      return unit === 'others' ? value : (unit ?? reason ?? attributes['reason']);
    });
  };
}

it('reports each failed unit, and counts those beyond the first few', async () => {
  const scan = startScanning();
  expect(await scan(['backup.service', 'data.mount'])).toEqual(['backup.service', 'data.mount']);
  expect(await scan([...'abcdefghij'])).toEqual([...'abcdefgh', 2]);
  expect(await scan([])).toEqual([]);
});

it('only counts the failed units if names are hidden', async () => {
  expect(await startScanning(true)(['payroll.service', 'data.mount', 'apt-daily.service'])).toEqual([2]);
});

it('keeps naming the same units when another one fails', async () => {
  const scan = startScanning();
  await scan([...'bcdefghi']);
  expect(await scan([...'abcdefghi'])).toEqual([...'bcdefghi', 1]);
});

it('keeps the units while systemd does not answer, and reports that after three attempts', async () => {
  const scan = startScanning();
  const error = new Error('Failed to connect to bus: No such file or directory');
  await scan(['backup.service']);
  await scan(error);
  expect(await scan(error)).toEqual(['backup.service']);
  expect(await scan(error)).toEqual(['backup.service', error.message]);
});

it('reports at once that systemd does not answer after a start', async () => {
  expect(await startScanning()(new Error('Failed to connect to bus'))).toEqual(['Failed to connect to bus']);
});

it('lists the units as not measured on a system without D-Bus, and reports no failure', async () => {
  expect(await startScanning()(new Error('Failed to connect to bus: No such file or directory'))).toEqual([
    expect.stringContaining('install the package dbus'),
  ]);
});
