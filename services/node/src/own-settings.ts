/**
 * The settings of the node itself, and the reading of all settings from the environment and from flags. All errors are
 * reported together. A value that no operator would change is a constant in a limits file instead.
 */
import { readCollectorNames, type UserMetricSources, withoutQuery } from '@starling/telemetry/machine';
import type { SettingTable } from '@starling/telemetry/feature';
import { modeLabel, type Result } from '@starling/gossip';
import { networkSettingDefinitions, type NetworkSettings, readNetworkSettings, StartError } from '@starling/network';
import { hostName, isLoopbackName } from '@starling/contract';
import {
  describeIgnoredSettings,
  readBoolean,
  readDuration,
  readHostPort,
  readList,
  readLogFormat,
  readLogLevel,
  readOneOf,
  readPath,
  readTable,
  readText,
  setting,
  settingsMessage,
  type SettingValues,
  type ValidSettingValues,
  variableOf,
} from '@starling/runtime';
import { type ApiSettings, apiSettingDefinitions, apiSettingsOf } from './api-settings.ts';
import {
  discoverySettingDefinitions,
  kubernetesName,
  type KubernetesSettings,
  readKubernetes,
} from './kubernetes-settings.ts';
import { plugIn } from './plug-ins.ts';

/** URLs without a user or password, because errors name them. */
function readExporterUrls(text: string): Result<readonly string[]> {
  const urls = text.split(',').flatMap((part) => (part.trim() === '' ? [] : [part.trim()]));
  const isExporter = (url: string) => /^https?:\/\/[^@]+$/.test(url) && URL.canParse(url);
  const invalid = urls.findIndex((url) => !isExporter(url));
  return invalid === -1
    ? { ok: true, value: urls }
    : { ok: false, reason: `item ${invalid + 1} is not an http:// or https:// URL without a user name` };
}

