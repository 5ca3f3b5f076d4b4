/** Compares what the doors have shown with the true story. Each door must tell that story, or mark what it lacks. */
import { judgeChart, judgeHistory, judgeLink } from './judge-charts.ts';
import { judgePage } from './judge-prometheus.ts';
import { judgeConditions, judgePreview } from './judge-rules.ts';
import type { Transcript } from './play.ts';
import type { Story } from './story.ts';

/** Returns one sentence for each fault. */
export function judge(story: Story, { startMs, charts, histories, links, previews, scrapes }: Transcript): string[] {
  return [
    ...charts.flatMap((chart) => judgeChart(story, chart, startMs)),
    ...histories.flatMap((history) => judgeHistory(story, history, startMs)),
    ...links.flatMap((link) => judgeLink(story, link, startMs)),
    ...previews.flatMap((preview) => judgePreview(story, preview, startMs)),
    ...scrapes.flatMap((scrape) => judgeConditions(story, scrape)),
    ...judgePage(story, scrapes, 'ownPage'),
    ...judgePage(story, scrapes, 'networkPage'),
  ];
}
