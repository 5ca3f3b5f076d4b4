/** Serves the page to browsers, together with the API of one node at a time. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import fastifyCompress from '@fastify/compress';
import fastifyStatic from '@fastify/static';
import { apiWithoutPlugIn, type GatewayStatus, type TrustResponse, paths } from '@starling/contract';
import type { HostPort, Log } from '@starling/runtime';
import { addStreamRoute, createHttpApp, type GatewayPlugIn, listen, webSocketCloseCodes } from '@starling/http';
import { ipPrefixesOf, selectVictim } from '@starling/runtime/connections';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type Access, addAccessCheck } from './access.ts';
import { addBrowserChecks, securityHeaders } from './browser-checks.ts';
import type { Certificates } from '@starling/runtime/certificates';
import { Comparison } from './comparison.ts';
import { connectionCollector } from './connections.ts';
import { Failover } from './failover.ts';
import { gatewayLimits } from './gateway-limits.ts';
import { type GatewayMetrics, createGatewayMetrics } from './metrics.ts';
import { PageStream } from './page-stream.ts';
import { personReader, type ProxySettings } from './people.ts';
import { placeOf } from './place.ts';
import { addProxy, askedNodeOf, passOn, querystring, withTarget } from './proxy.ts';
import { Relay } from './relay.ts';
import { followRevocations } from './revocations.ts';
import { type GatewaySettings, isExposed } from './settings.ts';
import { SignOuts } from './sign-outs.ts';
import type { TargetSettings } from './target-list.ts';
import type { Target } from './target.ts';
import { Targets, type TargetsOptions } from './targets.ts';

export interface GatewayOptions {
  readonly settings: Pick<
    GatewaySettings,
    'cluster' | 'listen' | 'targets' | 'allowedHosts' | 'hint' | 'warning' | 'policyEditor' | 'installation'
  > &
    ProxySettings;
  readonly certificates: Certificates;
  /** Resolves the host names of the targets; by default the operating system does. */
  readonly lookup?: TargetsOptions['lookup'];
  /** Undefined without a token. */
  readonly access?: Access | undefined;
  /** Without a plug-in, the gateway serves only the routes of the contract. */
  readonly plugIn?: GatewayPlugIn | undefined;
  /** Directory of the built page. */
  readonly pageDir: string;
  readonly log: Log;
  /** Since the start of the process. */
  readonly logLinesDropped: () => number;
  readonly random: () => number;
}

export interface Gateway {
  /** With the actual port if port 0 was requested. */
  readonly address: HostPort;
  readonly metrics: GatewayMetrics;
  /** Number of open streams to pages. */
  readonly streams: number;
  /** Replaces the certificates, and reconnects open streams with them. */
  renew(certificates: Certificates): void;
  /**
   * Replaces the targets beside the targets from the settings, informs every page, and closes the streams of removed
   * targets.
   */
  setAdditionalTargets(additional: readonly TargetSettings[]): void;
  /** Closes the streams of all pages, which reconnect if they still may. */
  closeStreams(): void;
  /** The name of the node at this address; null if none answers. */
  nameAt(url: URL): Promise<string | null>;
  /** Closes streams with code 1001, and all connections. Takes less than a second. */
  close(): Promise<void>;
}

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  readonly version: string;
};

