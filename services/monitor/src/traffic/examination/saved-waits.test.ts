import { expect, it } from 'vitest';
import { encodePages } from '../../../../telemetry/src/replicated/handover-payloads.ts';
import { maxUsualValues } from '../common/usual-values.ts';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import { waitLimits } from './record.ts';
import { Baselines, usualWaitsFile } from './saved-waits.ts';
import { edgeKeyOf } from './usual-waits.ts';
import { workloadWaitsFile } from './workload-waits.ts';

const end = { unit: 'worker.service', side: 'client', port: 6_379 } as const;
const load = { waiting: 1, slow: 1, longestMs: 30_000 };
const key = edgeKeyOf(end);

function learn() {
  const baselines = new Baselines();
  const host = baselines.open('host');
  for (const atMs of [0, 10_000]) host.add(new Map([[key, { end, load }]]), atMs);
  return { baselines, host };
}

function restart(baselines: Baselines, nowMs: number): Baselines {
  return new Baselines(parseState(usualWaitsFile, formatState(usualWaitsFile, baselines.toSaved(nowMs))));
}

it('the usual waits outlast two quick restarts, and count as known before the next symptom', () => {
  const host = restart(restart(learn().baselines, 200_000), 201_000).open('host');
  host.forgetFaults(() => 190_000, 202_000);
  expect([host.loadOf(key, 202_000), host.wasKnownAt(end.unit, 190_000)]).toEqual([load, true]);
});

it('waits that are or may be part of a fault are not saved', () => {
  const { baselines, host } = learn();
  expect(baselines.toSaved(20_000).places).toEqual([]);
  host.forgetFaults(() => 20_000, 30_000);
  expect(baselines.toSaved(200_000).places).toEqual([]);
});

it('the usual waits of 2,000 workloads can be stored and handed on', () => {
  const workloads = Array.from({ length: maxUsualValues }, (_, i) => ({
    name: `workload team-${i % 40}/service-${i}`.padEnd(48, 'x'),
    usual: Array.from({ length: waitLimits.ports }, (_port, j) => ({ ...load, port: 10_000 + i + j })),
    atMs: 1_800_000_000_000,
  }));
  const text = formatState(workloadWaitsFile, workloads);
  expect(text.length).toBeLessThan(workloadWaitsFile.maxBytes);
  expect(encodePages(text, true)).not.toBeNull();
});
