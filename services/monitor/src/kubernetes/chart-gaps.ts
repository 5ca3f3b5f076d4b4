/**
 * Lists in `starling doctor` what the values of the Helm chart leave out. A node without a token cannot know that it could
 * watch workloads, so the chart tells it (charts/starling/templates/node/_gaps.tpl):
 *
 *     workloads, sites on node-1 and node-2: chart: node.consumers=false
 */
import type { Result } from '@starling/gossip/format';
import { setting } from '@starling/runtime';
import { noteBlindSpot } from '@starling/telemetry/records';
import { settingNames } from '../manifest.ts';
import type { Feature } from '../core/feature/feature.ts';

interface ChartGap {
  readonly subject: string;
  readonly value: string;
}

const settings = {
  chartGaps: {
    ...setting(
      settingNames.chartGaps,
      '',
      readChartGaps,
      'What the values of the Helm chart leave unwatched, as `subject: value; ...`, for `starling doctor`. The chart sets it.',
    ),
    isText: true,
  },
} as const;

export const chartGapsFeature: Feature<typeof settings> = {
  settings,
  start: (context) => {
    for (const { subject, value } of context.settings.chartGaps)
      noteBlindSpot(context, subject, `chart: ${value}`, 'chart-value');
    return {};
  },
};

function readChartGaps(text: string): Result<readonly ChartGap[]> {
  const gaps: ChartGap[] = [];
  for (const entry of text.split(';').filter((part) => part.trim() !== '')) {
    const [, subject, value] = /^\s*([^:]+): (\S.*)$/.exec(entry) ?? [];
    if (subject === undefined || value === undefined)
      return { ok: false, reason: `"${entry.trim()}" does not have the form "subject: value"` };
    gaps.push({ subject, value });
  }
  return { ok: true, value: gaps };
}