export const ownSettings = {
  cluster: networkSettingDefinitions.cluster,
  name: networkSettingDefinitions.name,
  listen: networkSettingDefinitions.listen,
  transport: networkSettingDefinitions.transport,
  advertise: networkSettingDefinitions.advertise,
  advertiseIps: networkSettingDefinitions.advertiseIps,
  ...apiSettingDefinitions,
  metricsListen: setting('METRICS_LISTEN', '127.0.0.1:9742', readHostPort, '/metrics, /livez and /readyz (HTTP).'),
  dataDir: networkSettingDefinitions.dataDir,
  certificates: setting(
    'CERTIFICATES',
    'files',
    readOneOf('files', 'request'),
    'Source of the certificate: `files` that another program renews, or `request` to let this node request it from cert-manager.',
  ),
  certificateDir: networkSettingDefinitions.certificateDir,
  trustDir: networkSettingDefinitions.trustDir,
  seeds: networkSettingDefinitions.seeds,
  ...discoverySettingDefinitions,
  connectionRatio: networkSettingDefinitions.connectionRatio,
  sampleInterval: networkSettingDefinitions.sampleInterval,
  labels: networkSettingDefinitions.labels,
  telemetryOnly: setting(
    'TELEMETRY_ONLY',
    'false',
    readBoolean,
    'Runs this node without the monitor: it measures, gossips and serves its values, but probes nothing, evaluates no rule and sends no message (docs/operate/privacy.md).',
  ),
  permittedNamespaces: setting(
    'PERMITTED_NAMESPACES',
    null,
    readText(/^[a-z0-9-]{1,63}(?:,[a-z0-9-]{1,63}){0,49}$/, 'a list of at most 50 namespaces, such as shop,blog'),
    'With `DAEMON_SET`: the only namespaces in which the role may read workloads and events, separated by commas. Without it, the node asks for the whole cluster.',
  ),
  machine: setting(
    'MACHINE',
    null,
    kubernetesName,
    'In a pod: name of its Kubernetes node, published as the label `machine`, with `zone` and `pool` from the Kubernetes API. Needs a role that can get nodes.',
  ),
  textfiles: setting(
    'TEXTFILES',
    null,
    readPath,
    'Directory with metrics of your own: the node publishes every *.prom in it, such as `backup_age_seconds 12` (Prometheus text format).',
  ),
  scrape: setting(
    'SCRAPE',
    '',
    readExporterUrls,
    'URLs of exporters on this machine, separated by commas, such as http://127.0.0.1:9100/metrics. The node publishes the metrics in `SCRAPE_SELECT`.',
  ),
  scrapeSelect: setting(
    'SCRAPE_SELECT',
    '',
    readList,
    'With `SCRAPE`: names of the metrics to publish, separated by commas. Every node of the network can read them.',
  ),
  scrapeRemote: setting('SCRAPE_REMOTE', 'false', readBoolean, 'With `SCRAPE`: allows exporters on other machines.'),
  remoteMounts: setting(
    'REMOTE_MOUNTS',
    '',
    readList,
    'Mount points of NFS, 9p and other remote file systems whose space is measured too, separated by commas, such as `/mnt/c` in WSL.',
  ),
  collectorsOff: setting(
    'COLLECTORS_OFF',
    '',
    readCollectorNames,
    'Names of collectors that must not run, separated by commas, such as `temperature` (docs/reference/metrics.md).',
  ),
  hostRoot: setting(
    'HOST_ROOT',
    null,
    readPath,
    'In a container that measures its machine: directory where the root of the machine is mounted, such as /host.',
  ),
  hostRootPartial: setting(
    'HOST_ROOT_PARTIAL',
    'false',
    readBoolean,
    'With `HOST_ROOT`: only parts of the machine, such as /proc and /sys, are mounted there. The node then measures the file systems of which its container has any file.',
  ),
  docker: setting(
    'DOCKER',
    null,
    readText(
      /^(?:unix:\/\/\/.+|(?:tcp|http):\/\/[\w.:[\]-]+:\d{1,5}\/?)$/,
      'an address such as unix:///run/starling-docker/docker.sock or tcp://127.0.0.1:2375',
    ),
    'Address of the API of Docker or Podman, which tells the names, health and exit codes of containers. The node only reads. The socket itself is as powerful as root, so use a read-only proxy (docs/monitor/machines.md).',
  ),
  ownAddress: setting(
    'OWN_ADDRESS',
    null,
    readText(/^127(?:\.(?:25[0-5]|2[0-4]\d|1?\d?\d)){3}$(?<!^127\.0\.0\.1)/, 'an address such as 127.0.0.2'),
    'For nodes that share one machine, as in the demo: the node watches only the ports and connections at this loopback address.',
  ),
  mountHelper: setting(
    'MOUNT_HELPER',
    null,
    readPath,
    'In a pod of the chart: socket of the container that measures the file systems below `HOST_ROOT`.',
  ),
  requestPod: setting('REQUEST_POD', null, kubernetesName, 'With `request`: name of this pod.'),
  requestPodUid: setting(
    'REQUEST_POD_UID',
    null,
    readText(/^[0-9a-f-]{36}$/, 'a uid'),
    'With `request`: uid of this pod.',
  ),
  requestNamespace: setting('REQUEST_NAMESPACE', null, kubernetesName, 'With `request`: namespace of this pod.'),
  requestIssuer: setting(
    'REQUEST_ISSUER',
    null,
    readText(/^[a-z0-9.-]+\/[A-Za-z]+\/[a-z0-9.-]+$/, 'of the form group/Kind/name'),
    'With `request`: issuer, such as cert-manager.io/Issuer/starling-ca.',
  ),
  requestAnchors: setting(
    'REQUEST_ANCHORS',
    '',
    readList,
    'With `request`: Secrets issued by a private authority, separated by commas; the first must hold the root as `ca.crt`. When the root changes, the node deletes them so that cert-manager reissues them.',
  ),
  requestCommonName: setting(
    'REQUEST_COMMON_NAME',
    null,
    readText(/^[ -~]{1,64}$/, 'at most 64 ASCII characters'),
    'With `request`: common name of the certificate, for an issuer that needs one.',
  ),
  requestDuration: setting(
    'REQUEST_DURATION',
    '720h',
    readDuration(60_000, 365 * 86_400_000),
    'With `request`: lifetime of the certificate, which is renewed after two thirds of it.',
  ),
  logLevel: setting('LOG_LEVEL', 'info', readLogLevel, 'Lowest level that is logged.'),
  logFormat: setting('LOG_FORMAT', 'json', readLogFormat, '`json`, or `pretty` for a terminal.'),
} as const;

