/** Parsers for the text of a setting. On failure, `reason` is a sentence for the user. */
import { isIP } from 'node:net';
import { type Result, isClusterName } from '@starling/gossip/format';
import { canonicalIp, type HostPort } from './host-port.ts';
import { readDuration } from './units.ts';

const valid = <T>(value: T): Result<T> => ({ ok: true, value });
const invalid = (reason: string): Result<never> => ({ ok: false, reason });

/** `ip:port` or `[ipv6]:port`. Port 0 lets the system choose. */
export function readHostPort(text: string): Result<HostPort> {
  const match = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2] ?? '';
  const port = Number(match?.[3]);
  const family = isIP(host);
  if (family === 0 || (family === 6) !== (match?.[1] !== undefined))
    return invalid(`"${text}" is not an IP address and a port, such as 127.0.0.1:9740 or [::1]:9740`);
  return port > 65_535 ? invalid(`the port ${port} is above 65535`) : valid({ host: canonicalIp(host), port });
}

/** One or more IP addresses, without brackets. */
export function readIps(text: string): Result<readonly string[]> {
  const ips = text.split(',').map((part) => part.trim());
  const malformed = ips.find((ip) => isIP(ip) === 0);
  return malformed === undefined ? valid(ips) : invalid(`"${malformed}" is not an IP address`);
}

export const readSampleInterval = readDuration(200, 60_000);

export function readBoolean(text: string): Result<boolean> {
  const word = text.toLowerCase();
  return word === 'true' || word === 'false' ? valid(word === 'true') : invalid(`"${text}" is neither true nor false`);
}

export function readOneOf<const T extends string>(...choices: readonly T[]): (text: string) => Result<T> {
  return (text) => {
    const choice = choices.find((one) => one === text);
    return choice === undefined ? invalid(`"${text}" is not one of ${choices.join(', ')}`) : valid(choice);
  };
}

export function readRatio(text: string): Result<number> {
  const ratio = Number(text);
  return text.trim() !== '' && ratio > 0 && ratio <= 1
    ? valid(ratio)
    : invalid(`"${text}" is not a number above 0 and at most 1`);
}

export function readText(pattern: RegExp, description: string): (text: string) => Result<string> {
  return (text) => (pattern.test(text) ? valid(text) : invalid(`"${text}" is not ${description}`));
}

export const readPath = readText(/^[^\0]+$/, 'a path');

export function readClusterName(text: string): Result<string> {
  return isClusterName(text)
    ? valid(text)
    : invalid(`"${text}" is not a name of 1 to 63 characters (a-z, 0-9, and hyphens inside)`);
}

export const readLogLevel = readOneOf('fatal', 'error', 'warn', 'info', 'debug', 'trace');

export const readLogFormat = readOneOf('json', 'pretty');

/** `key=value,key=value`. */
export function readLabels(text: string): Result<Readonly<Record<string, string>>> {
  const labels: Record<string, string> = {};
  for (const pair of text.split(',').filter((part) => part.trim() !== '')) {
    const at = pair.indexOf('=');
    const key = pair.slice(0, at).trim();
    if (at < 1 || key === '') return invalid(`"${pair}" is not of the form key=value`);
    if (Object.hasOwn(labels, key)) return invalid(`"${key}" is given twice`);
    labels[key] = pair.slice(at + 1).trim();
  }
  return valid(labels);
}

/** Describes a label whose value looks like further labels, as in `zone=a rack=7`. Returns null if there is none. */
export function describeJoinedLabels(labels: Readonly<Record<string, string>>): string | null {
  const [key, value] = Object.entries(labels).find(([, text]) => /[\s;]/.test(text) && text.includes('=')) ?? [];
  return key === undefined ? null : `the label ${key} has the value "${value}". Separate labels with commas`;
}

/** Items separated by commas; possibly none. */
export function readList(text: string): Result<readonly string[]> {
  return valid(
    text
      .split(',')
      .map((part) => part.trim())
      .filter((part) => part !== ''),
  );
}

/** Reads the address at which people open the web UI. */
export function readPageUrl(text: string): Result<string> {
  const url = /^https?:\/\//.test(text) ? URL.parse(text) : null;
  return url === null || url.username + url.password !== '' || url.href.length > 200
    ? invalid('it is not an http:// or https:// address of at most 200 characters without a password')
    : valid(url.href);
}
