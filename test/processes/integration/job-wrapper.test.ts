/** The shell wrapper of `starling job`: a command must behave as it does without the wrapper. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';

const starling = join(import.meta.dirname, '..', '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
/** `started` waits until the command has created the file `ready`, and ends the script if the command has ended. */
const prelude = 'exec 2>&1; started() { until rm ready 2>/dev/null; do kill -0 $! || exit; sleep 0.05; done; };';

/** Runs a script of bash, in which `$JOB` stands for the wrapper or for nothing. */
async function run(script: string, job: string): Promise<{ output: string; file: () => string }> {
  const cwd = mkdtempSync(join(tmpdir(), 'starling-wrapper-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  // The shell splits `$JOB` at spaces, which the path of the checkout may have.
  symlinkSync(starling, join(cwd, 'starling'));
  const env = { PATH: process.env['PATH'], STARLING_TEXTFILES: cwd, JOB: job };
  // In its own session, the script cannot signal the tests.
  const child = spawn('bash', ['-c', prelude + script], {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
    detached: true,
  });
  return { output: await text(child.stdout), file: () => readFileSync(join(cwd, 'starling-job-backup.prom'), 'utf8') };
}

const wrapper = './starling job backup --';
/**
 * Prints each signal, and ends at SIGALRM. The wrapper passes signals on in order, so a duplicate would come before the end.
 * The listener is no shell, because a shell misses a signal that arrives just before it blocks.
 */
const listener = `"${process.execPath}" -e '
  const ready = () => fs.writeFileSync("ready", "");
  for (const name of ["INT", "QUIT", "TERM", "USR1"]) process.on("SIG" + name, () => { console.log(name); ready(); });
  process.on("SIGALRM", () => process.exit(3));
  setTimeout(() => process.exit(4), 170_000);
  ready();'`;
/** Starts the listener in its own process group. The second `started` waits until the wrapper passes signals on. */
const startListener = `set -m; $JOB ${listener} & set +m; started; kill -USR1 $!; started;`;
const endListener = 'kill -ALRM $!; wait -f $! 2>/dev/null; echo "exit code $?"';

describe.skipIf(process.platform !== 'linux')('a command under starling job', () => {
  it.each([
    [
      'gets its input, descriptors, limits, ignored signals, environment and arguments',
      `echo secret > password; trap '' HUP QUIT; ulimit -Sn 200; export NODE_OPTIONS=--no-such-option
       echo input | $JOB bash -c 'cat - /dev/fd/{3,9,42}; ls /proc/$$/fd; ulimit -Sn; grep -E "^Sig(Ign|Blk)" /proc/self/status
         env | grep -v "^_=\\|^JOB=" | sort | sed "s|$PWD||"; printf "%q " "$@"' - $'\\xff' '' '*' -- 3<password 9<password 42<password`,
      /^input\n(?:secret\n){3}[^]*\n200\n[^]*SigIgn:\t0*5\n[^]*\$'\\377' '' \\\* -- $/,
      0,
    ],
    [
      'gets each signal once, whether it goes to the process group or to the wrapper',
      // The kernel merges equal pending signals, so USR1 shows that the wrapper has taken one round before the next begins.
      `${startListener} for target in -$! $!; do
         for s in INT QUIT TERM; do kill -$s -- $target; started; done; kill -USR1 $!; started
       done; ${endListener}`,
      /^USR1\n(?:INT\nQUIT\nTERM\nUSR1\n){2}exit code 3\n$/,
      3,
    ],
    [
      'gets variables whose names a shell does not accept',
      `env "a.b=it's \\$HOME" x-y= $JOB printenv a.b x-y`,
      /^it's \$HOME\n\n$/,
      0,
    ],
    ['ends with the signal that killed it', `$JOB sh -c 'kill -PIPE $$'; echo $?`, /^141\n$/, 141],
  ])('%s', async (_, script, expected, exitCode) => {
    const [alone, wrapped] = await Promise.all([run(script, ''), run(script, wrapper)]);
    expect(alone.output).toMatch(expected);
    expect(wrapped.output).toBe(alone.output);
    expect(wrapped.file()).toContain(`starling_job_exit_code{job_name="backup"} ${exitCode}\n`);
    expect(wrapped.file()).not.toContain('starling_job_run_start');
  });

  it('gets such variables without a trace in the arguments of a process, or in its other variables', async () => {
    const script = `printf '#!/bin/bash\\necho "$@" >> arguments; exec /usr/bin/env "$@"' > env; chmod +x env
      /usr/bin/env PATH=".:$PATH" a.b=hunter2 x-y=$'two words\\n' $JOB printenv | grep -E 'hunter2|two words' | sort
      grep -c printenv arguments | grep -x 0; grep hunter2 arguments`;
    expect((await run(script, wrapper)).output).toBe('a.b=hunter2\nx-y=two words\n');
  });

  it('dies with its wrapper, and its run stays listed for the node', async () => {
    // The output ends only when the command has ended too.
    const { output, file } = await run(`${startListener} echo $!; kill -KILL $!; wait $! 2>/dev/null`, wrapper);
    expect(file()).toContain(`{job_name="backup",process="${/\d+$/m.exec(output.replace('USR1', ''))?.[0]}/`);
  });

  it('runs although the options are wrong and Node.js does not start', async () => {
    const script = `./starling job backup --every daily -- echo first; printf 'exit 1' > node; chmod +x node; PATH=.:$PATH $JOB echo second`;
    expect((await run(script, wrapper)).output).toMatch(
      /^Warning.*--every.*\nfirst\nStarling cannot record.*\nsecond\n/,
    );
  });
});
