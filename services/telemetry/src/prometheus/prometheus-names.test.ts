import { describe, expect, it } from 'vitest';
import { familyName, formatLabels, toLabels } from './prometheus-names.ts';

describe('familyName', () => {
  it.each([
    ['system.memory.usage', 'By', 'gauge', 'system_memory_usage_bytes'],
    ['system.disk.io', 'By', 'counter', 'system_disk_io_bytes_total'],
    ['system.cpu.time', 's', 'counter', 'system_cpu_time_seconds_total'],
    ['system.cpu.utilization', '1', 'gauge', 'system_cpu_utilization_ratio'],
    ['system.disk.operations', '{operation}', 'counter', 'system_disk_operations_total'],
    ['system.cpu.load_average.1m', '{thread}', 'gauge', 'system_cpu_load_average_1m'],
    ['hw.temperature', 'Cel', 'gauge', 'hw_temperature_celsius'],
    ['system.disk.rate', 'By/s', 'gauge', 'system_disk_rate_bytes_per_second'],
    ['starling.b-c/d', 'fur{long}', 'gauge', 'starling_b_c_d_fur'],
    ['jobs.total', '1', 'counter', 'jobs_total'],
    ['orders.paid', '1', 'counter', 'orders_paid_total'],
    ['queue.length', '1', 'gauge', 'queue_length'],
    ['wait.time_seconds_sum', 's', 'counter', 'wait_time_seconds_sum'],
    ['1.ü', 's', 'gauge', '_1__'],
  ] as const)('translates %s in %s, a %s, to %s', (name, unit, type, translated) => {
    expect(familyName({ name, unit, type })).toBe(translated);
  });

  it('keeps the name of a metric that comes from Prometheus', () => {
    expect(familyName({ name: 'backup_age_seconds', unit: 's', type: 'gauge' })).toBe('backup_age_seconds');
    expect(familyName({ name: 'node_load1', unit: '1', type: 'gauge' })).toBe('node_load1');
    expect(familyName({ name: 'job:requests', unit: '1', type: 'counter' })).toBe('job:requests');
  });
});

describe('toLabels', () => {
  it('makes valid labels of attributes', () => {
    expect(toLabels({ 'system.filesystem.mountpoint': '/var', '1st': 'a', __name__: 'up', a__b: 'c' }, [])).toEqual({
      system_filesystem_mountpoint: '/var',
      key_1st: 'a',
      _name_: 'up',
      a__b: 'c',
    });
  });

  it('renames attributes that have the name of a label of the node', () => {
    expect(toLabels({ name: 'eth0' }, ['name'])).toEqual({ exported_name: 'eth0' });
  });

  it('joins attributes that get the same label', () => {
    expect(toLabels({ 'a.b': '1', a_b: '2' }, [])).toEqual({ a_b: '1;2' });
  });
});

it('formatLabels escapes values', () => {
  expect(formatLabels({ a: 'x"} 1\nevil{y="\\', b: '' })).toBe('a="x\\"} 1\\nevil{y=\\"\\\\",b=""');
});

it('labels that Prometheus accepts are not built again', () => {
  const labels = { route: '/checkout', le: '0.5' };
  expect(toLabels(labels, ['node'])).toBe(labels);
  for (const key of ['node', '__name__', '1st', 'a.b', ''])
    expect(Object.keys(toLabels({ [key]: 'x' }, ['node']))).not.toContain(key);
});
