/** `starling job`: declares the help, and retires a job. A command line with a command goes to jobs/watched-job.ts instead. */
import { existsSync, rmSync } from 'node:fs';
import { defineCommand } from '../../command.ts';
import { JobFile } from '../jobs/job-file.ts';
import { textFileFolderOf } from '../jobs/job-folder.ts';
import { jobFlags } from '../jobs/job-options.ts';
import { CommandError, commandExitCodes, UsageError } from '../../usage.ts';

export const job = defineCommand({
  name: 'job',
  group: 'Configuration',
  summary: 'run a command, and report when it fails, hangs or is overdue',
  details:
    'The output and the exit code are those of the command. The command always runs: a mistake in the options only causes a warning.',
  examples: [
    'job backup --every 24h -- /usr/local/bin/backup',
    'job sync --cron "*/5 7-22 * * *" --success 24 -- rsync -a /srv/ backup:/srv/',
    'job backup --retire',
  ],
  arguments: { name: { help: 'the name of the job, such as backup', required: true } },
  rest: 'the command and its arguments',
  flags: { ...jobFlags, retire: { help: 'forget the job, and resolve its findings' } },
  async run({ name, retire, textfiles, dir, ...options }): Promise<number> {
    if (!retire) throw new UsageError('job needs a command after --, or --retire.');
    if (Object.values(options).some((value) => value !== undefined))
      throw new UsageError('--retire takes only the name of the job.');
    return retireJob(new JobFile(textfiles ?? textFileFolderOf(dir), name), name);
  },
});

function retireJob({ path }: JobFile, name: string): number {
  if (!existsSync(path)) throw new CommandError(`This host has no job ${name}: ${path} does not exist.`);
  rmSync(path);
  process.stdout.write(
    `Retired the job ${name}. Remove its cron entry or timer too, since the next run brings it back.\n`,
  );
  return commandExitCodes.done;
}
