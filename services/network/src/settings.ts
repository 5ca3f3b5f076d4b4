/** The settings that every member has, whether it is a node or a program that embeds the network. */
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { type Address, modeLabel, replicaLabel, type Result, truncateText } from '@starling/gossip';
import {
  canonicalIp,
  describeJoinedLabels,
  formatHostPort,
  type HostPort,
  readClusterName,
  readHostPort,
  readIps,
  readLabels,
  readList,
  readOneOf,
  readPath,
  readRatio,
  readSampleInterval,
  readText,
  requiredSetting,
  setting,
  type SettingValues,
  type ValidSettingValues,
} from '@starling/runtime';

export const networkSettingDefinitions = {
  cluster: setting(
    'CLUSTER',
    'starling',
    readClusterName,
    'Name of the network, which every certificate contains. Nodes of another network are rejected.',
  ),
  name: setting(
    'NAME',
    null,
    readText(/^[\x21-\x7e]{1,63}$/, 'a name of 1 to 63 printable ASCII characters without spaces'),
    'Display name of this node; by default the host name. Running nodes that share a name are reported.',
  ),
  listen: setting(
    'LISTEN',
    '0.0.0.0:9740',
    readHostPort,
    'Gossip (QUIC, and TLS over TCP): UDP and TCP at this port. `[::]:9740` serves IPv6 and IPv4.',
  ),
  transport: setting(
    'TRANSPORT',
    'auto',
    readOneOf('auto', 'quic', 'tcp'),
    'What carries gossip: `auto` uses QUIC, and TCP where QUIC does not work; `quic` and `tcp` use only one.',
  ),
  advertise: setting(
    'ADVERTISE',
    null,
    readHostPort,
    'Address at which other nodes can dial this one; by default `LISTEN`, unless that is unspecified (0.0.0.0 or [::]). Without an address, this node only dials others.',
  ),
  advertiseIps: setting(
    'ADVERTISE_IPS',
    null,
    readAdvertiseIps,
    'Addresses of this machine or pod, separated by commas. Unless `ADVERTISE` is set, the first one of the same family as `LISTEN` is advertised, with the port of `LISTEN`. `auto`, the default of a joined host, follows the address from which the machine reaches its seeds.',
  ),
  dataDir: setting(
    'DATA_DIR',
    './starling-data',
    readPath,
    'Directory with the identity of this node and all that it remembers, such as its history (docs/reference/stored-files.md). Must survive restarts.',
  ),
  certificateDir: setting(
    'CERTIFICATE_DIR',
    null,
    readPath,
    'With `files`: directory with tls.crt and tls.key. Changes take effect without a restart.',
  ),
  trustDir: requiredSetting(
    'TRUST_DIR',
    readPath,
    'Directory with the trusted roots (every *.crt and *.pem). Changes take effect without a restart.',
  ),
  seeds: setting(
    'SEEDS',
    '',
    readList,
    'Where to find other nodes, separated by commas: `host:port`, `[v6]:port` or `name:port`. All addresses of a name are used, and it is resolved repeatedly.',
  ),
  connectionRatio: setting(
    'CONNECTION_RATIO',
    null,
    readRatio,
    'Share of the other nodes to connect to. By default log2 N + 1 nodes, which suits networks of more than about 30.',
  ),
  sampleInterval: setting(
    'SAMPLE_INTERVAL',
    null,
    readSampleInterval,
    'How often this node samples and publishes its metrics. By default every second, and every 15 s in idle mode, which an incident does not end (docs/how-it-works.md). The interval grows if the network would exceed 100 samples per second.',
  ),
  labels: setting(
    'LABELS',
    '',
    readLabels,
    'Labels of this node, such as `zone=a,rack=7`. Every node of the network can read them. Nodes with the same `zone` connect to each other first, which saves traffic between zones.',
  ),
} as const;

type Values = SettingValues<typeof networkSettingDefinitions>;
type ValidValues = ValidSettingValues<typeof networkSettingDefinitions>;

export interface NetworkSettings extends Pick<
  ValidValues,
  'cluster' | 'listen' | 'transport' | 'dataDir' | 'trustDir' | 'seeds'
