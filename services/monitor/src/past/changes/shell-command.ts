/** Builds the commands that people paste into a shell. Other nodes choose their words, so each word is checked and quoted. */
import { printable } from '@starling/contract';

const plainWord = /^[\w./@+:,][\w./@+:,=-]*$/;
/** A word must not pass for an option, end the code span of a chat, or need an escape on which the shells disagree. */
const unusableWord = /^$|^-|[`'\\]/;

/** Returns a word as a shell needs it, or undefined if the word cannot be quoted safely. */
export function quoteWord(word: string): string | undefined {
  if (unusableWord.test(word) || printable(word) !== word) return undefined;
  return plainWord.test(word) ? word : `'${word}'`;
}

/** A part of a command that is already quoted. */
export interface ShellText {
  readonly text: string;
}

/**
 * Fills a template with quoted words, as in shell`ls ${folder}`. The items of a list are separated by spaces.
 * @returns undefined if any word is unusable or any part is undefined, because a command is whole or absent
 */
export function shell(
  parts: TemplateStringsArray,
  ...values: readonly (string | ShellText | undefined | readonly (string | ShellText | undefined)[])[]
): ShellText | undefined {
  let text = parts[0] ?? '';
  for (const [index, value] of values.entries()) {
    const words = [value].flat().map((item) => (typeof item === 'string' ? quoteWord(item) : item?.text));
    if (words.includes(undefined)) return undefined;
    text = `${words.length === 0 ? text.trimEnd() : text}${words.join(' ')}${parts[index + 1] ?? ''}`;
  }
  return { text };
}
