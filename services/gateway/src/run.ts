/** Runs the gateway until a signal or a fatal error stops it. */
import { stat } from 'node:fs/promises';
import path from 'node:path';
import {
  AddressMemory,
  type Log,
  LogOutput,
  createLog,
  describeIgnoredSettings,
  ignoreSignals,
  settingsHelp,
  skippedSignals,
  V8Tuning,
} from '@starling/runtime';
import { CertificateError } from '@starling/runtime/certificates';
import { openMetricsPort } from '@starling/http';
import closeWithGrace from 'close-with-grace';
import { openAddressFile } from './address-file.ts';
import { readCertificates, watchCertificates } from './certificates.ts';
import { gatewayLimits } from './gateway-limits.ts';
import { type Gateway, openGateway } from './gateway.ts';
import { plugIn } from './plug-ins.ts';
import { pollFile } from './poll-file.ts';
import { type GatewaySettings, SettingsError, gatewaySettingDefinitions, readGatewaySettings } from './settings.ts';
import { allNodes, TargetDiscovery } from './target-discovery.ts';
import { type TargetSettings, TargetsFileError, readTargetsFile } from './target-list.ts';
import { readTokenFile, TokenFileError } from './token.ts';

/** From sysexits.h. */
const exitCodes = { unavailable: 69, configuration: 78 } as const;
const pageDir = path.resolve(import.meta.dirname, '../../../ui/dist');
const stopDeadlineMs = 2_000;
/** A slow lookup must leave enough time for the check of a target. */
const lookupPatienceMs = 400;
const busyCheckIntervalMs = 5_000;

async function run(): Promise<void> {
  const help = settingsHelp(gatewaySettingDefinitions, process.argv.slice(2));
  if (help !== null) return void process.stdout.write(help);
  const v8Tuning = new V8Tuning();
  setInterval(() => v8Tuning.switchIfBusy(performance.now()), busyCheckIntervalMs).unref();
  const settings = readGatewaySettings(process.env, process.argv.slice(2));
  const output = new LogOutput(process.stdout);
  const log = createLog(settings.log, output);
  for (const warning of describeIgnoredSettings(gatewaySettingDefinitions, process.env, process.argv.slice(2)))
    log.warn(warning);
  ignoreSignals(log);
  const page = await stat(path.join(pageDir, 'index.html')).catch(() => null);
  if (page === null) throw new SettingsError([`There is no page at ${pageDir}. Build it: npm run build -w ui`]);
  const additionalTargets =
    settings.targetsFile === null ? [] : await readTargetsFile(settings.targetsFile, settings.targets);
  const places = { certificateDir: settings.certificateDir, trustDir: settings.trustDir, cluster: settings.cluster };
  const certificates = await readCertificates(places);
  if (certificates.notAfterMs < Date.now())
    log.warn(
      { notAfter: new Date(certificates.notAfterMs).toISOString() },
      'The certificate of the gateway has expired; waiting for a new one',
    );
  const { tokenScope: scope } = settings;
  const tokenFile = scope === 'none' ? null : settings.tokenFile;
  let token = tokenFile === null ? '' : readTokenFile(tokenFile);
  const addresses = new AddressMemory({
    file: settings.addressFile === null ? undefined : openAddressFile(settings.addressFile, log),
    patienceMs: lookupPatienceMs,
  });
  const gateway = await openGateway({
    lookup: addresses.lookup,
    access: scope === 'none' || tokenFile === null ? undefined : { scope, token: () => token },
    settings,
    certificates,
    plugIn,
    pageDir,
    log,
    logLinesDropped: () => output.dropped,
    random: Math.random,
  });
  let stopping = false;
  const metrics = await openMetricsPort({
    listen: settings.metricsListen,
    registry: gateway.metrics.registry,
    ready: () => ({ ready: !stopping, reason: 'stopping' }),
  }).catch(async (error: unknown) => {
    await gateway.close();
    throw error;
  });
  const stopTargets = watchTargetsFile(settings, additionalTargets, { gateway, addresses }, log);
  const stopToken = watchTokenFile(tokenFile, token, log, (changed) => {
    token = changed;
    if (scope === 'all') gateway.closeStreams();
  });
  const stopCertificates = watchCertificates({
    places,
    current: certificates,
    onChanged: (renewed) => gateway.renew(renewed),
    onError: (error) =>
      log.warn({ reason: error.message }, 'Cannot read the certificates; the previous ones stay in use'),
  });
  closeWithGrace({ delay: stopDeadlineMs, logger: false, skip: [...skippedSignals] }, async ({ err, signal }) => {
    stopping = true;
    if (err !== undefined) log.fatal({ err }, 'Fatal error');
    else log.info({ signal }, 'Stopping');
    stopCertificates();
    stopTargets();
    stopToken();
    await Promise.all([gateway.close(), metrics.close()]);
    await output.flush();
  });
  log.info(
    {
      listen: gateway.address,
      metrics: metrics.address,
      cluster: settings.cluster,
      targets: settings.targets.map(describeTarget),
      allowedHosts: settings.allowedHosts,
    },
    'Gateway started',
  );
}

