/** Three real nodes with 25 open findings that do not change, beside three nodes with the same series and no finding. */
import { canCountBytes } from './idle.mjs';
import { compareRoles, playStory } from './month.mjs';
import { noNamespace, skipPart } from './skip.mjs';

const findingCount = 25;

export async function measure({ quick, minutes, program, releasedProgram }) {
  if (!canCountBytes()) return skipPart(noNamespace);
  const story = { story: 'open-findings', findingCount, settleMs: 150_000, restMs: 60_000 * minutes, quick };
  const [figures, baselines] = await Promise.all([
    measureProgram({ ...story, program }),
    releasedProgram === undefined ? [] : measureProgram({ ...story, program: releasedProgram }),
  ]);
  return figures.map((figure, index) => ({ ...figure, baseline: baselines[index]?.value }));
}

async function measureProgram(story) {
  const [troubled, healthy] = await playStory(story);
  if (!story.quick && troubled.findings.length - healthy.findings.length < findingCount)
    throw new Error(`too few findings are open: ${troubled.findings.join(', ')}`);
  const name = `CPU with ${findingCount} open findings`;
  return compareRoles(troubled, healthy, { name, field: 'cpuPercent', unit: 'x', atMost: 1.3 });
}
