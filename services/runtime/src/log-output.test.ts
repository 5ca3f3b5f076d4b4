import { Writable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { eventually } from '../../../test/support/eventually.ts';
import { LogOutput } from './log-output.ts';

/** A reader that stalls until `proceed` is called. */
class Reader extends Writable {
  stalls = true;
  text = '';
  #written: (() => void) | null = null;

  constructor() {
    super({ highWaterMark: 100, decodeStrings: false });
  }

  override _write(chunk: string, _encoding: string, written: () => void): void {
    this.text += chunk;
    if (this.stalls) this.#written = written;
    else written();
  }

  proceed(): void {
    this.stalls = false;
    this.#written?.();
  }

  get lines(): string[] {
    return this.text.split('\n').slice(0, -1);
  }
}

const line = (i: number, length = 50) => `${i} ${'x'.repeat(length)}\n`;
let reader: Reader;
let output: LogOutput;

beforeEach(() => {
  reader = new Reader();
  output = new LogOutput(reader);
});

describe('LogOutput', () => {
  it('writes every line at once while the reader keeps up', () => {
    reader.stalls = false;
    for (let i = 0; i < 100; i++) output.write(line(i));
    expect(reader.lines).toHaveLength(100);
    expect(output.dropped).toBe(0);
  });

  it('queues lines in order while the reader stalls', async () => {
    for (let i = 0; i < 1_000; i++) output.write(line(i));
    expect(reader.lines).toHaveLength(1);
    reader.proceed();
    await eventually('everything is read', () => reader.lines.length === 1_000);
    expect(reader.text).toBe(Array.from({ length: 1_000 }, (_, i) => line(i)).join(''));
    output.write('again\n');
    expect(reader.lines.at(-1)).toBe('again');
    expect(output.dropped).toBe(0);
  });

  it('writes again after a full disk, but not after the reader has gone', () => {
    reader.stalls = false;
    reader.emit('error', Object.assign(new Error('full'), { code: 'ENOSPC' }));
    output.write('after\n');
    expect(reader.lines).toEqual(['after']);
    expect(output.dropped).toBe(1);
    reader.emit('error', Object.assign(new Error('gone'), { code: 'EPIPE' }));
    output.write('never\n');
    expect(reader.lines).toEqual(['after']);
    expect(output.dropped).toBe(2);
  });

  it('drops and counts the oldest lines when the queue is full', async () => {
    const count = 5_000;
    for (let i = 0; i < count; i++) output.write(line(i, 1_000));
    expect(reader.writableLength).toBeLessThan(10_000);
    expect(output.dropped).toBeGreaterThan(count - 1_100);
    const { dropped } = output;
    reader.proceed();
    await eventually('everything that was kept is read', () => reader.lines.length === count - dropped);
    expect(reader.lines.at(-1)).toBe(line(count - 1, 1_000).trimEnd());
  });
});

describe('LogOutput.flush', () => {
  beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
  afterEach(() => void vi.useRealTimers());

  it('resolves when all queued lines are written', async () => {
    for (let i = 0; i < 100; i++) output.write(line(i));
    const flushed = output.flush();
    reader.proceed();
    await flushed;
    expect(reader.lines).toHaveLength(100);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('stops waiting for a stalled reader after a timeout', async () => {
    output.write(line(0));
    const flushed = output.flush();
    await vi.advanceTimersByTimeAsync(1_000);
    await flushed;
  });
});
