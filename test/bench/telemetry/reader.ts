/** Asks a node or Prometheus for the programs' numbers, over plain HTTP on a connection that stays open. */
import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import type { NodesResponse } from '@starling/contract';
import type { Measurement, Reading } from './fresh-numbers.ts';
import { clockName, namePattern } from './series.ts';

export const nodeApi = '127.0.0.1:9741';
export const prometheusApi = '127.0.0.1:9090';

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

const isOfProgram = new RegExp(`^(?:${namePattern})`);
const allSeries = `{__name__=~"${namePattern}"}`;

export class Reader {
  readonly #agent = new Agent({ keepAlive: true });
  readonly #sockets = new Set<Socket>();

  /** The bytes of this reader's requests and responses. */
  get bytes(): number {
    return this.#sockets.values().reduce((sum, socket) => sum + socket.bytesRead + socket.bytesWritten, 0);
  }

  async readNode(): Promise<Reading> {
    const { nodes } = await this.#get<NodesResponse>(`http://${nodeApi}/v1/nodes`);
    const programs = new Map<string, Measurement>();
    for (const { name, values } of nodes) {
      const measuredAtMs = values[clockName];
      const series = Object.entries(values).filter(([id, value]) => value !== null && isOfProgram.test(id)).length;
      if (typeof measuredAtMs === 'number') programs.set(name, { measuredAtMs, series });
    }
    return { atMs: Date.now(), programs };
  }

  async readPrometheus(): Promise<Reading> {
    const samples = await this.#query({ query: allSeries });
    const byProgram = Map.groupBy(samples, programOf);
    const clocks = samples.filter(({ metric }) => metric['__name__'] === clockName);
    return readingOf(Date.now(), clocks, (name) => byProgram.get(name)?.length ?? 0);
  }

  /** Returns what `readPrometheus` would have returned at a past moment. */
  async readPrometheusAt(atMs: number): Promise<Reading> {
    const time = String(atMs / 1_000);
    const counts = await this.#query({ query: `count by (node, instance) (${allSeries})`, time });
    const countOf = (name: string): number => Number(counts.find((sample) => programOf(sample) === name)?.value[1]);
    return readingOf(atMs, await this.#query({ query: clockName, time }), countOf);
  }

  async #query(parameters: Record<string, string>): Promise<Sample[]> {
    const url = `http://${prometheusApi}/api/v1/query?${new URLSearchParams(parameters)}`;
    return (await this.#get<{ data: { result: Sample[] } }>(url)).data.result;
  }

  async #get<Body>(url: string): Promise<Body> {
    const request = get(url, { agent: this.#agent }).on('socket', (socket) => this.#sockets.add(socket));
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    if (response.statusCode === 200) return (await json(response)) as Body;
    response.resume();
    throw new Error(`${url} has the status ${response.statusCode}`);
  }
}

/** A node names the program in the label `node`. Otherwise the program is the scraped instance. */
function programOf({ metric }: Sample): string {
  return metric['node'] ?? metric['instance'] ?? '';
}

function readingOf(atMs: number, clocks: readonly Sample[], countSeries: (program: string) => number): Reading {
  const entries = clocks.map((clock) => {
    const name = programOf(clock);
    return [name, { measuredAtMs: Number(clock.value[1]), series: countSeries(name) }] as const;
  });
  return { atMs, programs: new Map(entries) };
}
