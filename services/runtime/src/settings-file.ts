/** Reads a file with one `NAME=value` per line, such as `node.env`. systemd reads the same file with `EnvironmentFile`. */
import type { Result } from '@starling/gossip/format';
import { decodeText, encodingOf, readFileBytes, showBytes } from './text-file.ts';

export type Variables = Readonly<Record<string, string>>;

export const assignment = /^\s*([A-Za-z_]\w*)\s*=(.*)$/;
const lineWithoutAssignment = /^\s*(?:[#;]|$)/;

/**
 * Returns the text of a settings file. A stored `node.env` may have comments in any encoding, so the bytes of such a comment are
 * written as escapes. The rest of the file must be valid.
 * @throws as `readTextFile` does
 */
export function readSettingsText(path: string): string {
  const bytes = readFileBytes(path);
  if (encodingOf(bytes) !== 'utf-8') return decodeText(bytes, path);
  const escaped = bytes.toString('latin1').replaceAll(/.+/g, (line) => {
    // As a byte, a no-break space is a part of a character, and a byte order mark is three letters.
    const ascii = line.replace(/^\xef\xbb\xbf/, '   ').replaceAll('\xa0', '_');
    const commentLength = lineWithoutAssignment.test(ascii)
      ? ascii.trimStart().length
      : splitValue(ascii.slice(ascii.indexOf('=') + 1)).comment.length;
    const commentAt = line.length - commentLength;
    return (
      line.slice(0, commentAt) + Buffer.from(showBytes(Buffer.from(line.slice(commentAt), 'latin1'))).toString('latin1')
    );
  });
  return decodeText(Buffer.from(escaped, 'latin1'), path);
}

/** Errors never quote a line, which may contain a secret. */
export function readSettingsFile(text: string, path: string): Result<Variables> {
  const variables: Record<string, string> = {};
  for (const [index, line] of text.split('\n').entries()) {
    if (lineWithoutAssignment.test(line)) continue;
    const [, name, written = ''] = assignment.exec(line) ?? [];
    // systemd reads this file too, and skips a line with "export".
    const advice = /^\s*export\s/.test(line) ? ', without "export"' : '';
    if (name === undefined) return { ok: false, reason: `${path}, line ${index + 1}: expected NAME=value${advice}.` };
    const read = readWrittenValue(written);
    if (!read.ok) return { ok: false, reason: `${path}, line ${index + 1}: ${read.reason}.` };
    variables[name] = read.value;
  }
  return { ok: true, value: variables };
}

/** Returns the value that stands in a line of a file after the name, without its quotes and its comment. */
export function readWrittenValue(written: string): Result<string> {
  const { value, isQuoted, comment } = splitValue(written);
  // To guess wrong would mean another data directory, and so another identity.
  if (!isQuoted && comment !== '' && /^[./]/.test(value))
    return {
      ok: false,
      reason: 'a "#" after a path may begin a comment. Move the comment to its own line, or put the path in quotes',
    };
  return { ok: true, value };
}

/**
 * Splits the rest of a line into its value and its comment. `comment` is the end of `written`, from the spaces before the `#`.
 * A `#` before a digit, as in `Room #5`, is no comment.
 */
export function splitValue(written: string): {
  readonly value: string;
  readonly isQuoted: boolean;
  readonly comment: string;
} {
  const [, quoted, afterQuotes = ''] = /^\s*("[^"]*"|'[^']*')(?:(\s+#.*)|\s*)$/.exec(written) ?? [];
  if (quoted !== undefined) return { value: quoted.slice(1, -1).trim(), isQuoted: true, comment: afterQuotes };
  const commentAt = written.search(/\s#(?!\d)/);
  const beforeComment = commentAt === -1 ? written : written.slice(0, commentAt).trimEnd();
  return { value: beforeComment.trim(), isQuoted: false, comment: written.slice(beforeComment.length) };
}
