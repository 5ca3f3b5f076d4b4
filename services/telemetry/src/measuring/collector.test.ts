import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Unmeasurable } from '../machine/errors.ts';
import type { Collected, Collector } from './collector.ts';
import { Machine, publishedOf, readerAt, telemetryAt, valuesOf } from './machine.fixture.ts';
import { gauge } from './reading.ts';
import { collectors, openTelemetry, readCollectorNames, type Telemetry, type TelemetryOptions } from './telemetry.ts';

let machine: Machine;
beforeEach(() => void (machine = new Machine()));
afterEach(() => {
  machine.remove();
  vi.useRealTimers();
});

const one = (name: string): Collected => [{ metric: gauge(name, '1', 0), value: 1 }];
const collector = (name: string, speed: Collector['speed'], collect: () => unknown = () => one(name)) =>
  ({ name, description: '', speed, open: () => collect }) as Collector;
const open = (options: TelemetryOptions) => telemetryAt(machine.root, options);
const openWithTimers = (options: TelemetryOptions) => openTelemetry(readerAt(machine.root), options);
const failed = (name: string) => `starling.source.failed{kind="collector",source="${name}"}`;
const readAll = async (telemetry: Telemetry) => [...telemetry.read(), ...(await telemetry.readSlow())];

it('each file in collectors/ is in the list, under its name', () => {
  const files = readdirSync(join(import.meta.dirname, 'collectors')).filter((file) => !/^index|\.test\./.test(file));
  expect(collectors.map(({ name }) => `${name}.ts`).sort()).toEqual(files.sort());
});

it('only collectors that exist can be switched off', () => {
  expect(readCollectorNames('cpu, disk-errors')).toEqual({ ok: true, value: ['cpu', 'disk-errors'] });
  expect(readCollectorNames('cpu,hwmon')).toEqual({
    ok: false,
    reason: expect.stringMatching(/^"hwmon" is not one of .*temperature/),
  });
});

it('collectors that are well publish nothing about themselves, and have a duration', async () => {
  const telemetry = open({ collectors: [collector('a', 'fast'), collector('b', 'slow')] });
  const readings = await readAll(telemetry);
  expect(valuesOf(publishedOf(readings))).toEqual({ a: 1, b: 1 });
  expect(valuesOf(readings)).toMatchObject({ [failed('a')]: 0, [failed('b')]: 0 });
  expect(readings.slice(0, 2).map(({ sources }) => sources)).toEqual([['collector a'], ['collector b']]);
  expect(telemetry.sources()).toMatchObject(
    ['a', 'b'].map((name) => ({ name, state: 'ok', durationMs: expect.any(Number) })),
  );
});

it.each(['fast', 'slow'] as const)(
  'a %s collector that throws loses only its own values, and fails on the third reading',
  async (speed) => {
    let isBroken = false;
    const lines: string[] = [];
    const log = { warn: (line: string) => lines.push(line), info: (line: string) => lines.push(line) } as never;
    const broken = collector('a', speed, () => {
      if (isBroken) throw new Error('no luck');
      return one('a');
    });
    const telemetry = open({ collectors: [broken, collector('b', speed)], log });
    await readAll(telemetry);
    isBroken = true;
    for (const expected of [0, 0, 1])
      expect(valuesOf(await readAll(telemetry))).toMatchObject({ a: undefined, b: 1, [failed('a')]: expected });
    const published = publishedOf(await readAll(telemetry));
    expect(published.find(({ metric }) => metric.name === 'starling.source.failed')?.reason).toBe('no luck');
    isBroken = false;
    expect(valuesOf(await readAll(telemetry))).toMatchObject({ a: 1, [failed('a')]: 0 });
    expect(lines).toEqual(['Cannot read collector a: no luck', 'The collector a can be read again']);
  },
);

it('a collector that has never answered is neither well nor failed at first', async () => {
  const broken = { ...collector('a', 'slow'), open: () => JSON.parse('') };
  expect(valuesOf(await open({ collectors: [broken] }).readSlow())).toHaveProperty([failed('a')], undefined);
});

