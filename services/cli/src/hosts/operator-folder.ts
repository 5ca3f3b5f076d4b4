/** The operator's folder: the keys that admit and revoke hosts, and a record of what they have signed. No host needs it. */
import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { type EntrySigner, formatSpiffeId } from '@starling/gossip/format';
import type { Revocation } from '@starling/telemetry/kinds';
import { readForeignFile, readTextFile } from '@starling/runtime';
import { keyIdOf, OpenSslCertificate, parsePrivateKey, readRoots } from '@starling/runtime/certificates';
import { makeLeaf } from '@starling/network/issuance';
import { makeRoot, readRoot } from '../authority/authority.ts';
import { makeFolder, writeFileAtomically } from '../files.ts';
import { commandName } from '../installation.ts';
import { CommandError } from '../usage.ts';
import { rootFilesIn } from './host-folder.ts';
import { type Invitation, type NetworkSettings, networkSettingsError } from './invitation.ts';
import { operatorIdOf, pemOfKey } from './keys.ts';
import { pageUrlVariable } from './page-address.ts';

export const operatorFlags = {
  dir: { value: 'folder', help: "the operator's folder; by default ~/.config/starling" },
} as const;

/** What is kept of an invitation. It contains no secret. */
export interface IssuedInvitation {
  readonly name: string;
  /** Ids of the keys of the node, and of the gateway. */
  readonly key: string;
  readonly pageKey: string | null;
  /** ISO 8601. */
  readonly issuedAt: string;
  readonly expiresAt: string;
  /** Present if the certificate has only the rights of a program. */
  readonly isProgram?: true;
  /** Present if the invitation contains receivers of notifications. */
  readonly isSender?: true;
  /** The host of `invite --ssh`. Later invitations name this host as a seed while no other seed runs. */
  readonly sshHost?: string;
  /** The value of `invite --ssh`, through which `receivers` and `page` reach the host. */
  readonly sshDestination?: string;
  /** The address of the web UI that the invitation has set, which `starling page` retires. */
  readonly pageUrl?: string;
  /** The running hosts that this invitation has named as further seeds. `starling seeds` retires them. */
  readonly standInSeeds?: readonly string[];
}

export interface InvitationOrder {
  /** Further settings of this host alone, by variable. */
  readonly settings?: NetworkSettings['settings'];
  readonly name: string;
  readonly labels: string;
  readonly days: number;
  /** True for a certificate with only the rights of a program (PROTOCOL 3.8). */
  readonly isProgram?: boolean;
  /** The receivers of notifications; an empty text removes the host's receivers, and undefined keeps them. */
  readonly notify?: string | undefined;
  readonly sshHost?: string | undefined;
  readonly sshDestination?: string | undefined;
  /** The address at which this host will serve the web UI, if the network has no other address. */
  readonly ownPageUrl?: string | undefined;
  /** Further seeds of this invitation alone. */
  readonly standInSeeds?: readonly string[];
  /** SubjectPublicKeyInfo, DER. */
  readonly nodeKey: Uint8Array;
  readonly pageKey: Uint8Array | null;
  /** True if the gateway's certificate only renews a gateway that the host has, and never sets one up. */
  readonly onlyRenewsPage?: boolean;
}

/** The root that this authority replaces, in `trust`, and the operator keys that invitations carry while it is there. */
export const oldRootFile = 'old.crt';
const oldKeysFile = 'old-operator-keys.json';

export class OperatorFolder {
  readonly path: string;

