/** The receivers of notifications in the operator's folder, and the choice of the hosts that send to them. */
import { readSinks, splitAddresses } from '@starling/monitor/cli';
import { readOptionalTextFile } from '@starling/runtime';
import { writeFileAtomically } from '../../files.ts';
import { CommandError, UsageError } from '../../usage.ts';
import { readIfPresent } from '../../hosts/host-folder.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';

/** With three senders, a message survives the death of two of them. */
export const wantedSenders = 3;
/** One address on each line. The addresses are secrets, so they are not in network.json, which is safe to show. */
const receiversFile = 'receivers';

/** Returns the value of `--notify` as it can stand in a settings file; empty for `none`. @throws UsageError */
export function readNotifyFlag(text: string, source: string = '--notify'): string {
  if (text === 'none') return '';
  const sinks = readSinks(text);
  if (!sinks.ok) throw new UsageError(`${source}: ${sinks.reason}.`);
  if (sinks.value.length === 0) throw new UsageError(`${source} takes addresses, or "none".`);
  return asSettingValue(text);
}

/** Returns one sentence for each address that its service cannot use as meant, such as an address of ntfy without a topic. */
export function describeUnusableAddresses(addresses: string): string[] {
  const sinks = readSinks(addresses);
  if (!sinks.ok) return [];
  return sinks.value.flatMap(({ name, warning }) =>
    warning === undefined ? [] : `${name} is set up wrongly: ${warning}.`,
  );
}

/**
 * Rejects an unusable address unless the installation already has that address, because an upgrade must need no action.
 * @throws UsageError
 */
export function rejectNewUnusableAddresses(addresses: string, earlierAddresses: string, source: string): void {
  const earlier = splitAddresses(earlierAddresses);
  const added = splitAddresses(addresses).filter((address) => !earlier.includes(address));
  const [sentence] = describeUnusableAddresses(added.join('\n'));
  if (sentence !== undefined) throw new UsageError(`${source}: ${sentence}`);
}

/** Returns whether a node of this release understands all the addresses. */
export function canNotify(addresses: string): boolean {
  return readSinks(addresses).ok;
}

/** Returns the names of the receivers, which contain no secret. */
export function receiverNames(addresses: string): string[] {
  const sinks = readSinks(addresses);
  return sinks.ok ? sinks.value.map(({ name }) => name) : [];
}

export function saveReceivers(folder: OperatorFolder, addresses: string): void {
  const lines = splitAddresses(addresses).map((address) => `${address}\n`);
  writeFileAtomically(folder.file(receiversFile), lines.join(''), 0o600);
}

/** Returns the addresses that `init` has saved, separated by commas. @throws CommandError */
export function savedReceivers(folder: OperatorFolder): string {
  const path = folder.file(receiversFile);
  const text = readIfPresent(path);
  const sinks = readSinks(text);
  if (!sinks.ok) throw new CommandError(`${path}: ${sinks.reason}.`);
  return asSettingValue(text);
}

/** Returns the saved addresses unchecked, so that a command can replace a damaged file. */
export function readReceiversFile(folder: OperatorFolder): string {
  return readOptionalTextFile(folder.file(receiversFile));
}

/** Returns the names of the hosts whose newest invitation contains receivers, except revoked and expired hosts. */
export function invitedSenders(folder: OperatorFolder, nowMs: number): string[] {
  return folder.admittedHosts(nowMs).flatMap(({ name, isSender }) => (isSender === true ? name : []));
}

/** systemd would read quotes, backslashes and spaces in a value, so they are written as escapes of a URL. */
function asSettingValue(text: string): string {
  const escape = (character: string): string => (character === "'" ? '%27' : encodeURIComponent(character));
  return splitAddresses(text)
    .map((address) => address.replaceAll(/["'\\\s\p{Cc}]/gu, escape))
    .join(',');
}
