/** The variables that a user gives to `docker compose up`, and the defaults that the machine provides. */
import { hostname, networkInterfaces } from 'node:os';
import { formatHostPort, parseSeed, readBoolean, readOptionalTextFile } from '@starling/runtime';
import { ownAddresses } from '../../hosts/addresses.ts';
import { type Invitation, isHostName, parseInvitation } from '../../hosts/invitation.ts';
import { readPageFlag } from '../../hosts/page-address.ts';
import { readNotifyFlag } from '../hosts/receivers.ts';
import { CommandError } from '../../usage.ts';

/** A choice is undefined if its variable is empty, and the host then keeps its earlier choice. */
export interface Choices {
  /** The receivers as in a settings file. An empty text removes the receivers. */
  readonly notify?: string | undefined;
  readonly pageUrl?: string | undefined;
  /** The name or IP address at which browsers and other hosts reach this host. */
  readonly address?: string | undefined;
  readonly readsLogs?: boolean | undefined;
  readonly invitation?: Invitation | undefined;
  /** The fingerprint with which the owner accepts the root of the invitation, after `starling replace-root`. */
  readonly newRoot?: string | undefined;
}

/** @throws CommandError or UsageError that names the variable */
export function readChoices(environment: Readonly<Record<string, string | undefined>>): Choices {
  const read = <Value>(variable: string, parse: (text: string, source: string) => Value): Value | undefined => {
    const text = environment[variable]?.trim() ?? '';
    return text === '' ? undefined : parse(text, variable);
  };
  return {
    notify: read('STARLING_NOTIFY', readNotifyFlag),
    pageUrl: read('STARLING_NOTIFY_PAGE_URL', readPageFlag),
    address: read('STARLING_ADDRESS', readAddress),
    readsLogs: read('STARLING_LOGS', readLogsChoice),
    invitation: read('STARLING_INVITATION', parseInvitation),
  };
}

function readAddress(text: string): string {
  const host = text.replace(/^\[(.*)\]$/, '$1');
  if (parseSeed(formatHostPort({ host, port: 1 })).ok) return host;
  throw new CommandError('STARLING_ADDRESS takes a host name or an IP address without a port, such as nas.example.');
}

function readLogsChoice(text: string): boolean {
  const result = readBoolean(text);
  if (!result.ok) throw new CommandError(`STARLING_LOGS: ${result.reason}.`);
  return result.value;
}

/** A container on the host's network has the host's name. */
export function defaultName(): string {
  const [name = ''] = hostname().split('.');
  return isHostName(name) ? name : 'docker-host';
}

/** Returns the address on the interface of the default route. The other addresses of a Docker host are mostly its bridges. */
export function defaultAddress(): string {
  const [, device = ''] = /^(\S+)\t0{8}\t(?:\S+\t){5}0{8}\t/m.exec(readOptionalTextFile('/proc/net/route')) ?? [];
  const routed = networkInterfaces()[device]?.find(({ family }) => family === 'IPv4')?.address;
  return routed ?? ownAddresses()[0] ?? '127.0.0.1';
}
