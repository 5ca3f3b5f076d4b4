import { expect, it, onTestFinished, vi } from 'vitest';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { FileScan } from './file-scan.ts';
import { ScanSchedule } from './scan-schedule.ts';

it('a burst of faults causes few scans, and the next fault still gets its scan within half a minute', async () => {
  const scan = vi.spyOn(FileScan.prototype, 'scan').mockResolvedValue({ changes: [], gap: null });
  const follow = vi.spyOn(FileScan.prototype, 'followChangedFiles').mockResolvedValue();
  onTestFinished(() => [scan, follow].forEach((spy) => spy.mockRestore()));
  const time = new VirtualTime();
  const machine = { clock: time, reads: { note: vi.fn() }, systemd: { onRunChange: vi.fn() } } as never;
  const listener = { onChanges: vi.fn(), onConstantFiles: vi.fn() };
  const schedule = new ScanSchedule({ machine, scheduler: time.scheduler, clock: time }, listener);
  for (let second = 0; second < 25; second++) {
    schedule.requestScan();
    await time.advance(1_000);
  }
  expect(listener.onChanges).toHaveBeenCalledTimes(6);
  schedule.requestScan(['late.service']);
  await time.advance(30_000);
  expect(scan).toHaveBeenLastCalledWith(['late.service']);
});
