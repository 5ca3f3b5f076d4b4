import { isIP } from 'node:net';
import { hostName, isLoopbackName } from '@starling/contract';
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
import { type ProxySettings, readAddressRanges } from './people.ts';
import { allNodes } from './target-discovery.ts';
import { type TargetSettings, parseTargets } from './target-list.ts';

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
  listen: setting('GATEWAY_LISTEN', '127.0.0.1:8080', readHostPort, 'The web UI and its API (HTTP).'),
  metricsListen: setting('METRICS_LISTEN', '127.0.0.1:8081', readHostPort, '/metrics, /livez and /readyz (HTTP).'),
  targets: requiredSetting(
    'GATEWAY_TARGETS',
    readTargets,
    'Nodes that the web UI can show, `name=https://host:port,...`; the first is the designated one, which is shown by default while it answers.',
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
    'Host names under which browsers may open the web UI, separated by commas; `*.example.com` allows every name below example.com. IP addresses and `localhost` are always allowed.',
  ),
  hint: {
    ...setting(
      'GATEWAY_HINT',
      null,
      readText(/^.{1,300}$/, 'one line of at most 300 characters'),
      'A line that the web UI shows while nothing is wrong, from 40 s after the start of its node. Text between backticks appears as a command.',
    ),
    isText: true,
  },
  warning: {
    ...setting(
      'GATEWAY_WARNING',
      null,
      readText(/^.{1,300}$/, 'one line of at most 300 characters'),
      'A line that the web UI always shows, in place of `GATEWAY_HINT`.',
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
    'all',
    readTokenScope,
    'What needs the token: `all` (reading too), `write` (only changes that no operator has signed), or `none` (nothing, for owners with their own login). Unless it is `none`, a gateway that listens beyond its loopback address or allows a host name needs `GATEWAY_TOKEN_FILE`.',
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

const missingTokenError =
  'STARLING_GATEWAY_LISTEN or STARLING_GATEWAY_ALLOWED_HOSTS lets other machines reach the web UI, so it needs a token. ' +
  'Set STARLING_GATEWAY_TOKEN_FILE to a file with the output of "openssl rand -hex 32". ' +
  'If your own login guards the web UI, set STARLING_GATEWAY_TOKEN_SCOPE=none instead';

/** @throws SettingsError */
export function readGatewaySettings(
  environment: Readonly<Record<string, string | undefined>>,
  args: readonly string[],
): GatewaySettings {
  // Read the scope without its default, because an owner who sets `all` relies on a token also at the loopback address.
  const table = {
    ...gatewaySettingDefinitions,
    tokenScope: { ...gatewaySettingDefinitions.tokenScope, fallback: null },
  };
  const { values, errors } = readTable(table, environment, args, ignoredVariables);
  if (errors.length === 0 && values.tokenFile === null && values.tokenScope !== 'none') {
    if (isExposed(values as Values)) errors.push(missingTokenError);
    else if (values.tokenScope === 'all')
      errors.push('STARLING_GATEWAY_TOKEN_SCOPE=all needs STARLING_GATEWAY_TOKEN_FILE');
  }
  if (errors.length === 0 && (values.userHeader === null) !== (values.trustedProxies?.length === 0))
    errors.push('STARLING_GATEWAY_USER_HEADER and STARLING_GATEWAY_TRUSTED_PROXIES work only together');
  if (errors.length > 0) throw new SettingsError(errors);
  const { logLevel, logFormat, ...settings } = values as Values;
  const installation = environment['KUBERNETES_SERVICE_HOST'] ? 'kubernetes' : settings.installation;
  const tokenScope = values.tokenScope ?? gatewaySettingDefinitions.tokenScope.fallback;
  return Object.freeze({ ...settings, installation, tokenScope, log: { level: logLevel, format: logFormat } });
}

/** Whether other machines can reach a gateway with these settings, directly or through a proxy. */
export function isExposed({ listen, allowedHosts }: Pick<GatewaySettings, 'listen' | 'allowedHosts'>): boolean {
  return !isLoopbackName(listen.host) || allowedHosts.some((host) => !isLoopbackName(host));
}

/** The stored gateway.env of a host may hold `remote`, which `starling invite --ssh --page` of 0.9.0 wrote. */
function readTokenScope(text: string): Result<'all' | 'write' | 'none'> {
  return readOneOf('all', 'write', 'none')(text === 'remote' ? 'all' : text);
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
