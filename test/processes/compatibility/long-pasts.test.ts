/**
 * Today's node signs the month and the year that each release has recorded. `fixtures/long-pasts.txt` has the steps that the
 * recorder of 0.10.0 reads from each fixture: the release, the span, the start, the mean, the maximum and the series.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { LongSpan } from '../../../services/telemetry/src/past/format/long-recap.ts';
import { sourceOfRecap } from '../../../services/telemetry/src/past/signed/long/excerpt.ts';
import { dayMs, VirtualMachine } from '../../../services/telemetry/src/past/signed/long/long-history.fixture.ts';
import { fixtures, releasesWith } from './stored-files.ts';

const steps = readFileSync(join(fixtures, 'long-pasts.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => line.split(' '));

it.each(releasesWith('web-1/data/history-long'))('the month and the year of %s survive two starts', async (release) => {
  const data = join(fixtures, release, 'web-1', 'data');
  const { time } = JSON.parse(readFileSync(join(fixtures, release, 'stored.json'), 'utf8')) as { time: string };
  const machine = new VirtualMachine(Date.parse(time) + dayMs);
  machine.file.text = readFileSync(join(data, 'history-long'), 'utf8');
  if (existsSync(join(data, 'series-0.gz'))) {
    const bytes = gunzipSync(readFileSync(join(data, 'series-0.gz')));
    await (await machine.disk.create('series-0')).write([{ position: 0, bytes }]);
  }
  const expected = steps.filter(([name]) => name === release);
  expect(expected.length).toBeGreaterThan(20);
  for (const start of ['first', 'second']) {
    const history = await machine.start();
    await machine.run(1_000, 1_000, () => []);
    for (const [, span, from = '', mean, max, metric = ''] of expected) {
      const step = sourceOfRecap(history.recap(span as LongSpan))(metric)?.(Date.parse(from));
      const place = `${start} start, ${span} of ${metric}`;
      expect(Number(step?.mean.toPrecision(4)), place).toBe(Number(mean));
      // The store has a few more measurements than the file.
      expect(Number(step?.max.toPrecision(4)), place).toBeGreaterThanOrEqual(Number(max));
    }
  }
});
