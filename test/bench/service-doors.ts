/** Times the doors to a service's own telemetry, each on a small and on a large input. The files in `doors/` open them. */
import { figuresOfTimings } from './doors.mjs';
import { timeRegistryScrapes } from './doors/registries.ts';
import { timeServiceRules } from './doors/service-rules.ts';
import { timeShareCharts } from './doors/shares.ts';
import type { Figure } from './verdict.mjs';

/** The large inputs come close to the limits of the store (2,000 series) and of the text files (20,000 series). */
const measurements = [
  { time: timeRegistryScrapes, sizes: [16, 109], unit: 'members' },
  { time: timeShareCharts, sizes: [2, 400], unit: 'routes' },
  { time: timeServiceRules, sizes: [2, 300], unit: 'routes' },
];

export async function measure({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const figures = [];
  for (const { time, sizes, unit } of measurements)
    for (const size of quick ? sizes.slice(0, 1) : sizes)
      figures.push(...figuresOfTimings(await time(size), `${size} ${unit}`));
  return figures;
}
