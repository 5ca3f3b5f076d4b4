/** Counts the results of a run, and words its failures and skips. CI may keep only the end of the output, where these stand. */
import { stripVTControlCharacters } from 'node:util';

/**
 * One file of vitest's JSON report. `name` is the path of the file in the checkout.
 * @typedef {{ name: string, status: string, message?: string, assertionResults: TestResult[] }} FileResult
 * @typedef {{ fullName: string, status: string, failureMessages?: string[] | null, duration?: number | null }} TestResult
 */

export class Tally {
  passed = 0;
  failed = 0;
  skipped = 0;
  /** @type {string[]} One line for each failure and each skip. */
  lines = [];
  #allowsSkip;

  /** @param {(place: string, title: string) => boolean} allowsSkip a skip that this function rejects counts as a failure */
  constructor(allowsSkip) {
    this.#allowsSkip = allowsSkip;
  }

  get summary() {
    return `${this.passed} passed, ${this.failed} failed, ${this.skipped} skipped`;
  }

  pass() {
    this.passed += 1;
  }

  /** @param {string} text */
  fail(text) {
    this.failed += 1;
    this.lines.push(`failed: ${text}`);
  }

  /**
   * @param {string} place the path of a file, or the name of a stage
   * @param {string} title
   */
  skip(place, title) {
    if (!this.#allowsSkip(place, title)) return this.fail(`${place}: unexpected skip: ${title}`);
    this.skipped += 1;
    this.lines.push(`skipped: ${place}: ${title}`);
  }

  /**
   * Adds one run of vitest. A file without a result is a failure, and so is an exit code that no failed test explains.
   * @param {readonly string[]} wantedFiles
   * @param {readonly FileResult[]} results
   * @param {number | null} exitCode
   */
  addRun(wantedFiles, results, exitCode) {
    const failedBefore = this.failed;
    for (const result of results) this.#addFile(result);
    const lacking = wantedFiles.filter((file) => !results.some(({ name }) => name === file));
    if (lacking.length > 0) this.fail(`${lacking[0]} did not run (files without a result: ${lacking.length})`);
    if (exitCode !== 0 && this.failed === failedBefore)
      this.fail(`the run of ${wantedFiles[0]} and its neighbours ended with exit code ${exitCode}`);
  }

  /** @param {FileResult} result */
  #addFile({ name, status, message = '', assertionResults: tests }) {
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

/**
 * Returns the error of a test in one line, with the places in the test file.
 * @param {TestResult} test
 */
function describeFailure({ failureMessages, duration }) {
  // In vitest's JSON report, a placeholder stands for the message of a timeout.
  const timeout = `the test or one of its hooks timed out; it ran for ${Math.round((duration ?? 0) / 1_000)} s`;
  const text = (failureMessages ?? []).join('\n').replaceAll('STACK_TRACE_ERROR', timeout);
  const places = text.match(/[\w.-]+\.test\.ts:\d+/g) ?? [];
  return `${toOneLine(text.split(/^\s+at /m, 1)[0] ?? '')} (${places.slice(0, 3).join(', ')})`;
}

/** @param {string} text */
function toOneLine(text) {
  return stripVTControlCharacters(text).replaceAll(/\s+/g, ' ').slice(0, 1_500).trim();
}
