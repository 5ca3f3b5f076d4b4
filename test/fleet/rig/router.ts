/** Made-up routers that count the requests of made-up visitors: nginx in its access log, and Traefik in its metrics. */
import type { PageRequest } from '../../../services/monitor/src/platform/probes/probes.ts';
import type { Fleet } from './fleet.ts';
import type { Machine } from './machine.ts';
import { outcomeOf } from './visitors.ts';

/** The visitors of one site. A test may change the fields at any time. */
export interface SiteTraffic {
  perSecond: number;
  /** The share of the requests that fail although the front page works, as with a broken checkout. */
  brokenShare?: number;
  /** The status of these requests. The default is 500. */
  brokenStatus?: number;
  /** True if the controller of a cluster gives that status by itself, as a middleware does. */
  isBrokenAtRouter?: boolean;
  /** The share of the requests that take 4 s. */
  slowShare?: number;
  /** The uploads or long polls a second, which come on top of the other requests and take 30 s. */
  longPerSecond?: number;
  /** The failing requests a second that one stranger adds. */
  strangerPerSecond?: number;
  /** The requests a second that one scanner sends to unknown paths. Three in a hundred get the status 500. */
  scannerPerSecond?: number;
  /** Returns the answer to one visitor, in place of `brokenShare` and `slowShare`. */
  readonly browse?: (outageShare: number) => Omit<Answer, 'client'>;
}

export interface Answer {
  /** The method and the path. */
  readonly request?: string;
  readonly status: number;
  readonly seconds: number;
  readonly client: string;
}

export const metricsPort = 9_100;
const tickSeconds = 5;
/** Visitors come in bursts and pauses. Each factor of the mean rate holds for 10 s. A story may add longer pauses. */
const rhythm = [2, 0, 0, 3, 1, 0, 1];
const usualFailureShare = 0.002;
const buckets = [0.1, 0.3, 1.2, 5];
const accessLog = '/var/log/nginx/access.log';
const maxLogLength = 200_000;
const pagesByMachine = new WeakMap<Machine, () => string | null>();

/** Calls `onAnswers` with the answers of each few seconds. @param outageShareOf the share that fails for other reasons */
export function visit(
  fleet: Fleet,
  sites: ReadonlyMap<string, SiteTraffic>,
  outageShareOf: (site: string) => number,
  onAnswers: (site: string, answers: readonly Answer[]) => void,
): void {
  const countOf = (perSecond = 0): number => Math.floor(perSecond * tickSeconds + fleet.random());
  fleet.every(1_000 * tickSeconds, () => {
    const factor = rhythm[Math.floor(fleet.nowMs / 10_000) % rhythm.length] ?? 1;
    for (const [site, traffic] of sites) {
      const { perSecond, brokenShare = 0, slowShare = 0, strangerPerSecond, scannerPerSecond, browse } = traffic;
      const outageShare = outageShareOf(site);
      const statusOf = (): number => {
        if (fleet.random() < outageShare) return 502;
        const chance = fleet.random();
        if (chance < brokenShare) return traffic.brokenStatus ?? 500;
        return chance < brokenShare + usualFailureShare ? 500 : 200;
      };
      const visitors = Array.from({ length: countOf(factor * perSecond) }, () => ({
        ...(browse?.(outageShare) ?? { status: statusOf(), seconds: fleet.random() < slowShare ? 4 : 0.04 }),
        client: `203.0.113.${1 + Math.floor(250 * fleet.random())}`,
      }));
      const stranger = { status: 500, seconds: 0.01, client: '198.51.100.7' };
      const strangers = Array.from({ length: countOf(strangerPerSecond) }, () => stranger);
      const scans = Array.from({ length: scannerPerSecond === undefined ? 0 : countOf(scannerPerSecond) }, () => ({
        request: 'GET /old/index.php',
        status: fleet.random() < outageShare ? 502 : fleet.random() < 0.03 ? 500 : 404,
        seconds: 0.01,
        client: '198.51.100.9',
      }));
      const longCount = Math.round(tickSeconds * (traffic.longPerSecond ?? 0));
      const long = Array.from({ length: longCount }, () => ({ status: 200, seconds: 30, client: '198.51.100.8' }));
      onAnswers(site, [...visitors, ...long, ...strangers, ...scans]);
    }
  });
}

/** The metrics of one process of Traefik. */
export class TraefikMetrics {
  /** By the labels of each series: the sum of the durations, the count, and the buckets. */
  readonly #series = new Map<string, number[]>();

  /** The requests of the entry point, by their status. */
  readonly #totals = new Map<number, number>();