/** Rejects if it cannot listen on the address, or if the page does not exist. */
export async function openGateway(options: GatewayOptions): Promise<Gateway> {
  const { settings, log, lookup, plugIn } = options;
  const api = plugIn?.api ?? apiWithoutPlugIn;
  let { certificates } = options;
  const targets = new Targets({ configured: settings.targets, cluster: settings.cluster, certificates, lookup });
  /** For the pages that selected a target. */
  const relays = new Map<Target, Relay>();
  /** Oldest first. */
  const pages = new Set<PageStream>();
  const metrics = createGatewayMetrics({
    version,
    streams: () => pages.size,
    reachableTargets: () =>
      Object.fromEntries(
        targets.all.flatMap(({ name, isReachable }) => (isReachable === null ? [] : [[name, isReachable]])),
      ),
    certificate: () => certificates,
    logLinesDropped: options.logLinesDropped,
  });
  const { random } = options;
  const failover = new Failover({
    ...{ targets, random, log },
    isWatched: () => pages.size > 0,
    onChanged: () => {
      for (const page of defaultRelay.pages) page.send({ type: 'fallback', fallback: failover.fallback });
      defaultRelay.show(failover.shown);
    },
  });
  const comparison = new Comparison({
    targets,
    random,
    plugIn,
    shown: () => failover.shown,
    isWatched: () => pages.size > 0,
    onChanged: (disagreement) => {
      for (const page of pages) page.send({ type: 'disagreement', disagreement });
    },
  });
  const countLoss = ({ name }: Target) => metrics.upstreamLosses.inc({ target: name });
  /** For the pages that selected none. */
  const defaultRelay = new Relay({
    ...{ target: targets.designated, random },
    onLost: (target) => {
      countLoss(target);
      void failover.check();
    },
  });
  /** The selected target; null without `?target=`. */
  const selectedBy = (request: FastifyRequest): Target | null => {
    const { target } = request.query as { readonly target?: unknown };
    return target === undefined ? null : targets.get(String(target));
  };
  const relayOf = (request: FastifyRequest): Relay => {
    const target = selectedBy(request);
    if (target === null) return defaultRelay;
    const relay = relays.get(target) ?? new Relay({ target, random, onLost: countLoss });
    relays.set(target, relay);
    return relay;
  };
  let evicted: PageStream | undefined;
  const evictOne = () => {
    // At most one evicted page has time to answer, or many of them would use up the connections.
    evicted?.terminate();
    evicted = selectVictim([...pages]);
    if (evicted === undefined) return;
    pages.delete(evicted);
    evicted.close(webSocketCloseCodes.tryAgainLater, 'too many pages are open');
  };
  const httpApp = await createHttpApp({
    limits: gatewayLimits,
    tls: null,
    compressStream: true,
    headers: securityHeaders(readFileSync(path.join(options.pageDir, 'index.html'), 'utf8')),
    unknownPathDetail: 'The page is at /, and the API is described at /v1/openapi.json.',
    log,
  });
  const { app, connections } = httpApp;
  // Requests are never inflated: a body of a few hundred bytes, which needs no token, would take seconds of CPU time.
  await app.register(fastifyCompress, { encodings: ['br', 'gzip'], globalDecompression: false });
  addBrowserChecks(app, settings.allowedHosts, () => certificates.keyPem, api);
  app.addHook('onResponse', (_request, reply, done) => {
    metrics.requests.inc({ status: String(reply.statusCode) });
    done();
  });
  const personOf = personReader(settings);
  // Without a token, anybody who reaches the gateway could edit the policy.
  const editorPath = options.access === undefined && isExposed(settings) ? null : settings.policyEditor;
  const signOuts = new SignOuts({ targets, failover, random });
  const admittingSessionOf = addAccessCheck(app, {
    access: options.access,
    routes: api.routes,
    signOuts,
    personOf,
    canEditPolicy: () => plugIn?.hasEditor(editorPath) === true,
    place: placeOf(settings),
  });
  app.addHook('preHandler', () => failover.onRequest());
  app.get(paths.gateway, { schema: { querystring } }, (request): GatewayStatus => {
    const { name, upstream } = selectedBy(request) ?? targets.designated;
    const { hint, warning } = settings;
    const lines = { ...(hint && { hint }), ...(warning && { warning }) };
    return { designated: name, targets: targets.names(), upstream, fallback: failover.fallback, ...lines };
  });
  app.get(
    paths.connections,
    { schema: { querystring } },
    connectionCollector(targets, () => performance.now()),
  );
  app.get(paths.disagreement, { schema: { querystring } }, async () => ({ disagreement: await comparison.request() }));
  app.get(paths.trust, { schema: { querystring } }, (): TrustResponse => certificates.roots.toResponse());
  addProxy(app, api.routes, selectedBy, failover, personOf);
  plugIn?.addRoutes(app, {
    editorPath,
    actionTimeoutMs: gatewayLimits.actionTimeoutMs,
    schemaWithTarget: withTarget,
    nodeOf: (request) => askedNodeOf(selectedBy(request) ?? failover.shown, request),
    passOn,
  });
  addStreamRoute(httpApp, {
    query: querystring.properties,
    validate: selectedBy,
    accept: (socket, resume, request) => {
      const relay = relayOf(request);
      const page = new PageStream({ socket, resume, ipPrefixes: ipPrefixesOf(request.ip) });
      pages.add(page);
      page.onClose(() => pages.delete(page));
      const session = admittingSessionOf(request);
      const end = (): void => page.close(webSocketCloseCodes.policyViolation, 'the session has ended');
      if (session !== undefined) page.onClose(signOuts.watch(session, end));
      if (pages.size > gatewayLimits.maxStreams) evictOne();
      const { fallback } = failover;
      if (relay === defaultRelay && fallback !== null) page.send({ type: 'fallback', fallback });
      const { disagreement } = comparison;
      if (disagreement !== null) page.send({ type: 'disagreement', disagreement });
      relay.add(page);
    },
  });
  await addPage(app, options.pageDir);
  void failover.check();
  const stopRevocations = followRevocations(targets, random);
  const close = async () => {
    stopRevocations();
    failover.stop();
    comparison.stop();
    for (const relay of [defaultRelay, ...relays.values()])
      relay.close(webSocketCloseCodes.goingAway, 'the gateway is stopping');
    // Pages get time to answer the close. `app.close` ends other connections at once, except the connections of refused
    // upgrades.
    const deadline = setTimeout(() => connections.close(), gatewayLimits.closeDeadlineMs);
    await app.close();
    clearTimeout(deadline);
    targets.close();
  };
  return {
    address: await listen(app, settings.listen, close),
    metrics,
    get streams() {
      return pages.size;
    },
    renew(renewed) {
      certificates = renewed;
      targets.renew(renewed);
      for (const relay of [defaultRelay, ...relays.values()]) relay.reconnect();
      const notAfter = new Date(renewed.notAfterMs).toISOString();
      log.info({ notAfter, roots: renewed.roots.certificates.length }, 'Certificates renewed');
    },
    closeStreams() {
      for (const page of pages) page.close(webSocketCloseCodes.serviceRestart, 'the token has changed');
    },
    nameAt: (url) => targets.nameAt(url),
    setAdditionalTargets(additional) {
      const removed = targets.setAdditional(additional);
      failover.onTargetsChanged();
      for (const page of pages) page.send({ type: 'targets', targets: targets.names() });
      for (const target of removed) {
        relays.get(target)?.close(webSocketCloseCodes.goingAway, 'this node is no longer available');
        relays.delete(target);
        target.close();
        metrics.upstreamLosses.remove({ target: target.name });
      }
    },
    close,
  };
}

async function addPage(app: FastifyInstance, pageDir: string): Promise<void> {
  const assets = path.join(pageDir, 'assets') + path.sep;
  await app.register(fastifyStatic, {
    root: pageDir,
    cacheControl: false,
    dotfiles: 'ignore',
    setHeaders: (reply, file) => {
      // The names of assets contain a hash of their content. All other files must be revalidated.
      void reply.header('cache-control', file.startsWith(assets) ? 'public, max-age=31536000, immutable' : 'no-cache');
    },
  });
}
