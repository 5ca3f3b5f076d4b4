/** Checks an invitation against a host, and writes the host's files. */
import type { X509Certificate } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  CertificateError,
  checkCertificates,
  parseCertificates,
  parsePrivateKey,
  parseRoots,
} from '@starling/runtime/certificates';
import { editTextFile } from '../edited-file.ts';
import { makeFolder, writeFileAtomically } from '../files.ts';
import { commandName } from '../installation.ts';
import { CommandError } from '../usage.ts';
import { listenAddressOf, ownAddresses } from './addresses.ts';
import { type HostFolder, type HostProgram, readPemIfPresent } from './host-folder.ts';
import type { Invitation, InvitedLeaf } from './invitation.ts';
import { makeLeafKey, publicKeyInfoOf } from './keys.ts';
import { gatewaySettingsFor, hostOf, pageUrlOf, pageUrlVariable } from './page-address.ts';
import { opensPortByDefault } from './page-exposure.ts';
import { isFingerprintOf, isNameOf, operatorKeysOf, overlapFileOf, ownChain } from './root-steps.ts';
import { readSettingsIfPresent, updateSettingsFile, type Variables } from './settings-file.ts';
import { makeToken } from './token.ts';

/** An invitation that fits the host, with all its keys. */
export interface CheckedInvitation extends Invitation {
  readonly node: Required<InvitedLeaf>;
  readonly page?: Required<InvitedLeaf>;
  readonly renewedPage?: Required<InvitedLeaf>;
  /** True if the owner has accepted the invitation's root in place of the host's roots. */
  readonly replacesRoot?: boolean;
}

export interface InstallOptions {
  /** The group that may read the secrets; null if only the owner may. */
  readonly group: number | null;
  /** Settings of the node that are written unless its file has them. */
  readonly defaults: Variables;
  /** Gets a sentence for each setting of the host that the invitation changes, or would have changed. */
  readonly onNotice?: (sentence: string) => void;
}

/** The host does not trust the root of an invitation. */
export class UnknownRootError extends CommandError {}

const defaultCluster = 'starling';
/** In the trust directory. Each invitation replaces it. */
const rootsFile = 'ca.crt';
/** Begins the comment by which `join` tells the seeds of an invitation from seeds that a user has set. */
const invitedSeedsMark = '# Seeds of the last invitation: ';

/** Makes a key that stays on this host until its certificate arrives. Returns the public key, base64. */
export function prepareKey(host: HostFolder, program: HostProgram): string {
  const key = makeLeafKey();
  makeFolder(host.leafFolder(program), 0o755);
  writeFileAtomically(host.nextKeyFile(program), key, 0o600);
  return publicKeyInfoOf(key).toString('base64');
}

/**
 * Changes nothing. `newRoot` is the fingerprint of a root that the owner accepts in place of the host's roots.
 * @param leave the advice on how this host leaves its network
 * @throws CommandError
 */
export function checkInvitation(
  host: HostFolder,
  invitation: Invitation,
  nowMs: number,
  newRoot?: string,
  leave = `run "${commandName()} leave" first`,
): CheckedInvitation {
  const { name, cluster, roots, node, page, renewedPage, ...rest } = invitation;
  const replacesRoot = checkRoot(host, roots, newRoot);
  const ownCluster =
    host.variables('node')['STARLING_CLUSTER'] || (ownChain(host).length > 0 ? defaultCluster : cluster);
  if (ownCluster !== cluster)
    throw new CommandError(
      `The invitation is for the network ${cluster}, but this host is in ${ownCluster}: invite it from a folder of that network${replacesRoot ? '' : `, or to move, ${leave}`}.`,
    );
  if (!replacesRoot) checkOperatorKeys(host, invitation);
  const { STARLING_NAME: ownName = name } = host.variables('node');
  if (!isNameOf(host, name))
    throw new CommandError(
      `The invitation is for ${name}, but this host is ${ownName}: ${replacesRoot ? 'use the invitation of this host' : `to rename it, ${leave}`}.`,
    );
  const check = (program: HostProgram, leaf: InvitedLeaf): Required<InvitedLeaf> => {
    const { certificate, key = findOwnKey(host, program, certificate) } = leaf;
    try {
      const files = { leafPem: certificate, keyPem: key, leafName: 'its certificate', keyName: 'its key' };
      const nodeId = program === 'node' ? '0'.repeat(64) : null;
      checkPeriod(checkCertificates(files, parseRoots(new Map([['it', roots]]), 'it'), { cluster, nodeId }), nowMs);
      return { certificate, key };
    } catch (error) {
      throw error instanceof CertificateError ? new CommandError(`The invitation is invalid: ${error.message}`) : error;
    }
  };
  return {
    ...rest,
    name: ownName,
    cluster,
    roots,
    replacesRoot,
    // The policy stays in force only while the host has the key that signed it.
    ...(replacesRoot && { operatorKeys: [...new Set([...rest.operatorKeys, ...operatorKeysOf(host)])] }),
    node: check('node', node),
    ...(page && { page: check('gateway', page) }),
    ...(renewedPage && host.has('gateway') && { renewedPage: check('gateway', renewedPage) }),
  };
}

