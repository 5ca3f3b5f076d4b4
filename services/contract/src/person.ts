/** The person behind a request. The name travels in a header. */
import { printable } from '@starling/runtime/basics';
import type { FromSchema } from 'json-schema-to-ts';
import { object } from './object-schema.ts';

/** The position of a source is its number in the gossip (PROTOCOL 4.15). */
export const personSources = ['browser', 'command', 'proxy'] as const;
export const maxPersonLength = 64;

export const person = object({
  name: { type: 'string' },
  source: {
    type: 'string',
    enum: personSources,
    description:
      '`proxy`: a trusted proxy has authenticated the name. With the other sources, the client has stated it',
  },
});

export type Person = FromSchema<typeof person>;

export const personHeader = 'starling-person';

/** Returns a value such as `command J%C3%BCrgen`. */
export function formatPerson({ name, source }: Person): string {
  // `encodeURIComponent` throws on a lone surrogate.
  return `${source} ${encodeURIComponent(shortened(name).replaceAll(/\p{Cs}/gu, '\ufffd'))}`;
}

/** Returns undefined for a missing or malformed header. */
export function parsePerson(header: unknown): Person | undefined {
  const [, word, encoded = ''] = /^(\w+) (.+)$/.exec(String(header)) ?? [];
  const source = personSources.find((known) => known === word);
  try {
    const name = shortened(printable(decodeURIComponent(encoded)));
    return source === undefined || name === '' ? undefined : { name, source };
  } catch {
    return undefined;
  }
}

/** Returns the name with its source, such as `kim (by command)`. */
export function describePerson({ name, source }: Person): string {
  const origins = { proxy: 'signed in', command: 'by command', browser: 'named in the browser' };
  return `${name} (${origins[source]})`;
}

/** Returns the author of a request without a person. A gateway's certificate, such as `gateway/local`, names nobody. */
export function describeRequester(certificateName: string): string {
  return certificateName.startsWith('gateway/') ? 'somebody' : certificateName;
}

/** Adds the signing machine to the name that a note or an acknowledgement claims, as in `Kim, signed by web-1`. */
export function withSigner(claimedName: string, signedBy: string | undefined): string {
  return signedBy === undefined || signedBy === claimedName ? claimedName : `${claimedName}, signed by ${signedBy}`;
}

function shortened(name: string): string {
  return Array.from(name.trim()).slice(0, maxPersonLength).join('');
}
