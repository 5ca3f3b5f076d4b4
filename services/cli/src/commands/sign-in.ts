/** `starling sign-in`: prints a link that signs a browser in, and its QR code for a phone. */
import { paths, schemas, type SignInTicket } from '@starling/contract';
import { defineCommand } from '../command.ts';
import { fetchFrom, gatewayFlags, gatewayUrl, isHostFolder, useGateway, userName } from '../gateway-client.ts';
import { composeFolder } from '../hosts/container.ts';
import { ownAddresses } from '../hosts/addresses.ts';
import { HostFolder } from '../hosts/host-folder.ts';
import { OperatorFolder } from '../hosts/operator-folder.ts';
import { isLoopbackUrl, pageUrlOf, pageUrlVariable, readPageFlag } from '../hosts/page-address.ts';
import { hostOfDestination } from '../hosts/seeds.ts';
import { gatewayOfHost } from '../hosts/token.ts';
import { commandName } from '../installation.ts';
import { readSavedGateway } from '../saved-gateway.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes } from '../usage.ts';

export const signIn = defineCommand({
  name: 'sign-in',
  group: 'Messages',
  summary: 'print a link and a QR code that sign a phone in to the web UI',
  details:
    'The first browser that opens the link within ten minutes can act in the web UI for 90 days. "sign-out" ends all sessions.',
  examples: ['sign-in', 'sign-in --name Kim'],
  flags: {
    name: { value: 'text', help: 'the name under which that browser acts; by default your user name' },
    'page-url': { value: 'address', help: 'the address of the web UI; by default the address in messages' },
    url: gatewayFlags.url,
    dir: { value: 'folder', help: 'the operator\'s folder, or a folder of "join --dir" with a gateway' },
    ...jsonFlag,
  },
  async run({ name = userName(), 'page-url': typedUrl, url, dir, json }): Promise<number> {
    const isHostDir = url === undefined && dir !== undefined && new HostFolder(dir).has('node');
    const target = await (isHostDir ? gatewayUrl(url, dir) : gatewayUrl(url, undefined, dir));
    const host = isHostFolder(target) ? new HostFolder(target) : null;
    const gateway = host === null ? target : useGatewayOf(host);
    const answer = await fetchFrom<SignInTicket>(gateway, paths.signInTickets, schemas.signInTicket, 'POST');
    // The address never comes from a node, which could lead the ticket to its own site.
    const knownUrl =
      url === undefined && typedUrl === undefined ? knownPageUrl(new OperatorFolder(dir), host) : undefined;
    const link = new URL(readPageFlag(typedUrl ?? knownUrl ?? `${gateway}/`));
    // A browser sends no fragment to a server, so the ticket stays out of the logs of proxies.
    link.hash = new URLSearchParams({
      'sign-in': answer.ticket,
      ...(name !== '' && name !== 'root' && { name }),
    }).toString();
    const { validForSeconds, sessionDays } = answer;
    const advice = `The link works once. Open it within ${validForSeconds / 60} minutes, in the browser that opens your messages. That browser stays signed in for ${sessionDays} days.`;
    printResult(
      json,
      { link: link.href, validForSeconds, sessionDays },
      `${await drawQrCode(link.href)}\n${link.href}\n${advice}\n`,
    );
    return commandExitCodes.done;
  },
});

/** A link gives its ticket to the host of its address, so the address must belong to the asked gateway. @throws CommandError */
function knownPageUrl(folder: OperatorFolder, host: HostFolder | null): string | undefined {
  const ofContainer = process.env[pageUrlVariable] || new HostFolder(composeFolder).variables('node')[pageUrlVariable];
  if (ofContainer) return ofContainer;
  const pageUrl = host?.variables('node')[pageUrlVariable] || (folder.exists ? pageUrlOf(folder.network()) : undefined);
  if (pageUrl === undefined || !URL.canParse(pageUrl) || isLoopbackUrl(pageUrl)) return pageUrl;
  const { hostname } = new URL(pageUrl);
  const isNamed = (name: string): boolean => `${hostname}.`.startsWith(`${name.toLowerCase()}.`);
  if (host === null) {
    const pageHosts = folder.admittedHosts(Date.now()).filter(({ pageKey }) => pageKey !== null);
    const { url = '', ssh } = readSavedGateway(folder) ?? {};
    if (pageHosts.length <= 1 || (ssh === undefined ? `${url}/` === pageUrl : isNamed(hostOfDestination(ssh))))
      return pageUrl;
  } else if ([host.variables('node')['STARLING_NAME'] ?? '', ...ownAddresses()].some(isNamed)) return pageUrl;
  throw new CommandError(
    `${pageUrl} may belong to another gateway than this one. Name the address of this gateway with --page-url.`,
  );
}

/** Returns the URL of the gateway of this host, and registers its token. @throws CommandError */
function useGatewayOf(host: HostFolder): string {
  const gateway = gatewayOfHost(host);
  if (gateway === null)
    throw new CommandError(
      `This host has no web UI whose token you may read. Run this command as root on a host with --page, or after "${commandName()} connect".`,
    );
  return useGateway(gateway);
}

/** The library draws the light modules, so a terminal gets white on black whatever its theme is. */
async function drawQrCode(text: string): Promise<string> {
  const { renderUnicodeCompact } = await import('uqr');
  const lines = renderUnicodeCompact(text, { border: 2 }).split('\n');
  const hasColours = process.stdout.isTTY && process.stdout.hasColors();
  return lines.map((line) => (hasColours ? `\u001b[97;40m${line}\u001b[0m\n` : `${line}\n`)).join('');
}
