/** The monitor as a plug-in of the command line. */
import type { PlugIn } from '../plug-in.ts';

export const monitor: PlugIn = {
  loadCommands: async () => Object.values(await import('./commands/index.ts')),
  wrappers: new Map([['job', async (args) => (await import('./jobs/watched-job.ts')).watchJob(args, process.env)]]),
};