  constructor(given: string | undefined) {
    this.path = resolve(given ?? join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'starling'));
  }

  get exists(): boolean {
    return existsSync(this.file('network.json'));
  }

  file(...names: string[]): string {
    return join(this.path, ...names);
  }

  /** Creates the keys that are missing, and never replaces one. network.json comes last, so a failed call can be repeated. */
  async create(cluster: string, seeds: readonly string[], settings?: NetworkSettings['settings']): Promise<void> {
    await this.createRoot();
    const operatorKeys = ['operator.key', 'spare-operator.key'].map((name) => {
      if (!existsSync(this.file(name)))
        writeFileAtomically(this.file(name), pemOfKey(generateKeyPairSync('ed25519').privateKey), 0o600);
      return this.signer(name).id;
    });
    this.saveNetwork({ cluster, seeds, operatorKeys, settings });
  }

  /** Creates the root unless the folder has one, and makes invited hosts trust it. */
  async createRoot(): Promise<void> {
    makeFolder(this.file('trust'), 0o700);
    // Two roots in one network must differ in their names.
    const { certificate } = ['ca.key', 'ca.crt'].some((name) => existsSync(this.file(name)))
      ? await readRoot(this.path, null)
      : await makeRoot(this.path, `starling authority ${randomBytes(4).toString('hex')}`);
    writeFileAtomically(this.file('trust', 'ca.crt'), `${certificate.toString('pem')}\n`, 0o644);
  }

  /** Takes over the roots of `old` and its public operator keys. Call it before `create`. @throws CommandError */
  inherit(old: OperatorFolder): void {
    const { operatorKeys } = old.network();
    if (existsSync(old.file('trust', oldRootFile)))
      throw new CommandError(`${old.file('trust', oldRootFile)} exists: finish the last replacement first.`);
    makeFolder(this.file('trust'), 0o700);
    this.#writeJson(operatorKeys, oldKeysFile);
    for (const name of rootFilesIn(old.file('trust'), 'ca.crt'))
      writeFileAtomically(this.file('trust', name), readForeignFile(old.file('trust', name)), 0o644);
    writeFileAtomically(this.file('trust', oldRootFile), readTextFile(old.file('ca.crt')), 0o644);
  }

  #oldOperatorKeys(): readonly string[] {
    const isReplacing = existsSync(this.file('trust', oldRootFile)) && existsSync(this.file(oldKeysFile));
    return isReplacing ? this.#readJson<string[]>(oldKeysFile) : [];
  }

  /** @throws CommandError */
  network(): NetworkSettings {
    if (!this.exists)
      throw new CommandError(
        `${this.path} is not an operator's folder. Run "${commandName()} init" first, or name the folder with --dir.`,
      );
    const network = this.#readJson<NetworkSettings>('network.json');
    const error = networkSettingsError({ ...network });
    if (error !== null) throw new CommandError(`${this.file('network.json')}: ${error}.`);
    return network;
  }

  saveNetwork(network: NetworkSettings): void {
    this.#writeJson(network, 'network.json');
  }

  /** @throws CommandError */
  signer(name: string = 'operator.key'): EntrySigner {
    const key = existsSync(this.file(name)) ? parsePrivateKey(readTextFile(this.file(name))) : null;
    if (key?.asymmetricKeyType !== 'ed25519')
      throw new CommandError(
        `${this.file(name)} is missing or damaged. Restore it, or put the spare key in its place.`,
      );
    return { id: operatorIdOf(key), sign: (message) => sign(null, message, key) };
  }

  /**
   * Differs between the copies of this folder, so that the entries of one copy never replace another copy's entries.
   */
  listIdOf(signer: EntrySigner): string {
    return createHash('sha256').update(`${signer.id}\n${hostname()}\n${this.path}`).digest('hex').slice(0, 8);
  }

  /** Signs the certificates and records them. The result contains no private key. */
  async invite(order: InvitationOrder): Promise<Invitation> {
    const { name, labels, days, notify, sshHost, sshDestination, standInSeeds = [], nodeKey, pageKey } = order;
    const {
      cluster,
      seeds: ownSeeds,
      operatorKeys: ownKeys,
      settings: common,
      defaultPageUrl = order.ownPageUrl,
    } = this.network();
    const seeds = [...ownSeeds, ...standInSeeds];
    const settings = settingsOfHost(common, order);
    const operatorKeys = [...ownKeys, ...this.#oldOperatorKeys()];
    const root = await readRoot(this.path, null);
    const trusted = await readRoots(this.file('trust'), '--dir').catch((error: Error) => {
      throw new CommandError(error.message);
    });
    const issue = async (form: 'leaf' | 'program' | 'gateway', key: Uint8Array): Promise<OpenSslCertificate> => {
      const leaf = await makeLeaf(root, Uint8Array.from(key), formatSpiffeId({ form, cluster, name }), days);
      return new OpenSslCertificate(new Uint8Array(leaf.rawData));
    };
    const node = await issue(order.isProgram === true ? 'program' : 'leaf', nodeKey);
    const page = pageKey && (await issue('gateway', pageKey));
    const pageUrl = settings?.[pageUrlVariable];
    const issued: IssuedInvitation = {
      name,
      key: keyIdOf(node.decoded),
      pageKey: page && keyIdOf(page.decoded),
      issuedAt: new Date().toISOString(),
      expiresAt: new Date(node.decoded.notAfterMs).toISOString(),
      ...(order.isProgram === true && { isProgram: true }),
      ...(Boolean(notify) && { isSender: true }),
      ...(sshHost !== undefined && { sshHost }),
      ...(sshDestination !== undefined && { sshDestination }),
      ...(pageUrl !== undefined && { pageUrl }),
      ...(standInSeeds.length > 0 && { standInSeeds }),
    };
    // One file for each, so that several commands can run at once.
    makeFolder(this.file('invitations'), 0o700);
    this.#writeJson(issued, 'invitations', `${name}.${issued.key}.json`);
    const ownRoot = new OpenSslCertificate(new Uint8Array(root.certificate.rawData));
    const roots = new Set([ownRoot, ...trusted.certificates].map(({ x509 }) => x509.toString()));
    return {
      cluster,
      seeds,
      operatorKeys,
      name,
      labels,
      ...(settings && { settings }),
      ...(defaultPageUrl !== undefined && { defaultPageUrl }),
      ...(defaultPageUrl !== undefined && defaultPageUrl === order.ownPageUrl && { servesDefaultPage: true }),
      ...(notify !== undefined && { notify }),
      roots: [...roots].join(''),
      node: { certificate: node.x509.toString() },
      ...(page && { [order.onlyRenewsPage === true ? 'renewedPage' : 'page']: { certificate: page.x509.toString() } }),
    };
  }

  /** Records whether the host of this name has receivers, which decides whether the next invited host gets them. */
  setSender(name: string, isSender: boolean): void {
    const newest = this.invitations()
      .filter((invitation) => invitation.name === name)
      .at(-1);
    if (newest === undefined) return;
    this.#writeJson({ ...newest, isSender: isSender || undefined }, 'invitations', `${name}.${newest.key}.json`);
  }

  /** Returns the newest invitation of each host, except revoked and expired hosts. */
  admittedHosts(nowMs: number): IssuedInvitation[] {
    const revokedKeys = new Set(this.revocations().map(({ key }) => key));
    const newest = new Map<string, IssuedInvitation>();
    for (const invitation of this.invitations()) {
      // A host that is invited again keeps its gateway and its ssh login. A revoked name may belong to another host now.
      const earlier = newest.get(invitation.name);
      const { pageKey = null, sshDestination } = earlier === undefined || revokedKeys.has(earlier.key) ? {} : earlier;
      const kept = { ...(sshDestination !== undefined && { sshDestination }), ...invitation };
      newest.set(invitation.name, { ...kept, pageKey: invitation.pageKey ?? pageKey });
    }
    return [...newest.values()].filter(({ key, expiresAt }) => !revokedKeys.has(key) && Date.parse(expiresAt) > nowMs);
  }

  /** Returns the newest invitation of this name, even an expired invitation, unless it is revoked. */
  admittedHost(name: string): IssuedInvitation | undefined {
    return this.admittedHosts(0).find((host) => host.name === name);
  }

  /** Returns true if an invitation of this host has had a gateway, even an expired one, unless it is revoked. */
  hasInvitedPage(name: string): boolean {
    return (this.admittedHost(name)?.pageKey ?? null) !== null;
  }

  /** Oldest first. */
  invitations(): IssuedInvitation[] {
    const names = existsSync(this.file('invitations')) ? readdirSync(this.file('invitations')) : [];
    return names
      .filter((name) => name.endsWith('.json') && !name.startsWith('.'))
      .map((name) => this.#readJson<IssuedInvitation>('invitations', name))
      .sort((a, b) => Date.parse(a.issuedAt) - Date.parse(b.issuedAt));
  }

  revocations(): readonly Revocation[] {
    return existsSync(this.file('revocations.json')) ? this.#readJson<Revocation[]>('revocations.json') : [];
  }

  saveRevocations(revocations: readonly Revocation[]): void {
    this.#writeJson(revocations, 'revocations.json');
  }

  #readJson<T>(...names: string[]): T {
    const text = readTextFile(this.file(...names));
    try {
      return JSON.parse(text) as T;
    } catch (error) {
      throw new CommandError(`${this.file(...names)} is damaged: ${(error as Error).message}.`);
    }
  }

  #writeJson(value: unknown, ...names: string[]): void {
    writeFileAtomically(this.file(...names), `${JSON.stringify(value, null, 2)}\n`, 0o600);
  }
}

/** A stored folder may have no settings, and its invitations then have none either. */
function settingsOfHost(
  common: NetworkSettings['settings'],
  { settings = {} }: InvitationOrder,
): NetworkSettings['settings'] {
  return Object.keys(settings).length === 0 ? common : { ...common, ...settings };
}
