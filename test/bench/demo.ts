/** The demo with its live graph open in a browser, beside the demo of the last release. */
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { root } from '../../scripts/setup.ts';
import { released } from '../processes/compatibility/released-build.ts';
import { isInHistory, lastRelease } from '../processes/compatibility/releases.ts';
import { findBrowser } from '../processes/ui/browser-path.mjs';
import { type Comparison, figuresOf } from './comparison.ts';
import type { DemoOptions } from './demo/contender.ts';
import { canCountBytes } from './idle.mjs';
import { buildLastRelease } from './last-release.mjs';
import { runSideBySide } from './side-by-side.ts';
import { noNamespace, skipPart } from './skip.mjs';
import type { Figure } from './verdict.mjs';

export const statesOwnBaseline = true;

const comparison: Comparison = {
  rivals: [lastRelease],
  counted: `Demo, against ${lastRelease}: all processes of \`starling demo\` with its defaults, while Chromium shows the first screen.`,
  ratios: [
    { quantity: 'demo', name: 'CPU time of the demo with the live graph open', unit: '%', atMost: 0.5 },
    { quantity: 'browser', name: 'CPU time of the browser that shows the demo', unit: '%' },
  ],
};

export async function measure(options: Pick<DemoOptions, 'quick' | 'rounds' | 'profiles'>): Promise<Figure[]> {
  const { quick, rounds, profiles } = options;
  if (!canCountBytes()) return skipPart(noNamespace);
  const browser = findBrowser();
  if (browser === undefined) return skipPart('no Chromium here; apt-get install chromium');
  if (!isInHistory(lastRelease)) return skipPart(`the git history lacks release ${lastRelease}`);
  buildLastRelease();
  const setting = { quick, rounds, browser, nodes: quick ? 2 : 10 };
  const results = await runSideBySide<DemoOptions>(join(import.meta.dirname, 'demo/contender.ts'), [
    { ...setting, contender: 'starling', cli: join(root, 'services/cli/bin/starling.mjs'), profiles },
    { ...setting, contender: lastRelease, cli: released.cli },
  ]);
  process.stdout.write(`  measured at a load of ${loadavg()[0]?.toFixed(1)}\n`);
  return figuresOf(comparison, results, `${setting.nodes} nodes`);
}
