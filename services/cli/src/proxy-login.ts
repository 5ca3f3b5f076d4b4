/** The credentials of a command: the login that a reverse proxy asks for, and the token of the gateway behind the proxy. */
import { tokenHeader } from '@starling/contract';
import { readTextFile } from '@starling/runtime';
import type { SavedGateway } from './saved-gateway.ts';
import { CommandError } from './usage.ts';

/** Logins from `--url`, by origin. They are kept apart from the address, because commands print the address. */
const loginsByOrigin = new Map<string, Buffer>();

export function rememberLogin({ origin, username, password }: URL): void {
  if (username === '' && password === '') return;
  // A URL holds only ASCII. A percent sign without two hexadecimal digits is a character of the password.
  const decoded = `${username}:${password}`.replaceAll(/%([0-9a-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  loginsByOrigin.set(origin, Buffer.from(decoded, 'latin1'));
}

export const tokenPattern = /^[!-~]+$/;

type Credentials = Pick<SavedGateway, 'token' | 'login'>;

/** Returns the credentials from the environment and from `--url`. @throws CommandError */
export function givenCredentials(url: string): Credentials {
  // Secrets come from files, because other users of a machine can read command lines.
  const read = (variable: string, form: RegExp, content: string): string | undefined =>
    process.env[variable] ? readSecretFile(variable, process.env[variable], form, content) : undefined;
  return {
    token: read('STARLING_GATEWAY_TOKEN_FILE', tokenPattern, 'the token'),
    login:
      loginsByOrigin.get(new URL(url).origin)?.toString() ??
      read('STARLING_GATEWAY_LOGIN_FILE', /^[^:\n]+:.*$/, 'one line user:password'),
  };
}

/** Returns the headers that prove who sends a request to the gateway at `url`. @throws CommandError */
export function credentialHeaders(url: string, saved: Credentials = {}): Record<string, string> {
  const { token = saved.token, login = saved.login } = givenCredentials(url);
  if (login === undefined) return token === undefined ? {} : { authorization: `Bearer ${token}` };
  // A password in --url may have escapes that are no UTF-8, so its bytes are sent as they are.
  const bytes = loginsByOrigin.get(new URL(url).origin) ?? Buffer.from(login);
  const authorization = `Basic ${bytes.toString('base64')}`;
  return token === undefined ? { authorization } : { authorization, [tokenHeader]: token };
}

/** `source` is the variable or the flag that names the file. @throws CommandError */
export function readSecretFile(source: string, path: string, form: RegExp, content: string): string {
  let secret: string;
  try {
    secret = readTextFile(path).trim();
  } catch (error) {
    throw new CommandError(`${source} cannot be read: ${(error as Error).message}`);
  }
  if (!form.test(secret)) throw new CommandError(`${source}: ${path} must hold only ${content}.`);
  return secret;
}

/** The response members that commands use, common to the built-in `Response` and undici's `Response`. */
export type HttpAnswer = Pick<Response, 'ok' | 'status' | 'redirected' | 'url' | 'text'> & {
  readonly headers: Pick<Headers, 'get'>;
};

/** Explains an answer that did not come from a gateway, if a proxy is its likely sender. Returns null otherwise. */
export function describeProxyAnswer(url: string, response: HttpAnswer, hasSentLogin: boolean): string | null {
  const { status, headers } = response;
  const location = headers.get('location') ?? '';
  const bypass = 'or reach the gateway without the proxy, for example with "ssh -L"';
  if (status === 401 && hasSentLogin) return `The proxy at ${url} rejects the login. Check the user and the password.`;
  if (status === 401 || status === 407)
    return `A proxy at ${url} asks for a login. Write user:password into a file and name it in STARLING_GATEWAY_LOGIN_FILE, ${bypass}.`;
  if (status === 403) return `A proxy at ${url} denies the request (status 403). Check its rules, ${bypass}.`;
  if (status >= 502 && status <= 504)
    return `A proxy at ${url} cannot reach the gateway (status ${status}). Is the gateway running?`;
  const isRedirect = status >= 300 && status < 400 && URL.canParse(location, url);
  if (!isRedirect && !response.redirected) return null;
  // The query of a redirect may hold a secret.
  const { origin, pathname } = new URL(isRedirect ? location : response.url, url);
  const address = `${origin}${pathname}`;
  return pathname.includes('/v1/')
    ? `${url} redirects to ${address.replace(/\/v1\/.*/, '')}. Use that address in --url.`
    : `${url} redirects to ${address}, probably a login page. A command cannot log in there: exempt /v1/ in the proxy and use the token, ${bypass}.`;
}

/** Replaces the user and the password in every address of a message. */
export function withoutLogins(message: string): string {
  return message.replaceAll(/(?<=:\/\/)[^\s/:@]*:\S*@/g, '...@');
}
