/**
 * What a host does for `starling replace-root` before and after its new invitation. The steps travel through the owner's
 * ssh to `starling join --root-step`, which needs root. Nothing in the gossip or in the API can change a host's roots.
 */
import type { X509Certificate } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { soleUriOf } from '@starling/contract';
import { isNodeId } from '@starling/gossip/format';
import { parseCertificates } from '@starling/runtime/certificates';
import type { ApiClient } from '../api-client.ts';
import { editTextFile } from '../edited-file.ts';
import { writeFileAtomically } from '../files.ts';
import { CommandError } from '../usage.ts';
import { type HostFolder, readPemIfPresent } from './host-folder.ts';
import { readSettingsIfPresent, updateSettingsFile } from './settings-file.ts';

export type RootStep = { readonly name: string; readonly cluster: string } &
  /** The host trusts the new root (PEM) beside its present roots. */
  (
    | { readonly step: 'trust'; readonly root: string }
    /** The host takes the newly signed policy, and keeps only the roots of its invitation and these operator keys. */
    | { readonly step: 'finish'; readonly operatorKeys: readonly string[]; readonly policyEntry: string | null }
  );

/** The state of a host after a step. */
export interface HostReport {
  readonly operatorKeys: readonly string[];
  readonly hasPage: boolean;
  /** The names of the other running nodes. */
  readonly peers: readonly string[];
  /** The signed policy in force; null if there is none, if its key was removed, or if the node does not answer. */
  readonly policy: { readonly text: string; readonly entry: string } | null;
}

const minFingerprintDigits = 32;

/** Returns the beginning of the SHA-256 of a root, which the owner types on a host that ssh does not reach. */
export function shortFingerprintOf(root: X509Certificate): string {
  return digitsOf(root.fingerprint256).slice(0, minFingerprintDigits);
}

export function isFingerprintOf(typed: string, root: X509Certificate): boolean {
  const digits = digitsOf(typed);
  return digits.length >= minFingerprintDigits && digitsOf(root.fingerprint256).startsWith(digits);
}

function digitsOf(fingerprint: string): string {
  return fingerprint.replaceAll(':', '').trim().toLowerCase();
}

/** Returns the file that has the old roots and the new root while the root is being replaced. */
export function overlapFileOf(host: HostFolder): string {
  return join(host.settings('node')['STARLING_TRUST_DIR'] ?? '', 'replacement.crt');
}

/** A host that was renamed is still known to the operator's folder by the name in its certificate. */
export function isNameOf(host: HostFolder, name: string): boolean {
  const { STARLING_NAME: ownName = name } = host.variables('node');
  const uri = soleUriOf(ownChain(host)[0]) ?? '';
  return ownName === name || ['leaf', 'program'].some((form) => uri.endsWith(`/${form}/${name}`));
}

export function ownChain(host: HostFolder): X509Certificate[] {
  const folder = host.settings('node')['STARLING_CERTIFICATE_DIR'] ?? '';
  return parseCertificates(readPemIfPresent(join(folder, 'tls.crt'))) ?? [];
}

export function operatorKeysOf(host: HostFolder): string[] {
  return host.variables('node')['STARLING_OPERATOR_KEYS']?.toLowerCase().match(/\w+/g) ?? [];
}

/** @throws CommandError */
export function parseRootStep(text: string): RootStep {
  try {
    const step = JSON.parse(text) as RootStep;
    if (step.step === 'trust' && parseCertificates(step.root)?.[0]?.ca === true) return step;
    if (step.step === 'finish' && step.operatorKeys.length > 0 && step.operatorKeys.every(isNodeId)) return step;
  } catch {
    // The error below covers a text that is no JSON object too.
  }
  throw new CommandError('This release cannot read the step of "replace-root". Run the same release on all machines.');
}

/** What a plug-in knows about the policy of a host's node, which an operator key has signed. */
export interface PolicyState {
  readonly policy: HostReport['policy'];
  /** True if it is known that the node needs no other operator key than the keys of the step. */
  readonly canDropOtherKeys: boolean;
}

/**
 * @param node asks the node of this host
 * @throws CommandError
 */
export async function applyRootStep(
  host: HostFolder,
  step: RootStep,
  node: Pick<ApiClient, 'ask'>,
  updatePolicy: () => Promise<PolicyState> = async () => ({ policy: null, canDropOtherKeys: true }),
): Promise<HostReport> {
  if (!host.has('node')) throw new CommandError(`This host has not joined: ${host.settingsFile('node')} is missing.`);
  const { STARLING_NAME: name = step.name, STARLING_CLUSTER: cluster = step.cluster } = host.variables('node');
  if (!isNameOf(host, step.name) || cluster !== step.cluster)
    throw new CommandError(`The step is for ${step.name} in ${step.cluster}, but this host is ${name} in ${cluster}.`);
  const { policy, canDropOtherKeys } = await updatePolicy();
  if (step.step === 'trust') {
    const roots = (parseCertificates(`${host.roots()}\n${step.root}`) ?? []).map(String);
    writeFileAtomically(overlapFileOf(host), [...new Set(roots)].join(''), 0o644);
  } else {
    rmSync(overlapFileOf(host), { force: true });
    const file = host.settingsFile('node');
    const variables = { STARLING_OPERATOR_KEYS: step.operatorKeys.join(',') };
    if (canDropOtherKeys) editTextFile(file, updateSettingsFile(readSettingsIfPresent(file), variables));
  }
  const { nodes = [] } = (await node.ask('listNodes').catch(() => null)) ?? {};
  const peers = nodes.filter((one) => one.state === 'alive' && one.name !== name).map((one) => one.name);
  return { operatorKeys: operatorKeysOf(host), hasPage: host.has('gateway'), policy, peers };
}
