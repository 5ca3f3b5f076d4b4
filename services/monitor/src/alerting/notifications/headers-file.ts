/**
 * Parses the file of extra HTTP headers for notifications, with lines such as `alerts.example.org Authorization: Bearer
 * ...`. Error messages never quote a header value.
 */
import { readWrittenValue } from '@starling/runtime';
import type { NamedAddress } from '../../core/feature/receiver-transport.ts';

/** The HTTP client sets these headers itself, so the user's file of extra headers must not set them. */
const reservedNames = new Set(['host', 'content-length', 'transfer-encoding', 'connection', 'upgrade', 'expect']);

export type HeadersByName = ReadonlyMap<string, Readonly<Record<string, string>>>;

/**
 * Parses the headers file, and returns the extra headers for each notification address. A line applies to the addresses
 * with its host, its host and port, or its service type.
 * @throws Error for an invalid line
 */
export function parseHeaders(text: string, addresses: readonly NamedAddress[]): HeadersByName {
  const headers = new Map<string, Record<string, string>>();
  for (const [index, line] of text.split('\n').entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, selector = '', name = '', written] = /^(\S+)\s+([\w-]+):\s*([\t -~]+)$/.exec(line.trim()) ?? [];
    const fail = (reason: string): Error => new Error(`line ${index + 1} ${reason}`);
    if (written === undefined) throw fail('is not of the form "<host or type> <header>: <value>" in ASCII');
    const value = readWrittenValue(written);
    if (!value.ok) throw fail('has a "#" that may begin a comment: put the value in quotes');
    if (reservedNames.has(name.toLowerCase())) throw fail(`sets ${name}, which cannot be changed`);
    const selected = addresses.filter((address) => selectorsOf(address).includes(selector.toLowerCase()));
    if (selected.length === 0)
      throw fail(`begins with the host or type of none of: ${addresses.map((address) => address.name).join(', ')}`);
    for (const address of selected)
      headers.set(address.name, { ...headers.get(address.name), [name.toLowerCase()]: value.value });
  }
  return headers;
}

function selectorsOf({ name, url }: NamedAddress): string[] {
  const { host, hostname, port, protocol } = url();
  return [host, hostname, `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`, name.split(' ')[0] ?? ''];
}
