/** Evaluates the rules by which a web server admits or refuses the addresses of its clients. */
import { BlockList, isIP } from 'node:net';
import { isLoopback } from '../../../machine/connections.ts';

/** The first rule that matches a client decides. A client that no rule matches is admitted. */
export interface AccessRule {
  readonly isAllowed: boolean;
  /** `all`, an address or a network such as `10.0.0.0/8`. Any other text stands for clients that only the server knows. */
  readonly client: string;
}

/** The rules for the paths that begin with `path`. Of several entries that match a path, the last entry counts. */
export interface PathAccess {
  readonly path: string;
  readonly isExact?: boolean;
  readonly rules: readonly AccessRule[];
}

/** Stands for a condition that Starling cannot evaluate, such as a country or a client certificate. */
export const unknownRefusal: AccessRule = { isAllowed: false, client: '?' };

const noRules: readonly AccessRule[] = [];
/** All sites of a server may share thousands of rules, which are evaluated once for each address. */
const admissions = new WeakMap<readonly AccessRule[], Map<string, boolean>>();

export function admitOnly(clients: readonly string[]): AccessRule[] {
  return [...clients.map((client) => ({ isAllowed: true, client })), { isAllowed: false, client: 'all' }];
}

export function refuse(clients: readonly string[]): AccessRule[] {
  return clients.map((client) => ({ isAllowed: false, client }));
}

export function rulesFor(access: readonly PathAccess[], path: string): readonly AccessRule[] {
  const matching = access.filter((entry) =>
    entry.isExact === true ? path === entry.path : path.startsWith(entry.path),
  );
  return matching.at(-1)?.rules ?? noRules;
}

/** Returns true if the rules certainly admit an address. */
export function admits(rules: readonly AccessRule[], address: string): boolean {
  const known = admissions.get(rules) ?? new Map<string, boolean>();
  admissions.set(rules, known);
  const decides = ({ isAllowed, client }: AccessRule): boolean => contains(client, address) ?? !isAllowed;
  const isAdmitted = known.get(address) ?? rules.find(decides)?.isAllowed ?? true;
  known.set(address, isAdmitted);
  return isAdmitted;
}

/** Single refused clients do not count. */
export function admitsEverybody(rules: readonly AccessRule[]): boolean {
  return admittedClients(rules) === undefined;
}

export function refusesEverybody(rules: readonly AccessRule[]): boolean {
  return admittedClients(rules)?.length === 0;
}

/** Returns true if the rules admit the machine itself, and nobody else. */
export function isLocalOnly(rules: readonly AccessRule[], ownAddresses: readonly string[]): boolean {
  const isLocal = (client: string): boolean => {
    const address = client.replace(/\/(?:32|128)$/, '');
    return isLoopback(address) || ['localhost', 'unix:', ...ownAddresses].includes(address);
  };
  const clients = admittedClients(rules) ?? [];
  return clients.length > 0 && clients.every(isLocal);
}

/**
 * Returns true if a path is reserved for other clients than the visitors of the front page. The machine may be among these
 * clients in a way that no rule spells out: Apache's `Require local` admits every own address.
 */
export function isReserved(access: readonly PathAccess[], path: string): boolean {
  const [rules, frontRules] = [rulesFor(access, path), rulesFor(access, '/')];
  const clients = admittedClients(rules);
  if (rules.includes(unknownRefusal) && !frontRules.includes(unknownRefusal)) return true;
  return clients !== undefined && clients.sort().join() !== admittedClients(frontRules)?.sort().join();
}

/** Returns undefined if the rules admit the clients that they do not name. */
function admittedClients(rules: readonly AccessRule[]): string[] | undefined {
  const end = rules.findIndex(({ client }) => client === 'all');
  if (rules[end]?.isAllowed !== false) return undefined;
  return rules.slice(0, end).flatMap(({ isAllowed, client }) => (isAllowed ? client : []));
}

/** Returns undefined if the clients of a rule are not understood. */
function contains(client: string, address: string): boolean | undefined {
  if (client === 'all' || client === 'unix:') return client === 'all';
  const [network = '', bits] = client.split('/');
  const family = isIP(network);
  const maxBits = family === 4 ? 32 : 128;
  const prefix = Number(bits ?? maxBits);
  if (family === 0 || network.includes('%') || !/^\d+$/.test(bits ?? '0') || prefix > maxBits) return undefined;
  if (family !== isIP(address)) return false;
  const type = family === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  list.addSubnet(network, prefix, type);
  return list.check(address, type);
}