type Values = SettingValues<typeof ownSettings>;
type ValidValues = ValidSettingValues<typeof ownSettings>;
export type Environment = Readonly<Record<string, string | undefined>>;

export type CertificateSettings =
  | { readonly source: 'files'; readonly directory: string }
  | {
      readonly source: 'request';
      readonly pod: string;
      readonly podUid: string;
      readonly namespace: string;
      readonly issuer: { readonly group: string; readonly kind: string; readonly name: string };
      readonly durationMs: number;
      readonly commonName?: string;
      /** Names of Secrets. */
      readonly anchors: readonly string[];
    };

export interface TelemetrySettings extends Pick<
  ValidValues,
  'ownAddress' | 'docker' | 'collectorsOff' | 'remoteMounts'
> {
  /** Prepended to every path of the machine; empty outside of containers. */
  readonly hostRoot: string;
  /** The path of its socket. */
  readonly mountHelper: string | null;
  readonly isHostRootPartial: boolean;
  readonly userMetrics: UserMetricSources;
}

export interface Settings extends NetworkSettings, Pick<ValidValues, 'metricsListen'> {
  readonly isTelemetryOnly: boolean;
  readonly api: ApiSettings;
  readonly certificates: CertificateSettings;
  /** Null: the Kubernetes API is not used. */
  readonly kubernetes: KubernetesSettings | null;
  /** Name of the Kubernetes node on which this pod runs. */
  readonly machine: string | null;
  readonly permittedNamespaces: readonly string[] | null;
  readonly telemetry: TelemetrySettings;
  /** The values of the settings that features declare, by their keys. */
  readonly features: Readonly<Record<string, unknown>>;
  readonly log: { readonly level: ValidValues['logLevel']; readonly format: ValidValues['logFormat'] };
  /** About values that were ignored. */
  readonly warnings: readonly string[];
}

/** For the log. The query of an exporter's URL may contain a secret. */
export function withoutSecrets(settings: Settings): object {
  const { userMetrics } = settings.telemetry;
  const exporters = userMetrics.exporters.map(withoutQuery);
  return {
    ...settings,
    telemetry: { ...settings.telemetry, userMetrics: { ...userMetrics, exporters } },
  };
}

/** Variables with the prefix STARLING_ that belong to the gateway or to the tests. */
const ignoredVariables = /^STARLING_(?:GATEWAY|TEST)_/;

/** Reads the one setting that decides which code the node loads. `readSettingsWith` reports an invalid value. */
export function asksForTelemetryOnly(environment: Environment, args: readonly string[]): boolean {
  const { telemetryOnly } = ownSettings;
  return readTable({ telemetryOnly }, environment, args, ignoredVariables).values.telemetryOnly === true;
}

