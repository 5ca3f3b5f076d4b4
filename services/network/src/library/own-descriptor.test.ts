import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { OwnDescriptor } from './own-descriptor.ts';

function openDescriptor() {
  const clock = new VirtualTime();
  const waitsMs: number[] = [];
  const descriptor = new OwnDescriptor({
    name: 'orders',
    version: '1',
    labels: { zone: 'a' },
    isReplica: true,
    clock,
    requestSample: (atMs) => waitsMs.push(atMs - clock.now().monotonicMs),
  });
  return { descriptor, waitsMs };
}

it('new labels replace all but the reserved labels, and are sent at most once a second', () => {
  const { descriptor, waitsMs } = openDescriptor();
  descriptor.setLabels({ zone: 'a' });
  expect(descriptor.takeChange()).toEqual([]);
  descriptor.setLabels({ role: 'primary', 'starling.mode': 'telemetry' });
  expect(descriptor.current.labels).toEqual({
    role: 'primary',
    'starling.mode': 'library',
    'starling.replica': 'true',
  });
  expect(descriptor.takeChange()).toEqual([{ type: 'descriptor-changed', descriptor: descriptor.current }]);
  descriptor.setLabels({});
  expect(waitsMs).toEqual([0, 1_000]);
});

it.each([
  [null, 'must be a plain object'],
  [new Map([['role', 'primary']]), 'must be a plain object'],
  [{ port: 80 }, 'The label "port" must be a string, but it is of the type number.'],
  [{ role: 'a\n' }, 'has a control character'],
  [{ role: 'x'.repeat(257) }, 'the value of label "role" must have at most 256 bytes'],
])('refused labels name their cause, and change nothing (%#)', (labels, message) => {
  const { descriptor } = openDescriptor();
  expect(() => descriptor.setLabels(labels as never)).toThrow(message);
  expect([descriptor.takeChange(), descriptor.current.labels['zone']]).toEqual([[], 'a']);
});
