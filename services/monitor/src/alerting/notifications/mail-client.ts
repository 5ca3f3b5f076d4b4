/** Delivers mail over SMTP. nodemailer is loaded only for the first mail, because it takes 13 MiB of memory. */
import { connect, type LookupFunction, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { mailTimeoutMs } from '@starling/monitor/api';
import { DeliveryError } from './delivery-queue.ts';
import { excerptWithout } from './excerpt.ts';
import type { MailAddress } from './mail-address.ts';
import type { ReceiverRequest } from '../../core/feature/receiver-transport.ts';
import {
  addressTimeoutMs,
  type TrustOptions,
  trustedContext,
  untrustedAdvice,
} from '../../platform/probes/trusted-context.ts';

export interface MailClientOptions extends TrustOptions {
  readonly timeoutMs?: number;
  readonly lookup?: LookupFunction;
}

/** The fields that nodemailer adds to its errors. */
interface SmtpError extends Error {
  readonly code?: string;
  readonly command?: string;
  readonly response?: string;
  readonly responseCode?: number;
}

export class MailClient {
  readonly #options: MailClientOptions;
  readonly #sockets = new Set<Socket>();
  #secureContext: SecureContext | undefined;

  constructor(options: MailClientOptions) {
    this.#options = options;
  }

  /**
   * Loads nodemailer in advance. Loading it at send time could delay a notification until another node sends it too.
   */
  prepare(): void {
    import('nodemailer').catch(() => undefined);
  }

  /**
   * Sends a mail. Returns null if all recipients were accepted, and otherwise why some were rejected. The caller must
   * not repeat such a mail for all, since the other recipients would get it twice.
   * @param onDeferred is called with the recipients that were rejected only for now, as by greylisting
   * @throws DeliveryError, whose message contains no password and no mailbox
   */
  async send(
    address: MailAddress,
    mail: ReceiverRequest,
    onDeferred?: (recipients: string[]) => void,
  ): Promise<string | null> {
    const { createTransport } = await import('nodemailer');
    const { host, port, tls, login, from, to, greeting } = address;
    // Open the socket here instead of in nodemailer, so that it uses our DNS lookup and can be destroyed at the
    // deadline.
    const { lookup } = this.#options;
    const socket = connect({
      host,
      port,
      lookup,
      autoSelectFamily: true,
      autoSelectFamilyAttemptTimeout: addressTimeoutMs,
    });
    this.#sockets.add(socket.on('error', () => undefined));
    const deliver = async (): Promise<string | null> => {
      await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject));
      const transport = createTransport({
        host,
        port,
        connection: socket,
        secure: tls === 'implicit',
        requireTLS: tls === 'required',
        ignoreTLS: tls === 'off',
        tls: { secureContext: (this.#secureContext ??= trustedContext(this.#options)) },
        ...(login !== null && { auth: { user: login.user, pass: login.password } }),
        ...(greeting !== null && { name: greeting }),
      });
      const { subject = '', 'message-id': messageId, ...headers } = mail.headers;
      const { rejected, rejectedErrors } = await transport.sendMail({
        from: { name: 'Starling', address: from },
        to: to.map((recipient) => ({ name: '', address: recipient })),
        subject,
        ...(messageId !== undefined && { messageId }),
        headers,
        text: mail.body,
      });
      if (rejected.length === 0) return null;
      const deferred = (rejectedErrors ?? []).flatMap(
        ({ responseCode = 0, recipient }) => (responseCode < 500 && recipient) || [],
      );
      if (deferred.length > 0) onDeferred?.(deferred);
      const answer = excerptOf(rejectedErrors?.[0]?.response ?? '', address);
      return `the server rejects ${rejected.length} of ${to.length} recipients: ${answer}`;
    };
    const deadline = AbortSignal.timeout(this.#options.timeoutMs ?? mailTimeoutMs);
    const timeout = new Promise<never>((_, reject) =>
      deadline.addEventListener('abort', () => reject(new DeliveryError('no answer in time'))),
    );
    try {
      return await Promise.race([deliver(), timeout]);
    } catch (error) {
      throw error instanceof DeliveryError ? error : toDeliveryError(error as SmtpError, address);
    } finally {
      this.#sockets.delete(socket);
      socket.destroy();
    }
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

/**
 * Converts an SMTP error to a readable error. Reply codes 5xx are permanent, and 4xx are temporary (RFC 5321, 4.2.1).
 */
function toDeliveryError(error: SmtpError, address: MailAddress): DeliveryError {
  const { code = '', command, response, responseCode, message } = error;
  if (command === 'STARTTLS' && responseCode !== undefined)
    return new DeliveryError(
      'the server does not offer STARTTLS: use smtps://, or add &tls=off to send in clear text',
      {
        isLasting: responseCode >= 500,
      },
    );
  const login = address.hasEscapedPassword ? 'login (write a literal % in the password as %25)' : 'login';
  if (responseCode !== undefined)
    return new DeliveryError(
      `the server rejects the ${code === 'EAUTH' ? login : 'mail'}: ${excerptOf(response ?? '', address)}`,
      { isLasting: responseCode >= 500 },
    );
  if (/self.signed|unable to (verify|get)/i.test(message))
    return new DeliveryError(
      `its certificate is not trusted: ${untrustedAdvice}${address.tls === 'offered' ? ', or add &tls=off' : ''}`,
    );
  if (/wrong version number/i.test(message))
    return new DeliveryError('this port does not begin with TLS: use smtp:// instead of smtps://', { isLasting: true });
  return new DeliveryError('syscall' in error || message === '' ? code : excerptOf(message, address));
}

/**
 * Returns an excerpt of a mail server's reply without mailboxes and passwords, because it is published to all nodes.
 */
function excerptOf(text: string, { login, from, to }: MailAddress): string {
  return excerptWithout(text, [from, ...to, login?.user ?? '', login?.password ?? '']);
}
