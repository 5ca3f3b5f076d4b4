/** The generator of docs/reference/metrics.md finds every metric of a machine, and has a meaning for it. */
import { expect, it } from 'vitest';
import { telemetryAt } from '../../services/telemetry/src/measuring/machine.fixture.ts';
import { machineMetricNames, meanings } from './machine-metrics.ts';

it('the reference lists every metric of this machine', async () => {
  const telemetry = telemetryAt();
  const names = [...telemetry.read(), ...(await telemetry.readSlow())].map(({ metric }) => metric.name);
  expect(machineMetricNames()).toEqual(expect.arrayContaining(names));
});

it('exactly the metrics of the collectors have a meaning', () => {
  expect(Object.keys(meanings).sort()).toEqual(machineMetricNames());
});
