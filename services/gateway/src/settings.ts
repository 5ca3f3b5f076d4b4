import { isIP } from 'node:net';
import { hostName } from '@starling/contract';
import type { Result } from '@starling/gossip/format';
import {
  type LogOptions,
  requiredSetting,
  readClusterName,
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
  type ValidSettingValues,
} from '@starling/runtime';
import { type ProxySettings, readAddressRanges } from './people.js';
import { allNodes } from './target-discovery.js';
import { type TargetSettings, parseTargets } from './target-list.js';

type Values = ValidSettingValues<typeof gatewaySettingDefinitions>;
type OptionalValues = Partial<Pick<Values, 'hint' | 'warning' | 'policyEditor'>> & ProxySettings;
type RequiredValues = Omit<Values, keyof OptionalValues | 'installation' | 'logLevel' | 'logFormat'>;

/** `gatewaySettingDefinitions` describes each setting. */
export interface GatewaySettings extends RequiredValues, OptionalValues {
  /** The sign-in dialog shows the commands of this kind of installation. */
  readonly installation?: 'host' | 'compose' | 'kubernetes';
  readonly log: LogOptions;
}

type ConfiguredTargets = readonly [TargetSettings, ...TargetSettings[]];

/** The message lists all errors. The process exits with code 78 (configuration). */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';

  constructor(errors: readonly string[]) {
    super(settingsMessage(errors));
  }
}

/** In the order of docs/reference/settings.md. */
export const gatewaySettingDefinitions = {
  cluster: setting('CLUSTER', 'starling', readClusterName, 'Name of the network, as in the certificates of its nodes.'),
  listen: setting('GATEWAY_LISTEN', '127.0.0.1:8080', readHostPort, 'The page and its API (HTTP).'),
  metricsListen: setting('METRICS_LISTEN', '127.0.0.1:8081', readHostPort, '/metrics, /livez and /readyz (HTTP).'),
  targets: requiredSetting(
    'GATEWAY_TARGETS',
    readTargets,
    'Nodes that the page can show, `name=https://host:port,...`; the first is the designated one, which is shown by default while it answers.',
  ),
  targetsFile: setting(
    'GATEWAY_TARGETS_FILE',
    null,
    readPath,
    'File with additional nodes, one `name=https://host:port` per line. `*=https://host:port` stands for all nodes at the addresses of this host name. Changes take effect without a restart.',
  ),
  addressFile: setting(
    'GATEWAY_ADDRESS_FILE',
    null,
    readPath,
    'File in which the gateway keeps the last good addresses of its targets, so that it reaches them after a restart while DNS is down.',
  ),
  allowedHosts: setting(
    'GATEWAY_ALLOWED_HOSTS',
    '',
    readHosts,
    'Host names under which browsers may open the page, separated by commas; `*.example.com` allows every name below example.com. IP addresses and `localhost` are always allowed.',
  ),
  hint: {
    ...setting(
      'GATEWAY_HINT',
      null,
      readText(/^.{1,300}$/, 'one line of at most 300 characters'),
      'A line that the page shows while nothing is wrong, from 40 s after the start of its node. Text between backticks appears as a command.',
    ),
    isText: true,
  },
  warning: {
    ...setting(
      'GATEWAY_WARNING',
      null,
      readText(/^.{1,300}$/, 'one line of at most 300 characters'),
      'A line that the page always shows, in place of `GATEWAY_HINT`. The chart sets it if every pod can use the web UI without a token.',
    ),
    isText: true,
  },
  policyEditor: setting(
    'GATEWAY_POLICY_EDITOR',
    null,
    readPath,
    'Unix socket of the policy editor, through which the web UI edits mutes, checks and rules. compose.yaml and the demo set it.',
  ),
  installation: setting(
    'GATEWAY_INSTALLATION',
    'host',
    readOneOf('host', 'compose'),
    'The kind of installation whose commands the sign-in dialog shows. compose.yaml sets it, and a pod needs no value.',
  ),
  tokenFile: setting(
    'GATEWAY_TOKEN_FILE',
    null,
    readPath,
    'File with a token of at least 16 characters that clients must show. The commands of `starling` read the same variable. Changes take effect without a restart.',
  ),
  tokenScope: setting(
    'GATEWAY_TOKEN_SCOPE',
    'write',
    readOneOf('write', 'remote', 'all'),
    'What needs the token: `write` (every request that changes something, except what an operator has signed), `remote` (also reading, except at the loopback address), or `all` (also reading).',
  ),
  userHeader: setting(
    'GATEWAY_USER_HEADER',
    null,
    readText(/^[\w-]+$/, 'the name of an HTTP header'),
    'Header in which a trusted proxy names the user that it has authenticated, such as `Remote-User`. That user needs no token.',
  ),
  trustedProxies: setting(
    'GATEWAY_TRUSTED_PROXIES',
    '',
    readAddressRanges,
    'IP addresses or CIDR ranges of the proxies whose `GATEWAY_USER_HEADER` counts, separated by commas.',
  ),
  certificateDir: requiredSetting(
    'CERTIFICATE_DIR',
    readPath,
    'Directory with tls.crt and tls.key of the gateway. Changes take effect without a restart.',
  ),
  trustDir: requiredSetting(
    'TRUST_DIR',
    readPath,
    'Directory with the trusted roots (every *.crt and *.pem). Changes take effect without a restart.',
  ),
  logLevel: setting('LOG_LEVEL', 'info', readLogLevel, 'Lowest level that is logged.'),
  logFormat: setting('LOG_FORMAT', 'json', readLogFormat, '`json`, or `pretty` for a terminal.'),
} as const;