/** Returns true if the owner has accepted the invitation's root as the new root of the host. @throws CommandError */
function checkRoot(host: HostFolder, roots: string, newRoot: string | undefined): boolean {
  const [root] = parseCertificates(roots) ?? [];
  if (newRoot !== undefined) {
    if (root !== undefined && isFingerprintOf(newRoot, root)) return true;
    throw new CommandError(
      'The root of the invitation does not have the fingerprint in --new-root. Nothing was changed.',
    );
  }
  const trusted = parseCertificates(host.roots()) ?? [];
  if (trusted.length === 0 || trusted.some(({ fingerprint256 }) => fingerprint256 === root?.fingerprint256))
    return false;
  throw new UnknownRootError(
    `The invitation is for another network than the one in ${host.path}, or the root was replaced. If you have replaced the root, add --new-root with the fingerprint that "${commandName()} replace-root" has printed. Nothing was changed.`,
  );
}

/** Never touches the data folder, which has the identity. Returns whether a file has changed. */
export function installInvitation(host: HostFolder, invitation: CheckedInvitation, options: InstallOptions): boolean {
  const { cluster, roots, node, page, renewedPage } = invitation;
  const changes: boolean[] = [];
  const secretMode = options.group === null ? 0o600 : 0o640;
  const write = (path: string, text: string, access: 'public' | 'secret'): void => {
    makeFolder(dirname(path), 0o755);
    changes.push(writeFileAtomically(path, text, access === 'public' ? 0o644 : secretMode, options.group));
  };
  const writeLeaf = (program: HostProgram, leaf: Required<InvitedLeaf>): void => {
    const folder = host.settings(program)['STARLING_CERTIFICATE_DIR'] ?? '';
    write(join(folder, 'tls.key'), leaf.key, 'secret');
    write(join(folder, 'tls.crt'), leaf.certificate, 'public');
    rmSync(host.nextKeyFile(program), { force: true });
  };
  const writeProgram = (
    program: HostProgram,
    leaf: Required<InvitedLeaf>,
    defaults: Variables,
    own: Variables,
    finish: (text: string) => string = (text): string => text,
  ): void => {
    writeLeaf(program, leaf);
    const present = host.variables(program);
    const missing = Object.fromEntries(Object.entries(defaults).filter(([variable]) => !(variable in present)));
    const file = host.settingsFile(program);
    const text = finish(updateSettingsFile(readSettingsIfPresent(file), { ...own, ...missing }));
    // Users add notification addresses, which are secrets.
    if (existsSync(file)) changes.push(editTextFile(file, text, { mode: secretMode, group: options.group }));
    else write(file, text, 'secret');
  };
  // Read first, so that a damaged file is reported before anything has changed.
  host.variables('gateway');
  write(join(host.settings('node')['STARLING_TRUST_DIR'] ?? '', rootsFile), roots, 'public');
  if (invitation.replacesRoot === true) rmSync(overlapFileOf(host), { force: true });
  if (renewedPage !== undefined) writeLeaf('gateway', renewedPage);
  const addresses = ownAddresses();
  const pageUrl = pageUrlOf(invitation);
  writeProgram(
    'node',
    node,
    {
      STARLING_LISTEN: listenAddressOf(invitation, addresses),
      ...options.defaults,
      ...(pageUrl !== undefined && { [pageUrlVariable]: pageUrl }),
      ...invitation.settings,
    },
    invitedSettings(host, invitation, addresses, options.onNotice),
    (text) => withInvitedSeeds(text, invitation.seeds.join(',')),
  );
  if (page !== undefined) {
    if (!existsSync(host.tokenFile)) write(host.tokenFile, makeToken(), 'secret');
    writeProgram(
      'gateway',
      page,
      {},
      {
        STARLING_CLUSTER: cluster,
        ...pageSettingsOf(host, invitation, addresses),
      },
    );
  }
  return changes.includes(true);
}

/** Returns the settings with which the gateway serves the address in the links of messages. */
function pageSettingsOf(host: HostFolder, invitation: Invitation, addresses: readonly string[]): Variables {
  const { settings, defaultPageUrl, servesDefaultPage } = invitation;
  const present = host.variables('gateway');
  const typedUrl = settings?.[pageUrlVariable];
  const hasIpv6 = addresses.some((address) => address.includes(':'));
  if (typedUrl !== undefined) return gatewaySettingsFor(typedUrl, present, hasIpv6);
  // A stored invitation of a release up to 0.9.0 has a default address also for a host on the internet.
  const isOpen = servesDefaultPage && defaultPageUrl && opensPortByDefault(hostOf(defaultPageUrl), addresses);
  return isOpen ? gatewaySettingsFor(defaultPageUrl, present, false) : {};
}