> {
  readonly name: string;
  readonly advertise: Address | null;
  /** True if the node finds its address by itself, and follows the changes of that address. */
  readonly followsOwnAddress: boolean;
  readonly connections: { readonly type: 'ratio'; readonly ratio: number } | { readonly type: 'logarithmic' };
  readonly sampleIntervalMs: number;
  readonly isIdleEnabled: boolean;
  readonly labels: Readonly<Record<string, string>>;
}

/** The labels that only Starling sets. */
export const reservedLabels: readonly string[] = [modeLabel, replicaLabel];

/** Adds to `errors` and `warnings`. Returns null if there is any error, including the errors from reading the values. */
export function readNetworkSettings(values: Values, errors: string[], warnings: string[]): NetworkSettings | null {
  const joinedLabels = describeJoinedLabels(values.labels ?? {});
  if (joinedLabels !== null) warnings.push(`STARLING_LABELS: ${joinedLabels}`);
  const givenLabels = Object.entries(values.labels ?? {});
  const labels = Object.fromEntries(givenLabels.filter(([key]) => !reservedLabels.includes(key)));
  for (const [key] of givenLabels)
    if (reservedLabels.includes(key))
      warnings.push(`STARLING_LABELS: ${key} is ignored, because Starling sets that label`);
  const advertise = readAdvertise(withoutUndialable(values, warnings), errors);
  if (errors.length > 0) return null;
  const valid = values as ValidValues;
  return {
    cluster: valid.cluster,
    name: valid.name ?? truncateText(hostname(), 63),
    listen: valid.listen,
    transport: valid.transport,
    advertise: advertise === null ? null : formatHostPort(advertise),
    followsOwnAddress: advertise === null && values.advertiseIps === 'auto' && values.listen?.port !== 0,
    dataDir: valid.dataDir,
    trustDir: valid.trustDir,
    seeds: valid.seeds,
    connections:
      valid.connectionRatio === null
        ? ({ type: 'logarithmic' } as const)
        : ({ type: 'ratio', ratio: valid.connectionRatio } as const),
    sampleIntervalMs: valid.sampleInterval ?? 1_000,
    isIdleEnabled: valid.sampleInterval === null,
    labels,
  };
}

function readAdvertiseIps(text: string): Result<readonly string[] | 'auto'> {
  return text === 'auto' ? { ok: true, value: text } : readIps(text);
}

/** Another node that dialled 0.0.0.0 would reach itself. */
function withoutUndialable(values: Values, warnings: string[]): Values {
  const isUnspecified = (ip: string): boolean => ['0.0.0.0', '::'].includes(canonicalIp(ip));
  const advice = 'Set an address of this machine that other nodes can reach';
  let { advertise, advertiseIps } = values;
  if (advertise !== null && (isUnspecified(advertise.host) || advertise.port === 0)) {
    warnings.push(`STARLING_ADVERTISE is ignored: no node can dial ${formatHostPort(advertise)}. ${advice}`);
    advertise = null;
  }
  if (advertiseIps !== 'auto' && advertiseIps?.some(isUnspecified) === true) {
    warnings.push(
      `STARLING_ADVERTISE_IPS: ${advertiseIps.find(isUnspecified)} is ignored: no node can dial it. ${advice}`,
    );
    const others = advertiseIps.filter((ip) => !isUnspecified(ip));
    advertiseIps = others.length > 0 ? others : null;
  }
  return { ...values, advertise, advertiseIps };
}

/** The gossip socket answers from its own address, so the advertised one must be of a family that it serves. Null when it is unknown. */
function readAdvertise({ advertise, advertiseIps, listen }: Values, errors: string[]): HostPort | null {
  if (advertise !== null || listen === null) return advertise;
  if (advertiseIps === null || advertiseIps === 'auto' || listen.port === 0) {
    const isSpecific = listen.host !== '0.0.0.0' && listen.host !== '::';
    return isSpecific && listen.port !== 0 ? listen : null;
  }
  const ofFamily = advertiseIps.find((ip) => isIP(ip) === isIP(listen.host));
  const host = ofFamily ?? (listen.host === '::' ? advertiseIps[0] : undefined);
  if (host !== undefined) return { host, port: listen.port };
  errors.push(
    `STARLING_ADVERTISE_IPS: no address in ${advertiseIps.join(', ')} is of the same family as STARLING_LISTEN, ${formatHostPort(listen)}`,
  );
  return null;
}
