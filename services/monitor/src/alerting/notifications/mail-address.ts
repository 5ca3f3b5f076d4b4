/**
 * Parses a mail address such as `smtp://user:password@mail.example.org?to=ops@example.org`. Errors never quote its
 * values.
 */
import { unescape } from 'node:querystring';
import type { Result } from '@starling/gossip';

export interface MailAddress {
  readonly host: string;
  readonly port: number;
  /**
   * How the connection is encrypted. `implicit`: TLS from the first byte. `required`: always STARTTLS. `offered`:
   * STARTTLS if the server offers it.
   */
  readonly tls: 'implicit' | 'required' | 'offered' | 'off';
  readonly login: { readonly user: string; readonly password: string } | null;
  /** True if the password has an escape such as `%56`, which its owner may have meant literally. */
  readonly hasEscapedPassword?: true;
  readonly from: string;
  readonly to: readonly string[];
  /** The host name to send in the SMTP greeting (EHLO). If null, nodemailer chooses a valid name. */
  readonly greeting: string | null;
}

const parameterNames = ['to', 'from', 'tls', 'helo'];
const maxRecipients = 50;
const mailbox = /^[^\s@<>,;"\p{Cc}]+@[^\s@<>,;"\p{Cc}]+$/u;
const ports = { relay: 25, implicitTls: 465, submission: 587 } as const;

export function isMailUrl({ protocol }: URL): boolean {
  return protocol === 'smtp:' || protocol === 'smtps:';
}

// oxlint-disable-next-line complexity
export function readMailAddress(url: URL): Result<MailAddress> {
  const fail = (reason: string): Result<MailAddress> => ({ ok: false, reason });
  if (url.hostname === '' || url.pathname.length > 1 || url.hash !== '')
    return fail('a mail address has the form smtp://user:password@server?to=ops@example.org');
  const parameters = parametersOf(url);
  if ([...parameters.keys()].some((name) => !parameterNames.includes(name)))
    return fail(`a mail address takes only the parameters ${parameterNames.join(', ')}`);
  const repeated = parameterNames.find((name) => name !== 'to' && (parameters.get(name)?.length ?? 0) > 1);
  if (repeated !== undefined) return fail(`${repeated}= is given more than once`);

  const to = (parameters.get('to') ?? []).flatMap((list) => list.split(/[,;]/)).map((recipient) => recipient.trim());
  const [firstRecipient] = to;
  if (firstRecipient === undefined || to.length > maxRecipients || !to.every((recipient) => mailbox.test(recipient)))
    return fail(`a mail address needs 1 to ${maxRecipients} recipients, as in ?to=ops@example.org,lab@example.org`);

  const login = url.username === '' ? null : { user: unescape(url.username), password: unescape(url.password) };
  if ((url.username === '') !== (url.password === '')) return fail('the login needs both a user and a password');
  // Send from the login's own mailbox by default, since most providers accept no other sender address.
  const from =
    parameters.get('from')?.[0] ?? (login !== null && mailbox.test(login.user) ? login.user : firstRecipient);
  if (!mailbox.test(from)) return fail('from= takes one mailbox, such as starling@example.org');

  const greeting = parameters.get('helo')?.[0] ?? null;
  if (greeting !== null && !/^[\w.:[\]-]{1,253}$/.test(greeting)) return fail('helo= takes a host name');

  const hasImplicitTls = url.protocol === 'smtps:' || Number(url.port) === ports.implicitTls;
  const chosenTls = parameters.get('tls')?.[0];
  if (chosenTls !== undefined && (hasImplicitTls || (chosenTls !== 'required' && chosenTls !== 'off')))
    return fail('tls= takes "required" or "off", and does not apply to smtps:// or port 465');
  // A password is never sent in clear text unless the operator asks for that.
  const tls = hasImplicitTls ? 'implicit' : (chosenTls ?? (login === null ? 'offered' : 'required'));
  const defaultPort = hasImplicitTls ? ports.implicitTls : login === null ? ports.relay : ports.submission;
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const address = { host, port: Number(url.port || defaultPort), tls, login, from, to, greeting } as const;
  return { ok: true, value: /%[\da-f]{2}/i.test(url.password) ? { ...address, hasEscapedPassword: true } : address };
}

/** Parses a URL's query. Unlike URLSearchParams, this keeps the plus sign in `ops+alerts@example.org`. */
function parametersOf({ search }: URL): ReadonlyMap<string, readonly string[]> {
  const parameters = new Map<string, string[]>();
  for (const pair of search.slice(1).split('&')) {
    if (pair === '') continue;
    const [name = '', ...value] = pair.split('=');
    parameters.set(name, [...(parameters.get(name) ?? []), unescape(value.join('='))]);
  }
  return parameters;
}
