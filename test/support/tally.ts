/** Counts the results of a run, and words its failures and skips. CI may keep only the end of the output, where these stand. */
import { stripVTControlCharacters } from 'node:util';

/** One file of vitest's JSON report. */
export interface FileResult {
  /** The path of the file in the checkout. */
  readonly name: string;
  readonly status: string;
  readonly message?: string;
  readonly assertionResults: readonly TestResult[];
}

interface TestResult {
  readonly fullName: string;
  readonly status: string;
  readonly failureMessages?: readonly string[] | null;
  readonly duration?: number | null;
}

/** @param place the path of a file, or the name of a stage */
type SkipRule = (place: string, title: string) => boolean;

export class Tally {
  passed = 0;
  failed = 0;
  skipped = 0;
  /** One line for each failure and each skip. */
  readonly lines: string[] = [];
  readonly #allowsSkip: SkipRule;

  /** @param allowsSkip a skip that this function rejects counts as a failure */
  constructor(allowsSkip: SkipRule) {
    this.#allowsSkip = allowsSkip;
  }

  get summary(): string {
    return `${this.passed} passed, ${this.failed} failed, ${this.skipped} skipped`;
  }

  pass(): void {
    this.passed += 1;
  }

  fail(text: string): void {
    this.failed += 1;
    this.lines.push(`failed: ${text}`);
  }

  skip(place: string, title: string): void {
    if (!this.#allowsSkip(place, title)) return this.fail(`${place}: unexpected skip: ${title}`);
    this.skipped += 1;
    this.lines.push(`skipped: ${place}: ${title}`);
  }

  /** Adds one run of vitest. An exit code that no failed test explains is a failure too, as is a run without a file. */
  addRun(stage: string, results: readonly FileResult[], exitCode: number | null): void {
    const failedBefore = this.failed;
    for (const result of results) this.#addFile(result);
    if (exitCode !== 0 && this.failed === failedBefore)
      this.fail(`${stage}: vitest ended with ${exitCode === null ? 'a signal' : `exit code ${exitCode}`}`);
  }

  #addFile({ name, status, message = '', assertionResults: tests }: FileResult): void {
    // If a file cannot be loaded or its set-up fails, then vitest reports no failed test, and skips the tests of that file.
    if (status === 'failed' && tests.every((test) => test.status !== 'failed'))
      return this.fail(`${name} could not run: ${toOneLine(message)}`);
    for (const test of tests) {
      if (test.status === 'passed') this.pass();
      else if (test.status === 'failed') this.fail(`${name}: ${test.fullName}: ${describeFailure(test)}`);
      else this.skip(name, test.fullName);
    }
  }
}

/** Returns the error of a test in one line, with the places in the test file. */
function describeFailure({ failureMessages, duration }: TestResult): string {
  // In vitest's JSON report, a placeholder stands for the message of a timeout.
  const timeout = `the test or one of its hooks timed out; it ran for ${Math.round((duration ?? 0) / 1_000)} s`;
  const text = (failureMessages ?? []).join('\n').replaceAll('STACK_TRACE_ERROR', timeout);
  const places = text.match(/[\w.-]+\.test\.ts:\d+/g) ?? [];
  return `${toOneLine(text.split(/^\s+at /m, 1)[0] ?? '')} (${places.slice(0, 3).join(', ')})`;
}

function toOneLine(text: string): string {
  return stripVTControlCharacters(text).replaceAll(/\s+/g, ' ').slice(0, 1_500).trim();
}
