/**
 * Finds out which published ports of containers speak HTTP. The usual web ports are taken at their word, the ports of
 * well-known other protocols are never touched, and any other port is asked once (platform/probes/protocol-exchange.ts).
 */
import type { Entrance } from '../../records/entrances/record.ts';
import type { ListedContainer, TcpPort } from '../../machine/engine-api.ts';
import type { ProbeResult, Probes } from '../../platform/probes/probes.ts';

export interface WebPort extends Pick<TcpPort, 'port' | 'address'> {
  readonly hasTls: boolean;
}

type Container = Pick<ListedContainer, 'unit' | 'imageId' | 'tcpPorts'>;
type Protocol = 'http' | 'https' | 'other';

/**
 * The registered ports of mail, file transfer, remote access, name and directory services, databases, brokers and log
 * collectors, and of printers, which would print the question. Port 9100 is also the usual port of a metrics exporter.
 */
const otherProtocols: ReadonlySet<number> = new Set([
  21, 22, 23, 25, 53, 88, 110, 111, 139, 143, 389, 445, 465, 502, 514, 515, 554, 587, 601, 631, 636, 853, 873, 993, 995,
  1080, 1194, 1433, 1521, 1883, 1935, 2003, 2049, 2181, 2222, 3306, 3389, 3478, 4190, 4222, 5044, 5060, 5061, 5140,
  5222, 5269, 5432, 5671, 5672, 5900, 6379, 6432, 6514, 6881, 7687, 8883, 9042, 9092, 9100, 9101, 9102, 9300, 11211,
  22000, 24224, 25565, 26379, 27017, 51413,
]);
/** A container with more ports has published a range, as servers for passive FTP, media and games do. */
export const maxAskedPorts = 20;
const maxQuestionsAtOnce = 8;
const timeoutMs = 4_000;
/** Docker's proxy closes a connection while the program is still starting, so a port without an answer is asked again. */
const retryDelaysMs = [20_000, 80_000, 300_000, 1_800_000];

interface Question {
  readonly attempts: number;
  /** Infinite while the question is open, and after the last attempt. */
  dueAtMs: number;
}

export class PublishedPorts {
  readonly #probes: Pick<Probes, 'probe'>;
  readonly #nowMs: () => number;
  /** Whether each web port has TLS, by its service and port. A new image that fails must not end the entrance. */
  readonly #webPorts = new Map<string, boolean>();
  /** The ports that have not turned out to speak HTTP, by their service, port and image. */
  readonly #questions = new Map<string, Question>();
  #openCount = 0;

  constructor(probes: Pick<Probes, 'probe'>, nowMs: () => number) {
    this.#probes = probes;
    this.#nowMs = nowMs;
  }

  /** Takes over the answers of the node's previous run, since a service that is down cannot answer again. */
  restore(entrances: readonly Entrance[]): void {
    for (const { declaredBy, backend, port, usesTls } of entrances)
      if (backend === '') this.#webPorts.set(`${declaredBy} ${port}`, usesTls);
  }

  webPortsOf({ unit, tcpPorts }: Container): WebPort[] {
    return tcpPorts.flatMap(({ port, containerPort, address }) => {
      const hasTls = isUsualWebPort(containerPort) ? containerPort === 443 : this.#webPorts.get(`${unit} ${port}`);
      return hasTls === undefined ? [] : { port, hasTls, address };
    });
  }

  /** Returns true if the container has published too many ports to ask them. */
  hasTooManyPorts({ tcpPorts }: Container): boolean {
    return tcpPorts.length > maxAskedPorts;
  }

  /** Forgets the ports of all other containers. */
  keepOnly(containers: readonly (Omit<Container, 'imageId'> & Partial<Container>)[]): void {
    const keys = new Set(
      containers.flatMap(({ unit, imageId, tcpPorts }) =>
        tcpPorts.flatMap(({ port }) => [`${unit} ${port}`, `${unit} ${port} ${imageId}`]),
      ),
    );
    for (const map of [this.#webPorts, this.#questions])
      for (const key of map.keys()) if (!keys.has(key)) map.delete(key);
  }

  /** Asks the ports whose protocol is unknown. Resolves to true if one of them speaks HTTP. */
  async ask(containers: readonly Container[]): Promise<boolean> {
    const asking = containers
      .filter((container) => !this.hasTooManyPorts(container))
      .flatMap((container) => container.tcpPorts.map((port) => this.#askIfDue(container, port)));
    return (await Promise.all(asking)).includes(true);
  }

  async #askIfDue({ unit, imageId }: Container, published: TcpPort): Promise<boolean> {
    const { port, containerPort } = published;
    const key = `${unit} ${port}`;
    if (isUsualWebPort(containerPort) || otherProtocols.has(containerPort) || this.#webPorts.has(key)) return false;
    const { attempts = 0, dueAtMs = 0 } = this.#questions.get(`${key} ${imageId}`) ?? {};
    if (this.#nowMs() < dueAtMs || this.#openCount >= maxQuestionsAtOnce) return false;
    const question: Question = { attempts: attempts + 1, dueAtMs: Number.POSITIVE_INFINITY };
    this.#questions.set(`${key} ${imageId}`, question);
    this.#openCount += 1;
    const protocol = await this.#protocolOf(published).finally(() => (this.#openCount -= 1));
    if (protocol === undefined)
      question.dueAtMs = this.#nowMs() + (retryDelaysMs[attempts] ?? Number.POSITIVE_INFINITY);
    if (protocol === undefined || protocol === 'other') return false;
    this.#webPorts.set(key, protocol === 'https');
    return true;
  }

  /** Returns undefined if the port has not answered. */
  async #protocolOf({ port, containerPort, address }: TcpPort): Promise<Protocol | undefined> {
    const target = { protocol: 'tcp', host: address ?? '127.0.0.1', port, path: '' } as const;
    const { outcome, status } = await this.#probes.probe({ target, timeoutMs, asksForHttp: true });
    // A server with TLS answers plain text with an alert or with status 400, or closes the connection as at port 8443.
    const mayHaveTls =
      outcome === 'tls-failed' || status === 400 || (outcome === 'no-http' && containerPort % 1_000 === 443);
    const askWithTls = (): Promise<ProbeResult> =>
      this.#probes.probe({
        target: { ...target, protocol: 'https', path: '/' },
        timeoutMs,
        toleratesCertificate: true,
      });
    if (mayHaveTls && (await askWithTls()).status > 0) return 'https';
    if (status > 0) return 'http';
    return outcome === 'bad-response' || outcome === 'tls-failed' ? 'other' : undefined;
  }
}

export function isUsualWebPort(port: number): boolean {
  return port === 80 || port === 443;
}
