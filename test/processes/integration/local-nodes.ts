/** A local cluster inside the test, whose processes can be killed and queried one by one. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Agent } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodesResponse, PeersResponse } from '@starling/contract';
import { openAuthority } from '../../../services/cli/src/authority/authority.ts';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { gatewayName, LocalCluster } from '../../../services/cli/src/cluster/local-cluster.ts';
import type { ServiceProcess } from '../../../services/cli/src/cluster/service-process.ts';
import { type ClusterPaths, clusterPaths } from '../../../services/cli/src/cluster/cluster-paths.ts';
import { MonitorScenario } from '../../../services/cli/src/monitor/demo/monitor-scenario.ts';
import type { IssuedLeaf } from '../../support/authority.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { eventually } from '../../support/eventually.ts';
import { sumOfMetric } from '../../support/exposition.ts';
import { type ApiClient, requestApi, cluster } from './node-process.ts';

export class LocalNodes {
  readonly cluster: LocalCluster;
  readonly places: ClusterPaths;
  readonly #folder: string;
  readonly #client: ApiClient;

  private constructor(given: LocalCluster, places: ClusterPaths, folder: string) {
    this.cluster = given;
    this.places = places;
    this.#folder = folder;
    this.#client = {
      ...leafIn(join(places.certs, 'gateway')),
      ca: readFileSync(join(places.certs, 'trust', 'ca.crt'), 'utf8'),
      agent: new Agent({ keepAlive: true }),
    };
  }

  /** Starts the nodes and a gateway. `prepare` may write files of the nodes before. `rules` is the path of a rules file. */
  static async start(
    nodes: number,
    ratio: number,
    prepare: (places: ClusterPaths) => Promise<void> = () => Promise.resolve(),
    rules: string | null = null,
  ): Promise<LocalNodes> {
    const folder = mkdtempSync(join(tmpdir(), 'starling-nodes-'));
    const places = clusterPaths(folder);
    const [port = 0] = await freePorts(1);
    const opened = await LocalCluster.open(
      { nodes, ratio, port, seed: 7, sampleInterval: '1s', scenario: new MonitorScenario({ rules, notify: '' }) },
      places,
      () => undefined,
    );
    runOnExit(() => [...opened.nodes(), opened.member(gatewayName)].forEach((member) => member?.kill()));
    await prepare(places);
    await opened.start();
    return new LocalNodes(opened, places, folder);
  }

  /** Kills everything. */
  async close(): Promise<void> {
    this.#client.agent?.destroy();
    await this.cluster.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  names(): string[] {
    return this.running().map(({ name }) => name);
  }

  running(): ServiceProcess[] {
    return this.cluster.nodes().filter(({ state }) => state === 'running');
  }

  member(name: string): ServiceProcess {
    const member = this.cluster.member(name);
    if (member === undefined) throw new Error(`There is no ${name}`);
    return member;
  }

  address(name: string): string {
    return this.member(name).program.environment['STARLING_LISTEN'] ?? '';
  }

  /** The answer of a node over mutual TLS; null without one. */
  async text(name: string, path: string): Promise<string | null> {
    const answer = await requestApi(portOf(this.member(name), 'STARLING_API_LISTEN'), path, this.#client).catch(
      () => null,
    );
    return answer?.status === 200 ? answer.body : null;
  }

  async view(name: string): Promise<NodesResponse | null> {
    const text = await this.text(name, '/v1/nodes');
    return text === null ? null : (JSON.parse(text) as NodesResponse);
  }

  async peersOf(name: string): Promise<PeersResponse['peers']> {
    const text = await this.text(name, '/v1/peers');
    return text === null ? [] : (JSON.parse(text) as PeersResponse).peers;
  }

  metricsUrl(name: string, path = '/metrics'): string {
    return `http://127.0.0.1:${portOf(this.member(name), 'STARLING_METRICS_LISTEN')}${path}`;
  }

  /** The metrics of a node. */
  async exposition(name: string, path = '/metrics'): Promise<string> {
    return (await fetch(this.metricsUrl(name, path))).text();
  }

  /** The sum over all labels that contain the text. */
  async metric(name: string, metric: string, labels = ''): Promise<number> {
    return sumOfMetric(await this.exposition(name), metric, labels);
  }

  /** A valid leaf of this cluster's authority for another process. */
  async leaf(name: string): Promise<IssuedLeaf> {
    const authority = await openAuthority(this.places.certs, cluster);
    const { directory } = await authority.issueLeaf({ name, uri: `spiffe://${cluster}/leaf/${name}`, days: 1 });
    return leafIn(directory);
  }

  get root(): string {
    return this.#client.ca;
  }

  /** Waits until each of these nodes lists exactly these as alive and all share one view. */
  async agree(names: readonly string[] = this.names(), deadlineMs = 60_000): Promise<void> {
    const settled = new Set<string>();
    let disagreement = '';
    await eventually(
      `${names.length} nodes agree`,
      async () => {
        for (const name of names) {
          if (settled.has(name)) continue;
          disagreement = disagreementOf(await this.view(name), names);
          if (disagreement !== '') return false;
          settled.add(name);
        }
        return true;
      },
      deadlineMs,
    ).catch((error: Error) => {
      throw new Error(`${error.message}; ${settled.size} agree, but ${disagreement}\n${this.#ended()}`, {
        cause: error,
      });
    });
  }

  /** The last log line of each process that ended unexpectedly. */
  #ended(): string {
    const ended = this.cluster.nodes().filter(({ state }) => state === 'ended');
    return ended
      .map(
        ({ name, exit }) =>
          `${name} ended by itself (${exit}): ${readFileSync(this.places.logOf(name), 'utf8').trim().split('\n').at(-1) ?? ''}`,
      )
      .join('\n');
  }
}

/** Why this view does not match these nodes, or is not shared by all of them; empty if it is. */
export function disagreementOf(view: NodesResponse | null, names: readonly string[]): string {
  if (view === null) return 'a node does not answer';
  const alive = view.nodes.filter(({ state }) => state === 'alive').map(({ name }) => name);
  const missing = names.filter((name) => !alive.includes(name));
  const { agreeing, total, views } = view.agreement;
  if (missing.length > 0 || alive.length !== names.length)
    return `${view.asOf.name} sees ${alive.length} alive, not ${missing.join(', ')}`;
  return agreeing === names.length && total === names.length && views === 1
    ? ''
    : `${view.asOf.name} counts ${agreeing} of ${total}, ${views} views`;
}

/** Names of the nodes that this view shows as failed, sorted. */
export function failedIn(view: NodesResponse | null | undefined): string[] {
  return (view?.nodes ?? [])
    .filter(({ state }) => state === 'failed')
    .map(({ name }) => name)
    .sort();
}

function leafIn(directory: string): IssuedLeaf {
  return {
    cert: readFileSync(join(directory, 'tls.crt'), 'utf8'),
    key: readFileSync(join(directory, 'tls.key'), 'utf8'),
  };
}

function portOf({ program }: ServiceProcess, setting: string): number {
  return Number(program.environment[setting]?.split(':')[1]);
}
