import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { gatewayLimits } from './gateway-limits.ts';
import { type TargetSettings, readTargetsFile } from './target-list.ts';

const configured: TargetSettings[] = [{ name: 'here', url: new URL('https://127.0.0.1:9741') }];
let directory: string;
let file: string;

beforeEach(async () => {
  directory = await mkdtemp(path.join(tmpdir(), 'starling-targets-'));
  file = path.join(directory, 'targets');
});

afterEach(() => rm(directory, { recursive: true }));

async function read(text: string | Buffer): Promise<string[]> {
  await writeFile(file, text);
  return (await readTargetsFile(file, configured)).map(({ name, url }) => `${name}=${url.href}`);
}

const lines = (count: number) =>
  Array.from({ length: count }, (_, i) => `node-${i}=https://127.0.0.1:${1_000 + i}`).join('\n');

describe('the targets file', () => {
  it('contains one target per line, or none', async () => {
    expect(await read('a=https://127.0.0.1:1\r\n\n  # by hand\n b=https://[::1]:2 ')).toEqual([
      'a=https://127.0.0.1:1/',
      'b=https://[::1]:2/',
    ]);
    expect(await read('')).toEqual([]);
    expect(await read(`a = https://h:1\nb="https://h:2"`)).toEqual(['a=https://h:1/', 'b=https://h:2/']);
    expect(await read(Buffer.from('\ufeffa=https://127.0.0.1:1 # old\r\n', 'utf16le'))).toEqual([
      'a=https://127.0.0.1:1/',
    ]);
    expect(await read(lines(gatewayLimits.maxTargets - 1))).toHaveLength(gatewayLimits.maxTargets - 1);
  });

  it.each([
    ['a malformed line', 'a=https://h:1\nnonsense', '"nonsense" is not of the form name=https://host:port'],
    ['two targets in a line', 'a=https://h:1,b=https://h:2', 'the address of "a"'],
    ['plain HTTP', 'a=http://h:1', 'the address of "a"'],
    ['a path', 'a=https://h:1/x', 'the address of "a"'],
    ['a fragment', 'a=https://h:1#x', 'the address of "a"'],
    ['a password', 'a=https://:p@h:1', 'the address of "a"'],
    ['a name twice', 'a=https://h:1\na=https://h:2', '"a" is given twice'],
    ['a name used in the settings', 'here=https://h:1', '"here" is given twice'],
    [
      'too many',
      lines(gatewayLimits.maxTargets),
      `at most ${gatewayLimits.maxTargets - 1} in addition to the 1 of STARLING_GATEWAY_TARGETS`,
    ],
    [
      'too many bytes',
      '#'.repeat(gatewayLimits.maxTargetsFileBytes + 1),
      `larger than ${gatewayLimits.maxTargetsFileBytes} bytes`,
    ],
    ['binary data', '\u0000\ufffd='.repeat(1_000), 'another encoding'],
  ])('is rejected completely with %s, and the error names the file', async (_what, text, word) => {
    const reason = await read(text).then(
      () => '',
      (error: Error) => error.message,
    );
    expect(reason).toContain(file);
    expect(reason).toContain(word);
  });

  it('is rejected with a short message, even if every line is invalid', async () => {
    const reason = await read('x\n'.repeat(20_000)).then(
      () => '',
      (error: Error) => error.message,
    );
    expect(reason).toContain('and 19995 more');
    expect(reason.length).toBeLessThan(2_000);
  });

  it('is rejected if it is missing or not a regular file', async () => {
    await expect(readTargetsFile(file, configured)).rejects.toThrow(
      /Cannot read the targets file: ENOENT.*STARLING_GATEWAY_TARGETS_FILE/,
    );
    await expect(readTargetsFile(directory, configured)).rejects.toThrow('not a regular file');
    await expect(readTargetsFile('/dev/zero', configured)).rejects.toThrow('not a regular file');
    expect(spawnSync('mkfifo', [file]).status).toBe(0);
    await expect(readTargetsFile(file, configured)).rejects.toThrow('not a regular file');
  });
});
