import { encodeDescriptor } from '@starling/gossip';
import { expect, it } from 'vitest';
import { DescriptorReader, type ReadDescriptor } from './descriptor-reader.ts';
import { MetricRegistry } from './metric-registry.ts';

const payloadOf = (name: string, unit = '1') =>
  encodeDescriptor({
    ...{ name, version: '1', labels: { zone: `of ${name}` }, slowMetrics: [] },
    metrics: [{ name: 'jobs', attributes: {}, unit, type: 'gauge', exponent: 0 }],
  });

function setUp() {
  const registry = new MetricRegistry();
  const reader = new DescriptorReader(registry);
  return {
    registry,
    reader,
    read: (name: string, unit?: string) => reader.read(payloadOf(name, unit)) as ReadDescriptor,
  };
}

it('shares the metrics of two machines, but not their names and labels, until both are released', () => {
  const { registry, reader, read } = setUp();
  const [first, second] = [read('plover'), read('dunlin')];
  expect(second).toMatchObject({ name: 'dunlin', labels: { zone: 'of dunlin' } });
  expect(second.lists).toBe(first.lists);
  reader.release(first.lists);
  expect(Object.keys(registry.definitions())).toEqual(['jobs']);
  reader.release(second.lists);
  expect(registry.definitions()).toEqual({});
  read('plover');
  expect(Object.keys(registry.definitions())).toEqual(['jobs']);
});

it('rejects an invalid name in front of known metrics', () => {
  const { reader, read } = setUp();
  read('plover');
  expect(reader.read(payloadOf('line\nbreak'))).toBeNull();
});

it('gives a metric its plain id again once the conflict has ended', () => {
  const { reader, read } = setUp();
  const first = read('plover');
  expect(read('dunlin', 's').lists.metrics[0]?.id).toBe('jobs (gauge, s)');
  reader.release(first.lists);
  expect(read('dunlin', 's').lists.metrics[0]?.id).toBe('jobs');
});
