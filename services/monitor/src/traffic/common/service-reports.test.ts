import { expect, it } from 'vitest';
import { healthyReport, type ServiceReport, serviceReportsKind } from './service-reports.ts';

it('the additions to a report follow the bytes that an earlier release reads, and return to their report', () => {
  const plain = [healthyReport, { ...healthyReport, unit: 'shop.service' }];
  const additions = {
    gaps: [{ part: 'waits', reason: 'ss has failed' }],
    calledPorts: [5_432],
    holds: [{ port: 80, longestMs: 9_000, sinceMs: 1, isStuck: false }],
  } as const;
  const extended: ServiceReport[] = [healthyReport, { ...healthyReport, unit: 'shop.service', ...additions }];
  // The last byte is the number of additions.
  const released = serviceReportsKind.encode(plain).subarray(0, -1);
  const bytes = serviceReportsKind.encode(extended);
  expect(bytes.subarray(0, released.length)).toEqual(released);
  expect(serviceReportsKind.decode(released)).toEqual(plain);
  expect(serviceReportsKind.decode(bytes)).toEqual(extended);
});
