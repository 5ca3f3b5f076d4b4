/**
 * Turns a Docker host into a host of a network, before each start of compose.yaml. A host without an invitation creates its own
 * network, as `init`, `invite --page` and `join` would. Every start then stores the choices that the user has given.
 */
import { existsSync, rmSync } from 'node:fs';
import { formatHostPort } from '@starling/runtime';
import { writeFileAtomically } from '../../files.ts';
import { ownAddresses, seedTargetsOf } from '../../hosts/addresses.ts';
import { describeExampleTopic, refuseExampleTopic } from '../hosts/example-topic.ts';
import type { HostFolder } from '../../hosts/host-folder.ts';
import { checkInvitation, installInvitation, UnknownRootError } from '../../hosts/install.ts';
import { type Invitation, newNetworkSettings } from '../../hosts/invitation.ts';
import { makeLeafKey, publicKeyInfoOf } from '../../hosts/keys.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import { gatewaySettingsFor, isLoopbackUrl, isServedDirectly, pageUrlVariable } from '../../hosts/page-address.ts';
import { listensInPublic, safeListenHost } from '../../hosts/page-exposure.ts';
import {
  describeUnusableAddresses,
  receiverNames,
  rejectNewUnusableAddresses,
  saveReceivers,
} from '../hosts/receivers.ts';
import type { Variables } from '../../hosts/settings-file.ts';
import { CommandError } from '../../usage.ts';
import { type Choices, defaultAddress, defaultName } from './choices.ts';
import { closedPortSettings, hasClosedPorts, openPortsIfInvited, storeSettings } from '../../compose/closed-ports.ts';

type Print = (line: string) => void;

const gossipPort = 9_740;
/** The gateway's usual ports, 8080 and 8081, are the first that other containers publish. */
const pagePort = 9_743;
const pageMetricsPort = 9_744;
const signInAdvice = 'To sign in, run: docker compose exec ui starling sign-in';
const tunnelAdvice = `To reach it, run: ssh -L ${pagePort}:127.0.0.1:${pagePort} HOST`;
/**
 * While this file exists, each start chooses a safe address for the web UI. The file is absent once the user has chosen a
 * URL. A volume from before release 0.6.0 lacks the file too, and its stored URL may be such a choice.
 */
const automaticPageFile = 'automatic-page';

/** @throws CommandError */
// oxlint-disable-next-line complexity
export async function setUpHost(
  host: HostFolder,
  operator: OperatorFolder,
  choices: Choices,
  print: Print,
  interfaceAddresses: readonly string[] = ownAddresses(),
): Promise<void> {
  checkReceivers(host, choices.notify ?? '');
  const isFounder = choices.invitation === undefined && !host.has('node');
  const address = choices.address ?? (isFounder ? defaultAddress() : undefined);
  if (isFounder) await createNetwork(host, operator, address ?? '', choices.notify);
  if (choices.invitation !== undefined)
    install(host, withOwnSeeds(choices.invitation, host, operator), print, choices.newRoot);
  if (choices.pageUrl !== undefined && existsSync(host.file(automaticPageFile))) {
    rmSync(host.file(automaticPageFile));
    storeSettings(host, 'node', { STARLING_NOTIFY_WELCOME: signInAdvice });
  }
  storeChoices(host, operator, { ...choices, address });
  if (existsSync(host.file(automaticPageFile)) && operator.exists) storeSafePage(host, operator, interfaceAddresses);
  openPortsIfInvited(host, operator);
  const { STARLING_NAME: name, STARLING_NOTIFY: notify = '', [pageUrlVariable]: pageUrl } = host.variables('node');
  print(isFounder ? `${name} has created its own network.` : `${name} keeps its identity and its network.`);
  print(
    `Notifications: ${receiverNames(notify).join(', ') || 'none from this host. To get them, set STARLING_NOTIFY'}.`,
  );
  for (const sentence of describeUnusableAddresses(notify)) print(sentence);
  if (!isFounder && choices.notify !== undefined)
    print('Other hosts keep their receivers until they get STARLING_NOTIFY too.');
  if (pageUrl !== undefined && host.has('gateway')) print(`The web UI is at ${pageUrl}. ${signInAdvice}`);
  for (const line of [describeExampleTopic(notify) ?? [], describeExposure(host, operator, interfaceAddresses)].flat())
    print(line);
}

