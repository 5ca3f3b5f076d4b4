/** Delivers a notification over HTTP or SMTP, with the configured extra headers and CA certificates. */
import { isLoopbackName } from '@starling/contract';
import { type AddressMemory, readTextFile } from '@starling/runtime';
import { FeatureStartError } from '@starling/telemetry/feature';
import { isPrivateAddress } from '@starling/runtime/private-addresses';
import { DeliveryError } from './delivery-queue.ts';
import { type HeadersByName, parseHeaders } from './headers-file.ts';
import { readAuthorities } from '../../platform/probes/trusted-context.ts';
import { HttpClient } from './http-client.ts';
import { isMailUrl, type MailAddress, readMailAddress } from './mail-address.ts';
import { MailClient } from './mail-client.ts';
import { MovedChats } from './moved-chats.ts';
import { reaches } from './reach.ts';
import { keepAddressesFresh, openReceiverAddresses } from './receiver-addresses.ts';
import type {
  ChatMoves,
  Destination,
  NamedAddress,
  ReceiverContext,
  ReceiverRequest,
  ReceiverTransport,
} from '../../core/feature/receiver-transport.ts';

/** The pauses between the attempts for a deferred recipient. Greylisting usually lasts 1 to 15 minutes. */
const mailRetriesMs = [0.5, 1, 2, 4, 8, 15, 30, 60, 120].map((minutes) => minutes * 60_000);
const maxDeferredMails = 100;

/** @throws FeatureStartError if the headers file, the CA file or a proxy variable is invalid */
export const openReceiverClient = (context: ReceiverContext): ReceiverTransport => new ReceiverClient(context);

class ReceiverClient implements ReceiverTransport {
  readonly #context: ReceiverContext;
  readonly #addresses: readonly NamedAddress[];
  readonly #http: HttpClient;
  readonly #mail: MailClient;
  readonly #memory: AddressMemory;
  readonly #movedChats: MovedChats;
  readonly #partialFailures = new Map<string, string | null>();
  #headers: HeadersByName;
  #deferredMails = 0;

