import { expect, it } from 'vitest';
import type { Change } from '@starling/monitor/api';
import type { SeriesResponse } from '@starling/contract';
import { changesOfChart } from './chart-changes.ts';
import { questionOf, serviceMemory } from '../../domain/series-question.ts';

const response = { lines: [{ name: 'shop/db', series: 1, values: [1] }] } as SeriesResponse;

it('a chart of services marks only the changes of the services that it draws', () => {
  const changes = ['shop/db', 'wiki/app', ''].map(
    (name) =>
      ({ node: 'a', type: 'restarted', text: name, owners: name ? [`unit/a/container ${name}`] : [] }) as Change,
  );
  const marked = changesOfChart(changes, questionOf(serviceMemory), response);
  expect(marked.map(({ text }) => text)).toEqual(['shop/db']);
});
