/** docs/reference/gaps.md, from the table of the reasons why something is not watched. */
import { type GapReason, gapReasons } from '@starling/monitor/api';
import { code, page, table } from './markdown.ts';

const sections: Readonly<Record<GapReason['class'], readonly [title: string, introduction: string]>> = {
  fault: ['Faults', 'Such a gap sends one warning if its subject was watched before.'],
  obstacle: ['Obstacles', 'Such a gap is only listed.'],
  accepted: [
    'Left out by a setting or by design',
    'Such a gap is not counted, and only `starling doctor --all` lists it.',
  ],
};

export function gapsPage(): string {
  const introduction =
    '[`starling doctor`](../operate/doctor.md) names one of these reasons for each gap. It also lists findings, under their [cause](findings.md) or their [reason to send no message](no-message.md).';
  const parts = Object.entries(sections).flatMap(([name, [title, text]]) => {
    const rows = [...gapReasons]
      .filter(([, reason]) => reason.class === name)
      .map(([key, reason]) => [code(key), reason.text, reason.remedy]);
    return [`## ${title}`, text, table(['Reason', 'Why', 'What to do'], rows)];
  });
  return page('Why something is not watched', [introduction, ...parts].join('\n\n'));
}