  /** @param service null for answers that Traefik gives by itself, as for a Service without a ready pod */
  count(service: string | null, answers: readonly Answer[]): void {
    for (const { request = 'GET', status, seconds } of answers) {
      this.#totals.set(status, (this.#totals.get(status) ?? 0) + 1);
      if (service === null) continue;
      const labels = `code="${status}",method="${request.split(' ')[0]}",protocol="http",service="${service}"`;
      const increases = [seconds, 1, ...buckets.map((bound) => Number(seconds <= bound))];
      const values = this.#series.get(labels) ?? [];
      this.#series.set(
        labels,
        increases.map((increase, index) => increase + (values[index] ?? 0)),
      );
    }
  }

  get page(): string {
    const name = 'traefik_service_request_duration_seconds';
    const lines = [...this.#series].flatMap(([labels, [sum, count, ...counts]]) => [
      ...[...buckets, '+Inf'].map(
        (bound, index) => `${name}_bucket{${labels},le="${bound}"} ${counts[index] ?? count}`,
      ),
      `${name}_sum{${labels}} ${sum}`,
      `${name}_count{${labels}} ${count}`,
    ]);
    const totals = [...this.#totals].map(
      ([status, count]) => `traefik_entrypoint_requests_total{code="${status}",entrypoint="web"} ${count}`,
    );
    return ['traefik_config_reloads_total 1', ...totals, ...lines, ''].join('\n');
  }
}

/** Answers a request for metrics. @param page null if nothing listens */
export async function answerPage({ port, path, onText }: PageRequest, page: string | null): Promise<string | null> {
  if (page === null || port !== metricsPort) return 'connection refused';
  if (path !== '/metrics') return 'HTTP status 404';
  return onText(page) ? null : 'the page is too large';
}

export function readPageOn(machine: Machine, request: PageRequest): Promise<string | null> {
  return answerPage(request, request.address === '127.0.0.1' ? (pagesByMachine.get(machine)?.() ?? null) : null);
}

/**
 * Lets the service `nginx` or `traefik` of a host count visitors. Call this function in `prepare` of the machine. The sites
 * of nginx are host names that share Debian's access log, and the sites of Traefik are services of its file.
 */
export function countRequests(
  machine: Machine,
  router: 'nginx' | 'traefik',
  traffic: Readonly<Record<string, SiteTraffic>>,
): { accessLog: string } {
  const { files, fleet } = machine;
  // A test may name another file, as when nginx keeps writing to a log that a rotation has renamed.
  const server = { accessLog };
  const service = machine.service(router);
  const sites = new Map(Object.entries(traffic));
  let run = { pid: 0, metrics: new TraefikMetrics() };
  const metrics = (): TraefikMetrics =>
    (run = run.pid === service.pid ? run : { pid: service.pid, metrics: new TraefikMetrics() }).metrics;
  const writeLog = (answers: readonly Answer[]): void => {
    if (files.read(server.accessLog).length > maxLogLength) files.remove(server.accessLog);
    const time = new Date(machine.wallMs()).toISOString();
    const lineOf = ({ client, request = 'GET /orders/k7f3a9', status }: Answer): string =>
      `${client} - - [${time}] "${request} HTTP/1.1" ${status} 9 "-" "-"\n`;
    files.append(server.accessLog, answers.map(lineOf).join(''));
  };
  if (router === 'nginx') {
    const servers = [...sites.keys()].map((site) => `server { listen 80; server_name ${site}; }`);
    files.write('/etc/nginx/nginx.conf', `http { access_log ${accessLog}; ${servers.join(' ')} }`);
    files.write(accessLog, '');
    logProbes(machine, (lines) => {
      if (service.process !== null && !files.failures.has(server.accessLog)) files.append(server.accessLog, lines);
    });
  } else {
    files.write(
      '/etc/traefik/traefik.yml',
      `entryPoints: {traefik: {address: ":${metricsPort}"}}\nmetrics: {prometheus: {}}`,
    );
    pagesByMachine.set(machine, () => (service.process === null ? null : metrics().page));
  }
  visit(
    fleet,
    sites,
    () => outcomeOf(service).share,
    (site, answers) => {
      if (service.process === null || answers.length === 0) return;
      if (router === 'nginx') writeLog(answers);
      else metrics().count(`${site}@file`, answers);
    },
  );
  return server;
}

/** Calls `write` with a line for each HTTP probe that a machine has sent to its own address. */
function logProbes({ fleet, name, address }: Machine, write: (lines: string) => void): void {
  const line = `${address} - - [01/Jan/2027:08:00:00 +0000] "GET / HTTP/1.1" 200 9 "-" "Starling/0.0.0 (check)"\n`;
  let loggedCount = 0;
  fleet.every(1_000 * tickSeconds, () => {
    const own = fleet.probes
      .slice(loggedCount)
      .filter(({ from, request }) => from === name && request.target.host === address);
    loggedCount = fleet.probes.length;
    if (own.length > 0) write(line.repeat(own.length));
  });
}
