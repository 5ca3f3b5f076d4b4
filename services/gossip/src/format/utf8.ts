/** UTF-8. Node.js and all browsers have these two pure classes, but the types of the language do not declare them. */
declare const TextEncoder: new () => {
  encode(text: string): Uint8Array;
  encodeInto(text: string, bytes: Uint8Array): { readonly read: number };
};
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { readonly fatal: boolean; readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
/** With `ignoreBOM`, a byte order mark stays in the text, so that a signed name does not change. */
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Returns the size of a text in UTF-8. Most texts are ASCII, and need no call of the encoder, which is slow for short texts. */
export function utf8Length(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : encoder.encode(text).length;
}

/** Truncates to `maxBytes` in UTF-8, and replaces control characters with spaces. */
export function truncateText(text: string, maxBytes: number): string {
  // One UTF-16 code unit takes at least one byte and at most three, so the work does not depend on the text's length.
  const start = text.slice(0, maxBytes + 1).replaceAll(/\p{Cc}/gu, ' ');
  if (3 * start.length <= maxBytes) return start;
  return start.slice(0, encoder.encodeInto(start, new Uint8Array(Math.max(0, maxBytes))).read);
}

/** Null for malformed UTF-8: overlong forms, surrogates, code points beyond U+10FFFF, truncation. */
export function decodeUtf8(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}
