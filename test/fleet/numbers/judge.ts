/** Compares what the doors have shown with the true story. Each door must tell that story, or mark what it lacks. */
import { judgeChart, judgeHistory } from './judge-charts.ts';
import { judgeCommand, judgeExcerpt, judgeLink } from './judge-periods.ts';
import { judgePage } from './judge-prometheus.ts';
import { judgeConditions, judgePreview } from './judge-rules.ts';
import type { Transcript } from './play.ts';
import type { Story } from './story.ts';

/** Returns one sentence for each fault. */
export function judge(story: Story, transcript: Transcript): string[] {
  const { startMs, charts, histories, links, excerpts, previews, scrapes } = transcript;
  return [
    ...charts.flatMap((chart) => judgeChart(story, chart, startMs)),
    ...histories.flatMap((history) => judgeHistory(story, history, startMs)),
    ...links.flatMap((link) => judgeLink(story, link, startMs)),
    ...charts.flatMap((chart) => judgeCommand(chart, startMs)),
    ...excerpts.flatMap((excerpt) => judgeExcerpt(story, excerpt, startMs)),
    ...previews.flatMap((preview) => judgePreview(story, preview, startMs)),
    ...scrapes.flatMap((scrape) => judgeConditions(story, scrape)),
    ...judgePage(story, scrapes, 'ownPage'),
    ...judgePage(story, scrapes, 'networkPage'),
  ];
}