/** Returns the settings that the invitation sets even if the host has them. Seeds that a user has changed are kept. */
// oxlint-disable-next-line complexity
function invitedSettings(
  host: HostFolder,
  { cluster, name, seeds, operatorKeys, labels, notify, settings }: Invitation,
  addresses: readonly string[],
  onNotice: InstallOptions['onNotice'],
): Variables {
  const present = host.variables('node');
  const lines = readSettingsIfPresent(host.settingsFile('node')).split('\n');
  const invitedBefore = lines.find((line) => line.startsWith(invitedSeedsMark))?.slice(invitedSeedsMark.length);
  const { STARLING_SEEDS: presentSeeds, STARLING_LISTEN: listen = '' } = present;
  const hasOwnSeeds =
    presentSeeds !== undefined && invitedBefore !== undefined && presentSeeds !== invitedBefore.trim();
  if (hasOwnSeeds && presentSeeds !== seeds.join(','))
    onNotice?.(
      `STARLING_SEEDS keeps your own value. To use the seeds of the invitation, ${seeds.join(',')}, delete that line.`,
    );
  // A stored node.env may have an IPv4 address although the host has only IPv6.
  const lacksIpv4 = addresses.length > 0 && addresses.every((address) => address.includes(':'));
  const invited: Variables = {
    STARLING_CLUSTER: cluster,
    STARLING_NAME: name,
    ...(!hasOwnSeeds && { STARLING_SEEDS: seeds.join(',') }),
    STARLING_OPERATOR_KEYS: operatorKeys.join(','),
    ...(settings?.[pageUrlVariable] && { [pageUrlVariable]: settings[pageUrlVariable] }),
    ...(labels !== '' && { STARLING_LABELS: labels }),
    ...(lacksIpv4 && listen.startsWith('0.0.0.0:') && { STARLING_LISTEN: listen.replace('0.0.0.0', '[::]') }),
  };
  for (const [variable, value] of Object.entries(invited))
    if ((present[variable] || value) !== value)
      onNotice?.(`${variable} changes from ${present[variable]} to ${value}.`);
  if (notify === undefined) return invited;
  // The notice leaves the addresses out, since they are secrets.
  if ((present['STARLING_NOTIFY'] || notify) !== notify)
    onNotice?.('STARLING_NOTIFY changes to the receivers of the invitation.');
  return { ...invited, STARLING_NOTIFY: notify };
}

function withInvitedSeeds(text: string, seeds: string): string {
  const lines = text.split('\n');
  const index = lines.findIndex((line) => line.startsWith(invitedSeedsMark));
  // A new comment goes above the setting.
  const at = index === -1 ? lines.findIndex((line) => line.includes('STARLING_SEEDS')) : index;
  lines.splice(at, index === -1 ? 0 : 1, invitedSeedsMark + seeds);
  return lines.join('\n');
}

/** Revocations count only while their operator key is set, so the keys of an authority must stay as long as its root. */
function checkOperatorKeys(host: HostFolder, { operatorKeys, roots }: Invitation): void {
  const { STARLING_TRUST_DIR: trustDir = '' } = host.settings('node');
  if (operatorKeysOf(host).every((key) => operatorKeys.includes(key))) return;
  const parse = (pem: string): X509Certificate[] => parseCertificates(pem) ?? [];
  const isIn = (list: readonly X509Certificate[], { raw }: X509Certificate): boolean =>
    list.some((one) => one.raw.equals(raw));
  const [invited, installed, chain] = [
    parse(roots),
    parse(readPemIfPresent(join(trustDir, rootsFile))),
    ownChain(host),
  ];
  const hasAdmitted = (root: X509Certificate): boolean => chain.some((one) => one.checkIssued(root));
  const problem = 'The invitation lacks the operator keys of the old root, so revoked hosts could return';
  if (!invited.slice(0, 1).some(hasAdmitted) && invited.some(hasAdmitted))
    throw new CommandError(
      `${problem}: invite this host from a folder that "${commandName()} init --replaces" has made.`,
    );
  const copies = parse(host.roots(rootsFile)).filter((root) => !isIn(invited, root));
  if (copies.some((root) => hasAdmitted(root) || isIn(installed, root)))
    throw new CommandError(`${problem}: delete that root from ${trustDir} first.`);
}

function findOwnKey(host: HostFolder, program: HostProgram, certificate: string): string {
  const [leaf] = parseCertificates(certificate) ?? [];
  const found = [host.nextKeyFile(program), join(host.leafFolder(program), 'tls.key')]
    .map(readPemIfPresent)
    .find((pem) => {
      const key = parsePrivateKey(pem);
      return key !== null && leaf?.checkPrivateKey(key) === true;
    });
  if (found === undefined)
    throw new CommandError('The invitation is for a key that is not on this host: invite it again.');
  return found;
}

function checkPeriod({ notBeforeMs, notAfterMs }: { notBeforeMs: number; notAfterMs: number }, nowMs: number): void {
  const [from, until, now] = [notBeforeMs, notAfterMs, nowMs].map((ms) => new Date(ms).toISOString());
  if (nowMs < notBeforeMs)
    throw new CommandError(
      `The invitation is valid from ${from}, but the clock of this host shows ${now}: correct the clock.`,
    );
  if (nowMs > notAfterMs)
    throw new CommandError(
      `The invitation expired at ${until}, and the clock of this host shows ${now}: get a new one, or correct the clock.`,
    );
}
