/** `npm run sim`: runs the command line and prints the result. See `--help`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { type SimulatorCommand, parseCommand, simulatorUsage } from './command-line.ts';
import { withNewFigures } from './figures.ts';
import { nightly } from './nightly.ts';
import { plans } from './plans/index.ts';
import type { OtherCore } from './process.ts';
import { compare, type Report, tableOf } from './report.ts';
import { simulate } from './simulate.ts';

const figuresPage = new URL('../../../../docs/reference/performance.md', import.meta.url);

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Prints the reason and returns null for a file that is not a report. */
function readReport(path: string): Report | null {
  try {
    const report = JSON.parse(readFileSync(path, 'utf8')) as Partial<Report>;
    if (typeof report.command === 'string' && report.figures !== undefined) return report as Report;
    process.stderr.write(`${path} is not a report; write one with --json\n`);
  } catch (error) {
    process.stderr.write(`${path} cannot be read: ${error instanceof Error ? error.message : String(error)}\n`);
  }
  return null;
}

/** A minute of a large network can take an hour. */
function showProgress(nowMs: number): void {
  process.stderr.write(`\r${Math.round(nowMs / 1_000)} s \r`);
}

function comparison(before: string, after: string): number {
  const reports = [readReport(before), readReport(after)];
  const [a, b] = reports;
  if (!a || !b) return 2;
  print(compare(a, b));
  return 0;
}

async function loadCore({ file, share }: { readonly file: string; readonly share: number }): Promise<OtherCore> {
  const { createEngine } = (await import(pathToFileURL(file).href)) as Pick<OtherCore, 'createEngine'>;
  return { createEngine, share };
}

async function runCommand(command: SimulatorCommand): Promise<number> {
  switch (command.type) {
    case 'help':
      print(simulatorUsage);
      return 0;
    case 'list':
      for (const plan of plans) print(`${plan.name.padEnd(18)} ${plan.about} (${plan.nodes} nodes, ${plan.seconds} s)`);
      return 0;
    case 'usage-error':
      process.stderr.write(`${command.what}\n${simulatorUsage}\n`);
      return 2;
    case 'compare':
      return comparison(command.before, command.after);
    case 'nightly':
      return nightly(print);
    case 'figures':
      writeFileSync(figuresPage, withNewFigures(readFileSync(figuresPage, 'utf8')));
      return 0;
    case 'run': {
      const otherCore = command.beside && (await loadCore(command.beside));
      const report = simulate({ ...command, otherCore, ...(process.stderr.isTTY ? { onRound: showProgress } : {}) });
      print(tableOf(report));
      if (command.json !== undefined) writeFileSync(command.json, `${JSON.stringify(report, null, 2)}\n`);
      return conclude(report);
    }
  }
}

function conclude(report: Report): number {
  for (const { atMs, what } of report.failures) print(`FAILED at ${(atMs / 1_000).toFixed(3)} s: ${what}`);
  if (report.failures.length > 0) print(`Reproduce: ${report.command}`);
  print(
    `${report.failures.length === 0 ? 'passed' : 'failed'}: ${report.plan}, ${report.nodes} nodes, seed ${report.seed}, ${report.seconds} s; trace ${report.trace}`,
  );
  return report.failures.length === 0 ? 0 : 1;
}

process.exitCode = await runCommand(parseCommand(process.argv.slice(2)));
