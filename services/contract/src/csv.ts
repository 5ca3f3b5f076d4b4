/** Writes texts into CSV files. */
import { printable } from '@starling/runtime/basics';

export const csvMediaType = 'text/csv; charset=utf-8';

/**
 * A spreadsheet runs a cell that begins with `=`, `+`, `-` or `@` as a formula, even in quotes. An apostrophe prevents that.
 * In many languages, a spreadsheet splits at semicolons, so a cell may also begin after each semicolon.
 */
export function csvCell(text: string): string {
  const shown = printable(text).replace(/(?<=^|;)(?=[\s"]*[=+\-@\uff1d\uff0b\uff0d\uff20])/g, "'");
  return `"${shown.replaceAll('"', '""')}"`;
}
