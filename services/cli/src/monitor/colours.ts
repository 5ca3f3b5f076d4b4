const [red, green, yellow, dim] = [31, 32, 33, 2];
const colourOfWord: Readonly<Record<string, number>> = {
  critical: red,
  down: red,
  warning: yellow,
  partial: yellow,
  slow: yellow,
  unreliable: yellow,
  unknown: yellow,
  up: green,
  note: dim,
};

/** Colours the text by a severity or a verdict. `hasColors` respects NO_COLOR and TERM=dumb. */
export function coloured(word: string, text: string = word): string {
  const colour = colourOfWord[word];
  const hasColours = process.stdout.isTTY && process.stdout.hasColors();
  return hasColours && colour !== undefined ? `\u001b[${colour}m${text}\u001b[0m` : text;
}