/** Keeps the additional targets of the gateway equal to the targets file, if there is one. Returns a function that stops it. */
function watchTargetsFile(
  { targetsFile, targets }: GatewaySettings,
  current: TargetSettings[],
  { gateway, addresses }: { readonly gateway: Gateway; readonly addresses: AddressMemory },
  log: Log,
): () => void {
  if (targetsFile === null) return () => undefined;
  const named = current.filter(({ name }) => name !== allNodes);
  gateway.setAdditionalTargets(named);
  const discovery = new TargetDiscovery({
    taken: targets.map(({ name }) => name),
    nameAt: (url) => gateway.nameAt(url),
    resolve: (host) => addresses.resolve(host),
  });
  return pollFile({
    read: async () => discovery.expand(await readTargetsFile(targetsFile, targets)),
    current: named,
    isSame: (found, latest) => found.map(describeTarget).join() === latest.map(describeTarget).join(),
    onChanged: (found) => {
      gateway.setAdditionalTargets(found);
      log.info({ targets: found.map(describeTarget) }, 'The targets changed');
    },
    onError: (error) => log.warn({ reason: error.message }, 'Targets file unusable; the previous targets stay in use'),
    intervalMs: gatewayLimits.targetsFileIntervalMs,
  });
}

/** Returns a function that stops it. */
function watchTokenFile(
  tokenFile: string | null,
  current: string,
  log: Log,
  onChanged: (token: string) => void,
): () => void {
  if (tokenFile === null) return () => undefined;
  return pollFile({
    read: async () => readTokenFile(tokenFile),
    current,
    isSame: (found, latest) => found === latest,
    onChanged: (token) => {
      onChanged(token);
      log.info('The token changed; all sessions have ended');
    },
    onError: (error) => log.warn({ reason: error.message }, 'Token file unusable; the previous token stays in use'),
    intervalMs: gatewayLimits.certificateIntervalMs,
  });
}

function describeTarget({ name, url }: TargetSettings): string {
  return `${name}=${url.origin}`;
}

run().catch((error: unknown) => {
  const isConfigurationError =
    error instanceof SettingsError ||
    error instanceof CertificateError ||
    error instanceof TargetsFileError ||
    error instanceof TokenFileError;
  process.stderr.write(`${isConfigurationError ? error.message : describeStartError(error)}\n`);
  process.exitCode = isConfigurationError ? exitCodes.configuration : exitCodes.unavailable;
});

/** An address that is not available needs no stack trace. */
function describeStartError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ('syscall' in error && error.syscall === 'listen')
    return `${error.message}. Choose another address with STARLING_GATEWAY_LISTEN or STARLING_METRICS_LISTEN.`;
  return error.stack ?? error.message;
}
