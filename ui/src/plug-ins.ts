/** The only file of the web UI that names a plug-in. plug-in.ts says what a plug-in can add. */
import { monitor } from './monitor/plug-in.ts';
import type { PlugIn } from './plug-in.ts';

export const plugIns: readonly [PlugIn?] = [
  // Each line that names the plug-in can be deleted together with its folder.
  monitor,
];