/** Variables of a node are errors here: STARLING_LISTEN is probably meant to be STARLING_GATEWAY_LISTEN. */
const ignoredVariables = /^STARLING_(?:TEST_|GATEWAY_LOGIN_FILE$)/;

/** @throws SettingsError */
export function readGatewaySettings(
  environment: Readonly<Record<string, string | undefined>>,
  args: readonly string[],
): GatewaySettings {
  const { values, errors } = readTable(gatewaySettingDefinitions, environment, args, ignoredVariables);
  if ((values.tokenScope === 'all' || values.tokenScope === 'remote') && values.tokenFile === null)
    errors.push(`STARLING_GATEWAY_TOKEN_SCOPE=${values.tokenScope} needs STARLING_GATEWAY_TOKEN_FILE`);
  if (errors.length === 0 && (values.userHeader === null) !== (values.trustedProxies?.length === 0))
    errors.push('STARLING_GATEWAY_USER_HEADER and STARLING_GATEWAY_TRUSTED_PROXIES work only together');
  if (errors.length > 0) throw new SettingsError(errors);
  const { logLevel, logFormat, ...settings } = values as Values;
  const installation = environment['KUBERNETES_SERVICE_HOST'] ? 'kubernetes' : settings.installation;
  return Object.freeze({ ...settings, installation, log: { level: logLevel, format: logFormat } });
}

function readTargets(text: string): Result<ConfiguredTargets> {
  const errors: string[] = [];
  const [first, ...others] = parseTargets(text.split(','), [], errors);
  if ([first, ...others].some((target) => target?.name === allNodes))
    errors.push('"*" is possible only in STARLING_GATEWAY_TARGETS_FILE');
  if (errors.length > 0) return { ok: false, reason: errors.join('; ') };
  return first === undefined ? { ok: false, reason: 'it contains no node' } : { ok: true, value: [first, ...others] };
}

/** Null if the entry is malformed. */
function readHost(entry: string): string | null {
  const [, wildcard = '', rest = ''] = /^(\*\.)?(.*)$/.exec(entry) ?? [];
  const name = wildcard !== '' && isIP(rest) !== 0 ? null : hostName(rest);
  return name === null ? null : wildcard + name;
}

function readHosts(text: string): Result<readonly string[]> {
  const list = readList(text);
  const entries = list.ok ? list.value : [];
  const malformed = entries.filter((entry) => readHost(entry) === null);
  if (malformed.length > 0)
    return { ok: false, reason: malformed.map((entry) => `"${entry}" is not a host name`).join('; ') };
  return { ok: true, value: entries.flatMap((entry) => readHost(entry) ?? []) };
}
