import { expect, it, onTestFinished, vi } from 'vitest';
import { Machine, readerAt, valuesOf } from './machine.fixture.ts';
import { replicaCollectors } from './replica-collectors.ts';
import { openTelemetry } from './telemetry.ts';

it('the first sample of a replica has its CPU usage, and a scrape does not shorten the period of the next sample', () => {
  const machine = new Machine();
  const cpuUsage = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 900_000, system: 100_000 });
  onTestFinished(() => {
    cpuUsage.mockRestore();
    machine.remove();
  });
  let monotonicMs = 0;
  const clock = { now: () => ({ monotonicMs, wallMs: monotonicMs }) };
  const telemetry = openTelemetry({ ...readerAt(machine.root), clock }, { collectors: replicaCollectors });
  const pass = (elapsedMs: number, user: number) => {
    monotonicMs += elapsedMs;
    cpuUsage.mockReturnValue({ user, system: 100_000 });
  };

  pass(200, 950_000);
  expect(valuesOf(telemetry.read())).toMatchObject({ 'starling.process.cpu.utilization': 0.25 });
  pass(500, 970_000);
  telemetry.peek();
  pass(500, 970_000);
  expect(valuesOf(telemetry.read())).toMatchObject({ 'starling.process.cpu.utilization': 0.02 });
});
