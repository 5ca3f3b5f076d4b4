/** Answers the probes of checks and the queries to DNS from the state of the made-up services and network. */
import { isIP } from 'node:net';
import type {
  ProbeRequest,
  Probes,
  ProbeResult as ServiceProbeResult,
} from '../../../services/monitor/src/platform/probes/probes.ts';
import type { Machine } from './machine.ts';
import { readPageOn } from './router.ts';
import type { Service } from './service.ts';
import type { VirtualProcess } from './time.ts';

type Answer = Pick<ServiceProbeResult, 'outcome' | 'durationMs'> & Partial<ServiceProbeResult>;

const dnsTryMs = 2_000;
const dnsTries = 2;
/** Linux repeats a lost SYN after 1 s, and doubles that time with each further loss. */
const firstRetryMs = 1_000;
/** A service waits this long for a server that it calls. */
const upstreamTimeoutMs = 3_000;

export function probesOf(machine: Machine, process: VirtualProcess): Probes {
  return {
    probe: async (request) => {
      machine.fleet.probes.push({ atMs: machine.timeline.nowMs, from: machine.name, request });
      const [publicAnswer] = machine.network.publicServers.flatMap((serve) => serve(machine, request) ?? []);
      const answer: Answer = publicAnswer ?? answerProbe(machine, request);
      await process.sleep(answer.durationMs);
      return { status: 0, certificate: null, ...answer };
    },
    readPage: (request) => machine.engine?.readPage(request) ?? readPageOn(machine, request),
    queryDns: async ({ name }) => {
      if (machine.network.resolver.failingNames?.test(name) === true)
        return { ok: false, isAnswered: false, reason: 'server failure (SERVFAIL)' };
      const { outcome, durationMs } = resolve(machine, name);
      await process.sleep(durationMs);
      if (outcome === 'passed') return { ok: true };
      const isAnswered = outcome === 'name-unknown';
      return { ok: false, isAnswered, reason: isAnswered ? 'the name does not exist' : 'no answer' };
    },
  };
}

function answerProbe(client: Machine, { target, timeoutMs }: ProbeRequest): Answer {
  const { protocol, host, path } = target;
  if (protocol === 'dns') return resolve(client, path);
  const lookup = isIP(host) === 0 ? resolve(client, host) : { outcome: 'passed' as const, durationMs: 0 };
  if (lookup.outcome !== 'passed') return lookup;
  return { ...answerService(client, { target, timeoutMs }, lookup), resolutionMs: lookup.durationMs };
}

function answerService(client: Machine, { target, timeoutMs }: ProbeRequest, lookup: Answer): Answer {
  const { protocol, host, port } = target;
  const { service, ...connection } = connect(client, host, port, timeoutMs);
  const connectedMs = lookup.durationMs + connection.durationMs;
  if (service === undefined || protocol === 'tcp') return { ...connection, durationMs: connectedMs };
  const certificate = protocol === 'http' ? null : service.certificate;
  if (certificate !== null && certificate.notAfterMs < client.wallMs())
    return { outcome: 'certificate-expired', durationMs: connectedMs, certificate };
  if (protocol === 'tls') return { outcome: 'passed', durationMs: connectedMs, certificate };
  const { status, durationMs } = respond(service, new Set());
  if (connectedMs + durationMs > timeoutMs) return { outcome: 'response-timeout', durationMs: timeoutMs, certificate };
  const outcome = status === 200 ? 'passed' : 'wrong-status';
  return { outcome, status, durationMs: connectedMs + durationMs, certificate };
}

function resolve(client: Machine, name: string): Answer {
  const { network } = client;
  const loss = network.hasLine(client) ? client.resolverLoss || network.resolver.loss : 1;
  for (let attempt = 0; attempt < dnsTries; attempt++) {
    if (network.random() < loss) continue;
    const outcome = network.find(name.replace(/\.$/, '')) === undefined ? 'name-unknown' : 'passed';
    return { outcome, durationMs: attempt * dnsTryMs + network.resolver.delayMs };
  }
  return { outcome: 'dns-timeout', durationMs: dnsTries * dnsTryMs };
}

/** The answer has the service if the connection was opened. */
export function connect(
  client: Machine,
  host: string,
  port: number,
  timeoutMs: number,
): Answer & { service?: Service } {
  const { network } = client;
  const server = host === 'localhost' || host === '127.0.0.1' ? client : network.find(host);
  const isAdmitted = server !== undefined && network.admits(client, server);
  const { loss, delayMs } = isAdmitted ? network.roundTrip(client, server, port) : { loss: 1, delayMs: 0 };
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs = 2 * waitedMs + firstRetryMs) {
    if (network.random() < loss) continue;
    const service = server?.listenerFor(client, port);
    const durationMs = waitedMs + delayMs + 1;
    return service === undefined ? { outcome: 'refused', durationMs } : { outcome: 'passed', durationMs, service };
  }
  return { outcome: 'connect-timeout', durationMs: timeoutMs };
}

/** Returns the HTTP status of one request. `callers` ends a cycle of services that call each other. */
function respond(service: Service, callers: ReadonlySet<Service>): { status: number; durationMs: number } {
  const { machine } = service;
  const { random } = machine.network;
  if (service.isHung || service.isBlocked) return { status: 0, durationMs: Number.POSITIVE_INFINITY };
  let durationMs = Math.round(service.responseMs * (0.8 + 0.4 * random()));
  const call = (server: string): boolean => {
    const [host = '', port] = server.split(':');
    const connection = connect(machine, host, Number(port), upstreamTimeoutMs);
    const response = connection.service && respond(connection.service, new Set([...callers, service]));
    const callMs = connection.durationMs + (response?.durationMs ?? 0);
    durationMs += Math.min(callMs, upstreamTimeoutMs);
    return response?.status === 200 && callMs <= upstreamTimeoutMs;
  };
  if (callers.has(service)) return { status: 200, durationMs };
  if (random() < service.failureShare || service.lacksSpace) return { status: 500, durationMs };
  for (const server of service.localServers) {
    const response =
      server.process === null ? { status: 502, durationMs: 0 } : respond(server, new Set([...callers, service]));
    durationMs += response.durationMs;
    if (response.status !== 200) return { status: 502, durationMs };
  }
  if (!service.calls.every(call)) return { status: 503, durationMs };
  // A proxy tries its healthy servers first, because it remembers which servers have just failed.
  const isUp = (server: string): boolean => {
    const [host = '', port] = server.split(':');
    return connect(machine, host, Number(port), 1).service?.isHung === false;
  };
  if (service.fallbacks.length > 0 && !service.fallbacks.filter(isUp).some(call)) return { status: 503, durationMs };
  const healthy = service.balances.filter(isUp);
  const chosen = healthy[Math.floor(random() * healthy.length)] ?? service.balances[0];
  return { status: chosen === undefined || call(chosen) ? 200 : 502, durationMs };
}
