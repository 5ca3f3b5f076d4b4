/** A made-up network namespace, whose client sends a request to each of its servers every two seconds. */

export type Outcome = 'pooled' | 'short' | 'refused' | 'dropped';

const requestEveryMs = 2_000;

export class MadeUpNamespace {
  /** The outcome of the requests to each `ADDRESS:PORT`. A test may change it at any time. */
  readonly calls = new Map<string, Outcome>();
  ports: readonly number[] = [];
  /** The number of requests that have had no answer at the first port. Meanwhile, the short calls stay open too. */
  heldRequests = 0;
  /** True if the first port has an open connection whose last request was answered at once. */
  hasPromptClient = false;
  /** The addresses of the clients whose short connections this namespace closes first, at its first port. */
  shortClients: readonly string[] = [];
  tableReads = 0;
  readonly #nowMs: () => number;
  readonly #servedAtMs = new Map<string, number>();
  readonly #counts = { opened: 0, failed: 0, retransmitted: 0 };
  #updatedAtMs: number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#updatedAtMs = nowMs();
  }

  /** Counts the requests since the previous call. Call this method before a change of `calls`. */
  update(): void {
    const requests = (this.#nowMs() - this.#updatedAtMs) / requestEveryMs;
    this.#updatedAtMs = this.#nowMs();
    for (const [server, outcome] of this.calls) {
      if (outcome !== 'pooled') this.#counts.opened += requests;
      if (outcome === 'short') this.#servedAtMs.set(server, this.#nowMs());
      if (outcome === 'refused') this.#counts.failed += requests;
      if (outcome === 'dropped') this.#counts.retransmitted += 2 * requests;
    }
  }

  snmp(): string {
    this.update();
    const values = Object.values(this.#counts).map(Math.floor).join(' ');
    return `Icmp: InMsgs InDestUnreachs\nIcmp: 0 0\nTcp: ActiveOpens AttemptFails RetransSegs OutRsts\nTcp: ${values} 0\n`;
  }

  tcp(): string {
    this.update();
    this.tableReads++;
    const lines = this.ports.map((listening) => line(listening, '0.0.0.0:0', 10));
    const [port = 0] = this.ports;
    for (let i = 0; i < this.heldRequests; i++)
      lines.push(`${line(port, `10.0.0.9:${41_000 + i}`, 1)} 1 00000000feb0a92e 20 4 30 10 -1`);
    if (this.hasPromptClient) lines.push(`${line(port, '10.0.0.8:41000', 1)} 1 00000000feb0a92e 20 4 31 10 -1`);
    for (const client of this.shortClients) lines.push(line(port, `${client}:42000`, 6, 3, 59_000));
    for (const [server, outcome] of this.calls) {
      if (outcome === 'pooled' || (outcome === 'short' && this.heldRequests > 0)) lines.push(line(40_000, server, 1));
      if (outcome === 'dropped') lines.push(line(40_001, server, 2, 1, 1_000));
      const leftMs = (this.#servedAtMs.get(server) ?? Number.NEGATIVE_INFINITY) + 59_000 - this.#nowMs();
      if (leftMs > 0) lines.push(line(40_002, server, 6, 3, leftMs));
    }
    return ['  sl  local_address rem_address   st', ...lines].join('\n');
  }
}

function line(localPort: number, server: string, state: number, timer = 0, timerMs = 0): string {
  const hex = (value: number, digits: number): string => Math.round(value).toString(16).padStart(digits, '0');
  const [address = '', port] = server.split(':');
  const remote = Buffer.from(address.split('.').map(Number)).reverse().toString('hex');
  const timers = `${hex(timer, 2)}:${hex(timerMs / 10, 8)} ${hex(Number(timer === 1), 8)}`;
  return `0: 0100000A:${hex(localPort, 4)} ${remote}:${hex(Number(port), 4)} ${hex(state, 2)} 00000000:00000000 ${timers} 0 0 7`;
}
