/** The settings of the node's API: where it listens, and what a member may do there. */
import { isIPv6 } from 'node:net';
import { type HostPort, readBoolean, readHostPort, setting, type ValidSettingValues } from '@starling/runtime';

export interface ApiSettings {
  readonly listen: HostPort;
  readonly plaintext: boolean;
  readonly connectionsForMembers: boolean;
  readonly actionsForMembers: boolean;
}

export const apiSettingDefinitions = {
  apiListen: setting('API_LISTEN', '127.0.0.1:9741', readHostPort, 'API (HTTPS with mutual TLS).'),
  apiRemote: setting(
    'API_REMOTE',
    'false',
    readBoolean,
    'Serves the API on all addresses, so that a gateway on another host can ask this node. It has no effect if STARLING_API_LISTEN or STARLING_API_PLAINTEXT is set. `starling init` sets it for a new network.',
  ),
  apiActionsForMembers: setting(
    'API_ACTIONS_FOR_MEMBERS',
    'false',
    readBoolean,
    'Lets every certificate of the network act through the API, for example add a silence. Otherwise only gateways and the certificate of this node can.',
  ),
  apiPlaintext: setting('API_PLAINTEXT', 'false', readBoolean, 'API without TLS; only on a loopback address.'),
  apiConnectionsForMembers: setting(
    'API_CONNECTIONS_FOR_MEMBERS',
    'false',
    readBoolean,
    'Lets every certificate of the network read who is connected to whom (`/v1/peers`, `via`, `hops`). Otherwise only gateways and the certificate of this node can.',
  ),
} as const;

/** `environment` and `args` tell whether the user has set the address of the API. */
export function apiSettingsOf(
  values: ValidSettingValues<typeof apiSettingDefinitions>,
  gossipAddress: HostPort,
  environment: Readonly<Record<string, string | undefined>>,
  args: readonly string[],
): ApiSettings {
  const isGiven = Boolean(environment['STARLING_API_LISTEN']) || args.some((arg) => /^--api-listen(?:=|$)/.test(arg));
  const isRemote = values.apiRemote && !values.apiPlaintext && !isGiven;
  const allAddresses = isIPv6(gossipAddress.host) ? '::' : '0.0.0.0';
  return {
    listen: isRemote ? { host: allAddresses, port: values.apiListen.port } : values.apiListen,
    plaintext: values.apiPlaintext,
    connectionsForMembers: values.apiConnectionsForMembers,
    actionsForMembers: values.apiActionsForMembers,
  };
}
