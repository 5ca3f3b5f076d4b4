/** The only file of the command line that names a plug-in. To remove a plug-in, delete its folder and its two lines. */
import { monitor } from './monitor/plug-in.ts';
import type { PlugIn } from './plug-in.ts';

export const plugIns: readonly PlugIn[] = [
  // One plug-in on each line.
  monitor,
];
