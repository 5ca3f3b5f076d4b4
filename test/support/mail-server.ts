/** A real SMTP server on loopback, which parses the mails that it accepts. */
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import PostalMime, { type Email } from 'postal-mime';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { onTestFinished } from 'vitest';
import type { TestAuthority } from './authority.ts';

export const mailModes = ['STARTTLS', 'implicit TLS', 'relay'] as const;
export type MailMode = (typeof mailModes)[number];
export type ReceivedMail = Email & { recipients: string[]; isEncrypted: boolean; user: unknown; greeting: string };

const user = 'alerts@example.org';
const password = 'p@ss #word';

/** The server closes when the test ends. Its `address` lacks only the query. */
export async function serveMail(mode: MailMode, authority: TestAuthority, options: SMTPServerOptions = {}) {
  const { cert, key } = await authority.issue([], { ips: ['127.0.0.1'] });
  const mails: ReceivedMail[] = [];
  const server = new SMTPServer({
    cert,
    key,
    secure: mode === 'implicit TLS',
    disabledCommands: mode === 'relay' ? ['AUTH', 'STARTTLS'] : [],
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth: (login, _session, done) =>
      login.username === user && login.password === password
        ? done(null, { user })
        : done(new Error(`No such login: ${login.username} ${login.password}`)),
    onData: (stream, session, done) =>
      void buffer(stream).then(async (bytes) => {
        mails.push({
          ...(await PostalMime.parse(bytes)),
          recipients: session.envelope.rcptTo.map(({ address }) => address),
          isEncrypted: session.secure,
          user: session.user,
          greeting: session.hostNameAppearsAs,
        });
        done();
      }),
    ...options,
  });
  server.on('error', () => undefined);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => new Promise<void>((resolve) => server.close(resolve)));
  const { port } = server.server.address() as AddressInfo;
  const login = mode === 'relay' ? '' : `${user}:${encodeURIComponent(password)}@`;
  return { mails, port, address: `${mode === 'implicit TLS' ? 'smtps' : 'smtp'}://${login}127.0.0.1:${port}` };
}
