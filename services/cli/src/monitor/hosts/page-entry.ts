/** Tells a running network where its web UI is. */
import { lookup } from 'node:dns/promises';
import type { PageResponse } from '@starling/monitor/api';
import { pageAddressCodec, pageAddressLimits, pageEntryKey, pageKind } from '@starling/monitor/cli';
import { signEntry } from '@starling/gossip/format';
import { useGateway } from '../../gateway-client.ts';
import { commandName } from '../../installation.ts';
import { readSavedGateway, saveGateway } from '../../saved-gateway.ts';
import { formatEntry, verifiedEntries } from '../../signed-entries.ts';
import { CommandError } from '../../usage.ts';
import { HostFolder } from '../../hosts/host-folder.ts';
import { networkSettingsError } from '../../hosts/invitation.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import { hostOf, isLoopbackUrl, pageUrlVariable } from '../../hosts/page-address.ts';
import { opensPortByDefault } from '../../hosts/page-exposure.ts';
import { hostOfDestination } from '../../hosts/seeds.ts';
import { readRemoteToken, resolveSshAlias } from '../../hosts/ssh.ts';
import { MonitorClient } from '../monitor-client.ts';

const gatewayPort = 8_080;
const loopbackPageUrl = `http://127.0.0.1:${gatewayPort}/`;

/** Signs the address, retires the addresses that the folder or the network has had, and spreads the entry. */
export async function announcePage(api: MonitorClient, folder: OperatorFolder, url: string): Promise<PageResponse> {
  const network = folder.network();
  // The new entry takes over parts of the previous entry, so a node must not be able to invent that entry.
  const [previous] = verifiedEntries(pageKind, (await api.ask('getPage')).entries, network);
  const before = previous && pageAddressCodec.decode(previous.value);
  const earlier = [
    network.settings?.[pageUrlVariable],
    network.defaultPageUrl,
    before?.url,
    ...folder
      .invitations()
      .reverse()
      .map(({ pageUrl }) => pageUrl),
    ...(before?.retired ?? []),
  ];
  const retired = [...new Set(earlier)]
    .flatMap((address) => (address === undefined || address === url ? [] : address))
    .slice(0, pageAddressLimits.retired);
  const draft = { key: pageEntryKey, expiresAtMs: null, value: pageAddressCodec.encode({ url, retired }) };
  const scope = { cluster: network.cluster, kind: pageKind };
  const entry = signEntry(scope, draft, folder.signer(), { previous, nowMs: Date.now() });
  return api.ask('replacePage', { entry: formatEntry(pageKind, entry) });
}

/**
 * Returns the address at which a host of `invite --ssh --page` would serve the web UI, if nobody has typed an address.
 * A host on the internet gets the loopback address, which browsers reach through `ssh -L`.
 */
export async function proposePageUrl(
  folder: OperatorFolder,
  destination: string,
  hostAddresses: readonly string[],
): Promise<string | undefined> {
  const network = folder.network();
  if (network.settings?.[pageUrlVariable] !== undefined) return undefined;
  const host = hostOfDestination((await resolveSshAlias(destination)) ?? destination);
  const url = `http://${host.toLowerCase()}:${gatewayPort}/`;
  if (networkSettingsError({ ...network, defaultPageUrl: url }) !== null || isLoopbackUrl(url)) return loopbackPageUrl;
  // A cloud maps the public address behind a name to a private address of the machine, so the name is resolved here.
  const resolved = await lookup(hostOf(url), { family: 4 }).catch(() => null);
  return resolved !== null && opensPortByDefault(resolved.address, hostAddresses) ? url : loopbackPageUrl;
}

/**
 * Makes a host that has just joined the web UI of the network: later invitations carry its address, commands ask its
 * gateway, and senders that joined earlier learn the address. Returns lines for the user.
 */
export async function adoptPage(
  folder: OperatorFolder,
  url: string,
  host: { readonly name: string; readonly destination: string },
): Promise<string[]> {
  folder.saveNetwork({ ...folder.network(), defaultPageUrl: url });
  const lines = [`Messages link to ${url}. If your phone cannot open that: ${commandName()} page ADDRESS`];
  if (url === loopbackPageUrl)
    lines.unshift(
      `The web UI has no TLS, and ${host.name} may be on the internet, so its port stays closed. To reach it, run: ssh -L ${gatewayPort}:127.0.0.1:${gatewayPort} ${host.destination}`,
    );
  try {
    const token = await readRemoteToken(host.destination);
    const gateway = { url: `http://127.0.0.1:${gatewayPort}`, ssh: host.destination, token };
    // On a joined host, commands ask the node of that host, and keep doing so.
    if (readSavedGateway(folder) === null && !new HostFolder().has('node')) saveGateway(folder, gateway);
    if (folder.invitations().some(({ name }) => name !== host.name))
      await announcePage(new MonitorClient(useGateway(gateway)), folder, url);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    lines.push(`Hosts that joined earlier have not learned the address: ${error.message}`);
    lines.push(`Run "${commandName()} connect --ssh ${host.destination}" and "${commandName()} page ${url}".`);
  }
  return [...lines, `To sign in on a phone or in a browser: ${commandName()} sign-in`];
}
