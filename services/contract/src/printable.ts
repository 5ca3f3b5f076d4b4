/** Makes untrusted text safe to show on the page and in a terminal. */

/**
 * Control characters, invisible characters such as the marks that reverse the text direction, lone surrogates, line
 * separators, and combining marks without a letter or beyond the third, which cover the text around them.
 */
const unprintable = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]|(?<=^|\p{M}{3})\p{M}/gu;
/** ASCII without repeated spaces. Other text can look like the name of another node. */
const plain = /^[!-~]+(?: [!-~]+)*$/;

/** Replaces each unprintable character by U+FFFD. */
export function printable(text: string): string {
  return text.replace(unprintable, '\u{fffd}');
}

/** The name of a node for a reader. Starts with digits of its id if the name is not unique or could look like another one. */
export function distinctName(name: string, id: string, isUnique: boolean): string {
  return isUnique && plain.test(name) ? name : `${id.slice(0, 8)} · ${printable(name)}`;
}

/** Formats a value as indented JSON, with unprintable characters escaped. */
export function printableJson(value: unknown): string {
  const escaped = (characters: string) =>
    Array.from(
      { length: characters.length },
      (_, i) => `\\u${characters.charCodeAt(i).toString(16).padStart(4, '0')}`,
    ).join('');
  return JSON.stringify(value, null, 2).replace(unprintable, (character) =>
    character === '\n' ? character : escaped(character),
  );
}
