/** Reads the request headers of a check, from the policy or from a node's file of secrets. */
import { type DocumentNode, fieldsOf, InvalidValue, textOf } from './document.ts';

const maxHeaders = 16;
const maxValueLength = 4_096;
/** These headers would change the framing of the request, or turn the GET request into another method. */
const forbiddenNames =
  /^(?:connection|content-length|expect|http2-settings|keep-alive|proxy-connection|te|transfer-encoding|upgrade|x-(?:http-)?method(?:-override)?)$/;

/**
 * Returns the headers with lower-case names. An error never quotes a value, which may be a secret.
 * @throws InvalidValue
 */
export function readHeaders(node: DocumentNode): Record<string, string> {
  const entries = node.type === 'object' ? [...fieldsOf(node)] : [];
  if (entries.length === 0 || entries.length > maxHeaders)
    throw new InvalidValue(
      `"headers" must have 1 to ${maxHeaders} names with values, such as { Accept: text/html }`,
      node,
    );
  const headers = new Map<string, string>();
  for (const [givenName, value] of entries) {
    const name = givenName.toLowerCase();
    const text = textOf(value)?.trim();
    // Between braces, a comma turns the rest of a value into a name without a value, so that name is not quoted either.
    if (value.type === 'null')
      throw new InvalidValue('a header has no value. Put a text with a comma in quotes', value);
    if (!/^[a-z\d][\w-]{0,99}$/.test(name))
      throw new InvalidValue('the name of a header has only letters, digits, hyphens and underscores', value);
    if (forbiddenNames.test(name)) throw new InvalidValue(`a check cannot set the header ${givenName}`, value);
    if (headers.has(name)) throw new InvalidValue(`the header ${givenName} is set twice`, value);
    if (text === undefined || text.length > maxValueLength || !/^[\x20-\x7e]+$/.test(text))
      throw new InvalidValue(
        `the header ${givenName} must be one line of 1 to ${maxValueLength} ASCII characters`,
        value,
      );
    headers.set(name, text);
  }
  return Object.fromEntries(headers);
}
