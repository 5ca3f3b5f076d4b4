/**
 * Shortens the error response of a notification service for a finding. Every node sees the finding, so secrets and
 * addresses are removed.
 */
import { unescape } from 'node:querystring';
import { printable } from '@starling/contract';
import { withoutAddresses } from '../../platform/foreign-text.ts';

const maxExcerptLength = 120;
/** Secrets shorter than this are not redacted, because that would garble ordinary words. */
const minSecretLength = 4;

export function excerptWithout(text: string, secrets: readonly string[]): string {
  const spellings = secrets.flatMap((secret) => (secret.length < minSecretLength ? [] : [secret, unescape(secret)]));
  const longestFirst = spellings.sort((a, b) => b.length - a.length);
  const hidden = longestFirst.reduce((rest, secret) => rest.replaceAll(secret, '...'), text);
  const words = hidden.replaceAll(/<[^<>]*>/g, ' ').replaceAll(/\s+/g, ' ');
  return printable(withoutAddresses(words.trim()).slice(0, maxExcerptLength));
}