  constructor(context: ReceiverContext) {
    const { notify, notifyHeartbeat, notifyCaFile, notifyHeadersFile } = context.settings;
    this.#context = context;
    this.#addresses = [...notify, ...(notifyHeartbeat === null ? [] : [notifyHeartbeat])];
    for (const { name, warning } of notify) this.#partialFailures.set(name, warning ?? null);
    this.#headers = atStart(`STARLING_NOTIFY_HEADERS_FILE, ${notifyHeadersFile ?? ''}`, () => this.#readHeaders());
    const authorities =
      notifyCaFile === null
        ? undefined
        : atStart(`STARLING_NOTIFY_CA_FILE, ${notifyCaFile}`, () => readAuthorities(notifyCaFile));
    const memory = openReceiverAddresses(context);
    const userAgent = `Starling/${context.self.version}`;
    const options = { environment: process.env, authorities, userAgent, lookup: memory.lookup };
    this.#http = atStart('Notifications', () => new HttpClient(options));
    this.#memory = memory;
    this.#movedChats = new MovedChats(context);
    this.#mail = new MailClient(options);
    const hosts = [...this.#addresses.map(({ url }) => url().hostname), ...this.#http.proxyHosts];
    if (context.settings.probes) keepAddressesFresh(memory, hosts, context.scheduler);
  }

  async send(sink: Destination, request: ReceiverRequest): Promise<void> {
    const url = sink.url();
    const secretHeaders = this.#headersOf(sink);
    if (isMailUrl(url)) {
      const address = readMailAddress(url);
      if (!address.ok) throw new DeliveryError(address.reason);
      const mail = { ...request, headers: { ...request.headers, ...secretHeaders } };
      return this.#sendMail(sink, address.value, mail, 0);
    }
    const { moves, mayAnswerWithPage } = sink.receiver;
    try {
      if (moves === undefined) await this.#http.send({ ...request, url, secretHeaders, mayAnswerWithPage });
      else await this.#sendToChat(sink, request, moves, secretHeaders);
    } catch (error) {
      // The answer "404 page not found" would hide what is wrong with the address.
      const warning = this.partialFailure(sink.name);
      if (warning === null || !(error instanceof DeliveryError) || !error.isLasting) throw error;
      throw new DeliveryError(`${warning} (${error.message})`, { isLasting: true });
    }
    // The address works despite its warning, for example because a reverse proxy adds the topic.
    this.#partialFailures.delete(sink.name);
    if (request.next !== undefined) await this.send(sink, request.next);
  }

  call(address: NamedAddress): Promise<void> {
    return this.#http.send({ url: address.url(), secretHeaders: this.#headersOf(address), mayAnswerWithPage: true });
  }

  async reaches(sink: Destination): Promise<boolean> {
    // A direct connection says nothing about the way through a proxy.
    const mayUseProxy = !isMailUrl(sink.url()) && this.#http.proxyHosts.length > 0;
    return (mayUseProxy ? this.#http.reaches(sink.url()) : reaches(sink.url(), this.#memory.lookup)).catch(() => true);
  }

  isLocal(sink: Destination): boolean {
    const host = sink.url().hostname.replace(/^\[(.*)\]$/, '$1');
    return isLoopbackName(host) || [host, ...this.#memory.recall(host)].some(isPrivateAddress);
  }

  partialFailure(name: string): string | null {
    return this.#partialFailures.get(name) ?? null;
  }

  prepare(): void {
    for (const { url } of this.#addresses) (isMailUrl(url()) ? this.#mail : this.#http).prepare();
  }

  async close(): Promise<void> {
    this.#mail.close();
    await this.#http.close();
  }

  /** Sends to the last known id of a chat, and once more if the answer names a new id. */
  async #sendToChat(
    sink: Destination,
    request: ReceiverRequest,
    { newIdIn, redirect }: ChatMoves,
    secretHeaders: Readonly<Record<string, string>> | undefined,
  ): Promise<void> {
    const url = sink.url();
    const sendTo = (id: string | undefined): Promise<void> =>
      this.#http.send({ ...(id === undefined ? { ...request, url } : redirect(request, url, id)), secretHeaders });
    try {
      await sendTo(await this.#movedChats.idOf(url));
    } catch (error) {
      const id = error instanceof DeliveryError ? newIdIn(error.answer()) : null;
      if (id === null) throw error;
      await this.#movedChats.remember(url, id);
      this.#context.log.info({ sink: sink.name }, 'The chat has a new id, which this node uses from now on');
      await sendTo(id);
    }
  }

  /** Sends a mail, and repeats it later for the recipients that the server has rejected only for now. */
  async #sendMail(sink: Destination, address: MailAddress, mail: ReceiverRequest, attempt: number): Promise<void> {
    const retry = (to: readonly string[]): void => {
      const delayMs = mailRetriesMs[attempt];
      if (delayMs === undefined || this.#deferredMails >= maxDeferredMails) return;
      this.#deferredMails++;
      this.#context.scheduler.after(delayMs, () => {
        this.#deferredMails--;
        return this.#sendMail(sink, { ...address, to }, mail, attempt + 1);
      });
    };
    try {
      const failure = await this.#mail.send(address, mail, retry);
      // A mail that arrives says nothing about an earlier mail that some recipient still lacks.
      if (failure !== null || this.#deferredMails === 0) this.#partialFailures.set(sink.name, failure);
    } catch (error) {
      if (attempt === 0 || !(error instanceof DeliveryError)) throw error;
      this.#partialFailures.set(sink.name, error.message);
      if (!error.isLasting) retry(address.to);
    }
  }

  #headersOf({ name }: NamedAddress): Readonly<Record<string, string>> | undefined {
    try {
      this.#headers = this.#readHeaders();
    } catch (error) {
      const reason = (error as Error).message;
      this.#context.log.warn({ reason }, 'Headers file unusable; the previous headers stay in use');
    }
    return this.#headers.get(name);
  }

  #readHeaders(): HeadersByName {
    const { notifyHeadersFile } = this.#context.settings;
    return parseHeaders(notifyHeadersFile === null ? '' : readTextFile(notifyHeadersFile), this.#addresses);
  }
}

function atStart<T>(subject: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new FeatureStartError(`${subject}: ${(error as Error).message}`);
  }
}