/** Compose passes the same variables at every start, so a host must keep starting with the addresses that it has. */
function checkReceivers(host: HostFolder, notify: string): void {
  if (!host.has('node')) refuseExampleTopic(notify, 'STARLING_NOTIFY');
  rejectNewUnusableAddresses(notify, host.variables('node')['STARLING_NOTIFY'] ?? '', 'STARLING_NOTIFY');
}

function describeExposure(host: HostFolder, operator: OperatorFolder, interfaceAddresses: readonly string[]): string[] {
  const listen = host.variables('gateway')['STARLING_GATEWAY_LISTEN'] ?? '';
  const lines: string[] = [];
  if (existsSync(host.file(automaticPageFile)) && listen.startsWith('127.'))
    lines.push(
      `The web UI has no TLS, so it is not offered on a public address. ${tunnelAdvice}`,
      'To give it another address, set STARLING_NOTIFY_PAGE_URL.',
    );
  if (listensInPublic(listen, interfaceAddresses))
    lines.push(
      `Warning: the web UI takes sign-ins without TLS on a public address. To close it, set STARLING_NOTIFY_PAGE_URL=http://127.0.0.1:${pagePort}`,
    );
  if (hasClosedPorts(host)) lines.push('The ports 9740 and 9741 stay closed until you invite a host.');
  else if (operator.exists && operator.admittedHosts(Date.now()).length === 1)
    lines.push(
      `The ports 9740 and 9741 are open, although no other host is invited. To close them, add STARLING_LISTEN: "127.0.0.1:9740" and STARLING_API_REMOTE: "false" to the environment of the service "node".`,
    );
  return lines;
}

function storeSafePage(host: HostFolder, operator: OperatorFolder, interfaceAddresses: readonly string[]): void {
  const network = operator.network();
  const address = seedTargetsOf(network.seeds.join(','))[0]?.host ?? '127.0.0.1';
  const listenHost = safeListenHost(address, interfaceAddresses);
  const isLocal = listenHost === '127.0.0.1';
  const pageUrl = `http://${formatHostPort({ host: isLocal ? listenHost : address, port: pagePort })}/`;
  const welcome = isLocal ? `${tunnelAdvice} - ${signInAdvice}` : signInAdvice;
  storeSettings(host, 'node', { [pageUrlVariable]: pageUrl, STARLING_NOTIFY_WELCOME: welcome });
  storeSettings(host, 'gateway', {
    ...gatewaySettingsFor(pageUrl, host.variables('gateway'), false),
    STARLING_GATEWAY_LISTEN: formatHostPort({ host: listenHost, port: pagePort }),
  });
  operator.saveNetwork({ ...network, settings: { ...network.settings, [pageUrlVariable]: pageUrl } });
}

async function createNetwork(
  host: HostFolder,
  operator: OperatorFolder,
  address: string,
  notify: string | undefined,
): Promise<void> {
  const seed = formatHostPort({ host: address, port: gossipPort });
  if (!operator.exists) await operator.create('starling', [seed], newNetworkSettings);
  const nodeKey = makeLeafKey();
  const pageKey = makeLeafKey();
  const { node, page, ...invitation } = await operator.invite({
    name: defaultName(),
    labels: '',
    days: Number.POSITIVE_INFINITY,
    notify,
    nodeKey: publicKeyInfoOf(nodeKey),
    pageKey: publicKeyInfoOf(pageKey),
  });
  const leaves = { node: { ...node, key: nodeKey }, ...(page && { page: { ...page, key: pageKey } }) };
  // The first host dials nobody, so it keeps working when DHCP changes its address.
  const settings = { ...invitation.settings, ...closedPortSettings, STARLING_NOTIFY_WELCOME: signInAdvice };
  install(host, { ...invitation, ...leaves, settings, seeds: [] }, () => undefined);
  writeFileAtomically(host.file(automaticPageFile), '', 0o644);
  storeSettings(host, 'gateway', {
    STARLING_GATEWAY_LISTEN: `127.0.0.1:${pagePort}`,
    STARLING_METRICS_LISTEN: `127.0.0.1:${pageMetricsPort}`,
  });
}

