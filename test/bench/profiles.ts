/** CPU profiles of single processes, which cover only the measured rounds. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually } from '../support/eventually.ts';
import { readProc } from './proc.mjs';

interface Profile {
  readonly nodes: readonly {
    readonly hitCount: number;
    readonly callFrame: { readonly functionName: string; readonly url: string; readonly lineNumber: number };
  }[];
}

const listedFunctions = 15;

/** Returns the variables that let `whileProfiling` profile a process of Node.js, or no variables without a folder. */
export function profilerSettings(folder: string | undefined, name: string): NodeJS.ProcessEnv {
  if (folder === undefined) return {};
  return {
    NODE_OPTIONS: `--require "${join(import.meta.dirname, 'outage/profiler.cjs')}"`,
    PROFILE_FILE: join(folder, `${name.replaceAll(/\W+/g, '-')}.cpuprofile`),
  };
}

/** Runs the work, profiles each process that has profiling enabled, and prints the top of each profile. */
export async function whileProfiling<Result>(pids: readonly number[], work: () => Promise<Result>): Promise<Result> {
  const profiled = pids.flatMap((pid) => {
    const file = /(?:^|\0)PROFILE_FILE=([^\0]+)/.exec(readProc(pid, 'environ'))?.[1];
    return file === undefined ? [] : { pid, file };
  });
  for (const { pid, file } of profiled) {
    mkdirSync(dirname(file), { recursive: true });
    rmSync(file, { force: true });
    process.kill(pid, 'SIGUSR2');
  }
  const result = await work();
  for (const { pid, file } of profiled) {
    process.kill(pid, 'SIGUSR2');
    const profile = await eventually(`${file} is written`, () => readProfile(file), 60_000);
    process.stdout.write(`  ${file}, by own time:\n${describeTop(profile)}`);
  }
  return result;
}

/** Returns null until the whole file is there. */
function readProfile(file: string): Profile | null {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Profile;
  } catch {
    return null;
  }
}

function describeTop({ nodes }: Profile): string {
  const hits = new Map<string, number>();
  let totalHits = 0;
  for (const { hitCount, callFrame } of nodes) {
    if (callFrame.functionName === '(idle)') continue;
    const place = callFrame.url === '' ? '' : ` ${callFrame.url.split('/').at(-1)}:${callFrame.lineNumber + 1}`;
    const name = `${callFrame.functionName || '(anonymous)'}${place}`;
    hits.set(name, (hits.get(name) ?? 0) + hitCount);
    totalHits += hitCount;
  }
  const top = [...hits].sort(([, a], [, b]) => b - a).slice(0, listedFunctions);
  return top.map(([name, count]) => `  ${((100 * count) / totalHits).toFixed(1).padStart(6)} % ${name}\n`).join('');
}
