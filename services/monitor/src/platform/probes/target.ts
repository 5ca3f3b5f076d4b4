/** Parses the URL that a probe asks for. */
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { isAllowedAddress } from './address-guard.ts';
import { checkTypes } from './check-types.ts';

export const dnsTypes = ['A', 'AAAA', 'CNAME', 'MX', 'NS', 'SRV', 'TXT'] as const;

export interface CheckTarget {
  readonly protocol: keyof typeof checkTypes;
  /**
   * The target's host name, or its IP address without brackets. A DNS check names its server here, or leaves the field
   * empty to use the machine's resolvers.
   */
  readonly host: string;
  readonly port: number;
  /** For an HTTP check, the URL's path with its query. For a DNS check, the name to resolve. */
  readonly path: string;
  readonly dnsType?: (typeof dnsTypes)[number];
}

export const urlExamples = 'https://shop.example/health, tcp://db-1:5432, tls://mail.example:993 or dns:shop.example';

/** Parses a check's URL, or returns an error message. The message never quotes the URL, which may contain a secret. */
export function parseTarget(text: string): CheckTarget | string {
  const url = URL.canParse(text) ? new URL(text) : null;
  const protocol = url?.protocol.slice(0, -1) ?? '';
  if (url === null || !isProtocol(protocol) || /\s/.test(text)) return `must be a URL, such as ${urlExamples}`;
  if (url.username + url.password !== '') return 'must not contain a password, because every node can read the policy';
  // Parse the host as part of an HTTP URL, because `URL` normalizes case, Unicode and forms such as 0x7f.1 only for
  // HTTP.
  const httpUrl = `http://${url.hostname}`;
  const host = URL.canParse(httpUrl) ? new URL(httpUrl).hostname.replace(/^\[|\]$/g, '') : '';
  if (isIP(host) !== 0 && !isAllowedAddress(host))
    return 'names a link-local, multicast or metadata address, which checks never contact';
  const port = url.port === '' ? checkTypes[protocol].defaultPort : Number(url.port);
  if (protocol === 'dns') return parseDnsTarget(url, host, port);
  if (host === '') return `needs a host, as in ${urlExamples}`;
  if (port === 0) return 'needs a port, as in tcp://db-1:5432';
  const path = url.pathname + url.search;
  if (!protocol.startsWith('http') && path !== '' && path !== '/') return `takes no path after ${protocol}://`;
  return { protocol, host, port, path };
}

/** Parses the URL of a DNS check: `dns:name` or `dns://server/name?type=MX` (RFC 4501), and also `dns://name`. */
function parseDnsTarget(url: URL, host: string, port: number): CheckTarget | string {
  const path = url.pathname.replace(/^\//, '');
  const server = path === '' ? '' : host;
  const name = path === '' ? host : path.includes('%') ? domainToASCII(path) : path;
  if (!/^[\w.-]+$/.test(name) || isIP(name) !== 0 || (path === '' && url.port !== ''))
    return 'needs a name to ask for, as in dns:shop.example or dns://10.0.0.2/shop.example';
  const dnsType = dnsTypes.find((type) => `?TYPE=${type}` === (url.search || '?type=A').toUpperCase());
  if (dnsType === undefined) return `takes only ?type= with one of ${dnsTypes.join(', ')}`;
  return { protocol: 'dns', host: server, port, path: name, dnsType };
}

function isProtocol(text: string): text is CheckTarget['protocol'] {
  return Object.hasOwn(checkTypes, text);
}