/** The first host dials nobody, also after a new invitation. */
function withOwnSeeds(invitation: Invitation, host: HostFolder, operator: OperatorFolder): Invitation {
  return operator.exists && host.variables('node')['STARLING_SEEDS'] === '' ? { ...invitation, seeds: [] } : invitation;
}

function install(host: HostFolder, invitation: Invitation, print: Print, newRoot?: string): void {
  const leave = 'run "docker compose down --volumes" first, which deletes the keys and the history of this host';
  try {
    const checked = checkInvitation(host, invitation, Date.now(), newRoot, leave);
    installInvitation(host, checked, { group: null, defaults: {}, onNotice: print });
  } catch (error) {
    if (!(error instanceof UnknownRootError)) throw error;
    throw new CommandError(
      `The invitation is for another network than this host's: to move, ${leave}. If you have only replaced the root, add --new-root to the service "join" (docs/operate/certificates.md).`,
    );
  }
}

/** The operator's folder gets the choices too, so that later invitations carry them. */
function storeChoices(host: HostFolder, operator: OperatorFolder, choices: Choices): void {
  const { notify, address, readsLogs } = choices;
  const pageUrl = choices.pageUrl ?? derivedPageUrl(host, operator, address);
  const common: Variables = {
    ...(pageUrl !== undefined && { [pageUrlVariable]: pageUrl }),
    ...(readsLogs !== undefined && { STARLING_LOGS: String(readsLogs) }),
  };
  storeSettings(host, 'node', { ...common, ...(notify !== undefined && { STARLING_NOTIFY: notify }) });
  if (pageUrl !== undefined && host.has('gateway'))
    storeSettings(host, 'gateway', pageSettingsFor(pageUrl, host, operator.exists));
  if (!operator.exists) return;
  if (notify !== undefined) saveReceivers(operator, notify);
  const network = operator.network();
  const seeds = address === undefined ? network.seeds : [formatHostPort({ host: address, port: gossipPort })];
  operator.saveNetwork({ ...network, seeds, settings: { ...network.settings, ...common } });
}

/** The web UI's address follows the host's address, unless the user has chosen another URL, which may keep the web UI private. */
function derivedPageUrl(host: HostFolder, operator: OperatorFolder, address: string | undefined): string | undefined {
  if (address === undefined || !operator.exists || existsSync(host.file(automaticPageFile))) return undefined;
  const urlOf = (seed: string): string => `http://${seed.replace(/:\d+$/, '')}:${pagePort}/`;
  const stored = host.variables('node')[pageUrlVariable];
  const wasChosen = stored !== undefined && !operator.network().seeds.some((seed) => urlOf(seed) === stored);
  return wasChosen ? undefined : urlOf(formatHostPort({ host: address, port: gossipPort }));
}

/** The gateway moves to the port of the address. Behind a reverse proxy, the first host closes its port to other machines. */
function pageSettingsFor(pageUrl: string, host: HostFolder, isFirstHost: boolean): Variables {
  const { protocol, port } = new URL(pageUrl);
  const isLocal = protocol === 'http:' && port !== '' && isLoopbackUrl(pageUrl);
  return {
    ...gatewaySettingsFor(pageUrl, host.variables('gateway'), false),
    ...(isFirstHost && { STARLING_GATEWAY_LISTEN: `127.0.0.1:${pagePort}` }),
    ...(isLocal && { STARLING_GATEWAY_LISTEN: `127.0.0.1:${port}` }),
    ...(isServedDirectly(pageUrl) && { STARLING_GATEWAY_LISTEN: listenAddressAt(Number(port)) }),
  };
}

function listenAddressAt(port: number): string {
  return formatHostPort({ host: ownAddresses().some((address) => address.includes(':')) ? '::' : '0.0.0.0', port });
}
