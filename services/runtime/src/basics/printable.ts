/** Makes untrusted text safe to show on the page and in a terminal. */

/**
 * Control characters, invisible characters such as the marks that reverse the text direction, lone surrogates, line
 * separators, and combining marks without a letter or beyond the third, which cover the text around them.
 */
const unprintable = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]|(?<=^|\p{M}{3})\p{M}/gu;
/**
 * The invisible characters that are part of ordinary writing, each only in the place where it has a visible effect. So they
 * can neither hide a text nor reverse one. The pattern is tried at the position of an unprintable character.
 */
const partOfWriting = new RegExp(
  [
    // An emoji that is newer than the Unicode tables of this program counts as unassigned.
    /\p{Extended_Pictographic}/u,
    // A variation selector chooses the look of an emoji, a keycap or a Chinese character.
    /(?<=\p{Extended_Pictographic})[\ufe0e\ufe0f]|(?<=[\d#*])\ufe0f(?=\u20e3)/u,
    /(?<=\p{Script=Han})(?:[\ufe00-\ufe02]|[\u{e0100}-\u{e01ef}])/u,
    // A joiner combines emoji, and shapes the letters of the scripts from Arabic to Sinhala.
    /(?<=\p{Extended_Pictographic}(?:\ufe0f|\p{Emoji_Modifier})?)\u200d(?=\p{Extended_Pictographic})/u,
    /(?<=[\u0620-\u0dff])(?:\u200c|\u200d)/u,
    // The flags of England, Scotland and Wales are a black flag with five tag letters and an end tag.
    /(?<=\u{1f3f4}[\u{e0061}-\u{e007a}]{0,5})(?:[\u{e0061}-\u{e007a}]{1,5})?\u{e007f}/u,
  ]
    .map(({ source }) => source)
    .join('|'),
  'uy',
);
/** ASCII without repeated spaces. Other text can look like the name of another node. */
const plain = /^[!-~]+(?: [!-~]+)*$/;

/** Replaces each unprintable character by U+FFFD. */
export function printable(text: string): string {
  if (!/[^ -~]/.test(text)) return text;
  return text.replace(unprintable, (character, offset: number) => {
    partOfWriting.lastIndex = offset;
    return partOfWriting.test(text) ? character : '\u{fffd}';
  });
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