it('a collector that hangs delays one reading, is not started again, and fails at its deadline', async () => {
  vi.useFakeTimers();
  const hang = vi.fn(() => new Promise(() => undefined));
  const telemetry = openWithTimers({ collectors: [collector('a', 'slow', hang), collector('b', 'slow')] });
  const first = telemetry.readSlow();
  await vi.advanceTimersByTimeAsync(2_500);
  expect(valuesOf(await first)).toMatchObject({ b: 1 });
  await vi.advanceTimersByTimeAsync(7_800);
  expect(valuesOf(await telemetry.readSlow())).toMatchObject({ b: 1 });
  expect(telemetry.sources()[0]).toMatchObject({ state: 'failed', reason: 'no answer within 10 s', isTimeout: true });
  expect(hang).toHaveBeenCalledOnce();
  await telemetry.readSlow();
  const timeouts = (await telemetry.readSlow()).filter(({ isTimeout }) => isTimeout);
  expect(valuesOf(timeouts)).toEqual({ [failed('a')]: 1 });
});

it('a collector that answers late has its values in the next reading', async () => {
  vi.useFakeTimers();
  const late = collector('a', 'slow', () => new Promise((resolve) => setTimeout(resolve, 4_000, one('a'))));
  const telemetry = openWithTimers({ collectors: [late] });
  void telemetry.readSlow();
  await vi.advanceTimersByTimeAsync(4_000);
  expect(valuesOf(await telemetry.readSlow())).toMatchObject({ a: 1 });
});

it('a fast collector that blocks three times in a row is paused', async () => {
  let nowMs = 0;
  const block = vi.fn(() => ((nowMs += 600), one('a')));
  const telemetry = openTelemetry(
    { ...readerAt(machine.root), clock: { now: () => ({ monotonicMs: nowMs, wallMs: nowMs }) } },
    { collectors: [collector('a', 'fast', block), collector('b', 'fast')] },
  );
  for (let i = 0; i < 20; i++) telemetry.read();
  expect(valuesOf(await readAll(telemetry))).toMatchObject({ a: undefined, b: 1 });
  expect(block).toHaveBeenCalledTimes(3);
  expect(telemetry.sources()[0]).toMatchObject({
    state: 'failed',
    reason: 'it took more than 0.5 s, 3 times in a row',
  });
});

it('what is switched off or cannot be measured is published with its reason, and has not failed', async () => {
  const off = vi.fn();
  const absent = collector('b', 'slow', () => Promise.reject(new Unmeasurable('there is none')));
  const telemetry = open({ collectors: [collector('a', 'fast', off), absent], collectorsOff: ['a'] });
  for (let i = 0; i < 3; i++) await readAll(telemetry);
  expect(valuesOf(publishedOf(await readAll(telemetry)))).toEqual({
    'starling.source.unmeasured{kind="collector",reason="it is switched off",source="a"}': 1,
    'starling.source.unmeasured{kind="collector",reason="there is none",source="b"}': 1,
  });
  expect(off).not.toHaveBeenCalled();
});

it('an absent file of the kernel is not measured, and an unreadable or invalid one has failed', async () => {
  mkdirSync(join(machine.root, 'proc/net/dev'), { recursive: true });
  machine.write('proc/stat', 'nonsense\n');
  const telemetry = open({});
  await readAll(telemetry);
  const states = Object.fromEntries(
    telemetry.sources().map(({ name, state, reason }) => [name, `${state}: ${reason}`]),
  );
  expect(states).toMatchObject({
    disk: 'unmeasured: this machine has no /proc/diskstats',
    network: 'failed: /proc/net/dev: illegal operation on a directory',
    cpu: 'failed: its files contain no valid value',
  });
  expect(
    Object.keys(states)
      .filter((name) => states[name]?.startsWith('failed'))
      .sort(),
  ).toEqual(['cpu', 'network']);
});