/** Reads the node's own settings together with the settings of its features. @throws StartError that lists every error */
export function readSettingsWith(
  featureSettings: SettingTable,
  environment: Environment,
  args: readonly string[],
): Settings {
  const settingDefinitions = { ...ownSettings, ...featureSettings };
  const variables = { ...aliasedVariables(environment), ...environment };
  const { values, errors } = readTable(settingDefinitions, variables, args, ignoredVariables);
  if (values.apiPlaintext === true && values.apiListen !== null && !isLoopbackName(values.apiListen.host))
    errors.push(
      `STARLING_API_PLAINTEXT=true needs a loopback address, not ${values.apiListen.host}: without TLS anybody could read the API`,
    );
  const certificates = readCertificates(values, errors);
  const kubernetes = readKubernetes(values, errors);
  const warnings = describeIgnoredSettings(settingDefinitions, environment, args);
  const network = readNetworkSettings(values, errors, warnings);
  checkExporters(values, errors);
  if (network === null || certificates === null || errors.length > 0) throw new StartError(settingsMessage(errors));
  const valid = values as ValidValues;
  return Object.freeze({
    ...network,
    ...(valid.telemetryOnly && { labels: { ...network.labels, [modeLabel]: 'telemetry' } }),
    isTelemetryOnly: valid.telemetryOnly,
    api: apiSettingsOf(valid, valid.listen, environment, args),
    metricsListen: valid.metricsListen,
    certificates,
    kubernetes,
    machine: valid.machine,
    permittedNamespaces: valid.permittedNamespaces === null ? null : [...new Set(valid.permittedNamespaces.split(','))],
    telemetry: {
      hostRoot: valid.hostRoot ?? '',
      ownAddress: valid.ownAddress,
      docker: valid.docker,
      collectorsOff: valid.collectorsOff,
      remoteMounts: valid.remoteMounts,
      mountHelper: valid.mountHelper,
      isHostRootPartial: valid.hostRootPartial,
      userMetrics: { directory: valid.textfiles, exporters: valid.scrape, selected: valid.scrapeSelect },
    },
    features: Object.fromEntries(Object.entries(valid).filter(([key]) => key in featureSettings)),
    log: { level: valid.logLevel, format: valid.logFormat },
    warnings,
  });
}

/** Returns the plug-in's settings that the environment has under a second name. */
function aliasedVariables(environment: Environment): Environment {
  const given = Object.entries(plugIn?.manifest.settingAliases ?? {}).filter(([, alias]) => alias in environment);
  return Object.fromEntries(given.map(([name, alias]) => [variableOf(name), environment[alias]]));
}

function checkExporters({ scrape, scrapeSelect, scrapeRemote }: Values, errors: string[]): void {
  if (scrape === null || scrape.length === 0) return;
  if (scrapeSelect?.length === 0)
    errors.push('STARLING_SCRAPE_SELECT must name the metrics to publish, because STARLING_SCRAPE is set');
  const remote = scrape.map((url) => new URL(url)).find(({ host }) => !isLoopbackName(hostName(host) ?? ''));
  if (remote !== undefined && scrapeRemote === false)
    errors.push(`STARLING_SCRAPE: ${remote.host} is another machine. To allow that, set STARLING_SCRAPE_REMOTE=true`);
}

/** Null when a setting is missing or invalid. */
function readCertificates(values: Values, errors: string[]): CertificateSettings | null {
  const { certificateDir: directory, requestPod: pod, requestPodUid: podUid, requestNamespace: namespace } = values;
  const { certificates: source, requestIssuer: issuer, requestDuration: durationMs } = values;
  const anchors = values.requestAnchors ?? [];
  const required =
    source === 'files'
      ? { CERTIFICATE_DIR: directory }
      : { REQUEST_POD: pod, REQUEST_POD_UID: podUid, REQUEST_NAMESPACE: namespace, REQUEST_ISSUER: issuer };
  if (source === null) return null;
  for (const [name, value] of Object.entries(required))
    if (value === null) errors.push(`${variableOf(name)} must be set, because STARLING_CERTIFICATES is ${source}`);
  if (source === 'files') return directory === null ? null : { source, directory };
  if (pod === null || podUid === null || namespace === null || issuer === null || durationMs === null) return null;
  const [group = '', kind = '', name = ''] = issuer.split('/');
  const subject = values.requestCommonName === null ? {} : { commonName: values.requestCommonName };
  return { source, pod, podUid, namespace, issuer: { group, kind, name }, durationMs, anchors, ...subject };
}
