/**
 * Replaces the root of a network in the operator's folder and on its hosts. The operator keys stay if the folder has them,
 * so the policy and the revocations stay too. The hosts that ssh reaches change in three rounds, and never lose each other:
 *
 * 1. Each host trusts the new root beside the old one.
 * 2. Each host gets certificates under the new root.
 * 3. Each host drops the old root. After the loss of a folder, it also gets the policy under the new operator key, and
 *    then drops the old operator keys.
 *
 * Every other host gets an invitation file, which `join --new-root` installs.
 */
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dayMs, parseJson } from '@starling/contract';
import { isNodeId } from '@starling/gossip/format';
import { parseCertificates } from '@starling/runtime/certificates';
import { makeFolder, writeFileAtomically } from '../files.ts';
import { CommandError } from '../usage.ts';
import { readIfPresent, readPemIfPresent } from './host-folder.ts';
import { formatInvitation, isTextList } from './invitation.ts';
import { makeInvitation } from './keyed-invitation.ts';
import type { InvitationOrder, OperatorFolder } from './operator-folder.ts';
import type { HostReport, RootStep } from './root-steps.ts';
import { hostOfDestination } from './seeds.ts';

export interface KnownHost {
  readonly name: string;
  readonly destination: string | undefined;
  /** Undefined if the folder has no invitation of the host, so that only the host knows. */
  readonly hasPage: boolean | undefined;
  readonly isSender: boolean;
  /** The remaining life of the host's certificates; infinite if they end with the root. */
  readonly days: number;
}

/** How the hosts are reached. Each function rejects with a CommandError. */
export interface HostAccess {
  readonly sendStep: (destination: string, step: string) => Promise<string>;
  readonly requestKeys: (destination: string, hasPage: boolean) => Promise<readonly Buffer[]>;
  readonly join: (destination: string, invitation: string) => Promise<unknown>;
  /** Resolves when all running nodes have read their trust directories again. */
  readonly waitForTrust: () => Promise<void>;
}

export interface ReplacementResult {
  /** The hosts that have certificates under the new root. */
  readonly replaced: string[];
  /** The hosts that wait for their owner, with the files of their invitations. */
  readonly invited: { readonly name: string; readonly file: string }[];
  readonly problems: { readonly name: string; readonly reason: string }[];
  /** The names of the nodes that ran at the start, as the hosts that ssh has reached know them. */
  running: string[];
  /** True if the policy was signed again, with the operator key of this folder. */
  isPolicyCarried: boolean;
}

/** Returns the entry with which a new operator key takes over the policy of all hosts, or null if the hosts get no entry. */
export type SignPolicy = (folder: OperatorFolder, hosts: readonly ReachedHost[]) => Promise<string | null>;

export type ReachedHost = KnownHost & { readonly destination: string; readonly report: HostReport };

const archiveFolder = 'replaced';

/** Returns the admitted hosts of the folder. A host whose own `--days` have run out is not admitted again. */
export function knownHostsOf(folder: OperatorFolder, nowMs: number): KnownHost[] {
  const archived = existsSync(folder.file(archiveFolder)) ? readdirSync(folder.file(archiveFolder)) : [];
  const files = [['ca.crt'], ['trust', 'ca.crt'], ...archived.map((name) => [archiveFolder, name, 'ca.crt'])];
  const roots = files.flatMap((names) => parseCertificates(readPemIfPresent(folder.file(...names))) ?? []);
  const rootEndsMs = new Set(roots.map(({ validTo }) => Date.parse(validTo)));
  return folder.admittedHosts(0).flatMap(({ name, sshDestination, pageKey, isSender, expiresAt }) => {
    const endMs = Date.parse(expiresAt);
    const days = rootEndsMs.has(endMs) ? Number.POSITIVE_INFINITY : (endMs - nowMs) / dayMs;
    const host = { name, destination: sshDestination, hasPage: pageKey !== null, isSender: isSender === true, days };
    return days > 0 ? host : [];
  });
}

/** Moves the files of the present root into an archive, and makes a new root. The operator keys stay. */
export async function renewRoot(folder: OperatorFolder, nowMs: number): Promise<void> {
  const archive = [archiveFolder, new Date(nowMs).toISOString().replaceAll(':', '')];
  makeFolder(folder.file(...archive), 0o700);
  // The copy in `trust` keeps the end of a root whose files are lost.
  for (const names of [['trust', 'ca.crt'], ['ca.crt'], ['ca.key']])
    if (existsSync(folder.file(...names)))
      renameSync(folder.file(...names), folder.file(...archive, names.at(-1) ?? ''));
  await folder.createRoot();
}

export function rootOf(folder: OperatorFolder): X509Certificate {
  return new X509Certificate(readIfPresent(folder.file('ca.crt')));
}

/** Brings the present root of the folder to the hosts. */
export async function replaceOnHosts(
  folder: OperatorFolder,
  hosts: readonly KnownHost[],
  access: HostAccess,
  signPolicy: SignPolicy = async () => null,
): Promise<ReplacementResult> {
  const { cluster, operatorKeys } = folder.network();
  const result: ReplacementResult = { replaced: [], invited: [], problems: [], running: [], isPolicyCarried: false };
  const attempt = <Value>(name: string, work: Promise<Value>): Promise<Value | null> =>
    work.catch((error: unknown) => {
      if (!(error instanceof CommandError)) throw error;
      result.problems.push({ name, reason: error.message });
      return null;
    });
  const send = (destination: string, step: RootStep): Promise<HostReport | null> =>
    attempt(step.name, access.sendStep(destination, JSON.stringify(step)).then(parseReport));

  // The invitations of an earlier replacement are of a root that no longer counts.
  rmSync(folder.file('pending'), { recursive: true, force: true });
  const root = rootOf(folder).toString();
  const reached: ReachedHost[] = [];
  for (const host of hosts) {
    const { name, destination } = host;
    const report = destination === undefined ? null : await send(destination, { step: 'trust', name, cluster, root });
    if (destination !== undefined && report !== null) reached.push({ ...host, destination, report });
    else result.invited.push({ name, file: await writeInvitation(folder, host) });
  }
  result.running = [...new Set(reached.flatMap(({ report }) => report.peers))];
  if (reached.length > 1) await access.waitForTrust();
  for (const host of reached)
    if ((await attempt(host.name, inviteAgain(folder, host, access))) !== null) result.replaced.push(host.name);
  // A host that still has its old certificate keeps its peers as long as they trust the old root.
  if (result.replaced.length < reached.length) {
    const reason = 'It still trusts the old root too, because another host has no new certificate.';
    result.problems.push(...result.replaced.map((name) => ({ name, reason })));
    return result;
  }

  const policyEntry = reached.length === hosts.length ? await signPolicy(folder, reached) : null;
  result.isPolicyCarried = policyEntry !== null;
  for (const { name, destination, hasPage, report: before } of reached) {
    // A gateway has more rights than a node, so a host does not get its certificate against the folder's record.
    if (before.hasPage && hasPage === false)
      result.problems.push({ name, reason: 'Its web UI still has the old certificate. Invite the host with --page.' });
    const report = await send(destination, { step: 'finish', name, cluster, operatorKeys, policyEntry });
    if (report?.operatorKeys.some((key) => !operatorKeys.includes(key)) === true)
      result.problems.push({
        name,
        reason:
          'It keeps its old operator keys, because its policy may need them. Apply the policy, and invite the host again.',
      });
  }
  return result;
}

function orderOf(folder: OperatorFolder, { name, days }: KnownHost): Omit<InvitationOrder, 'nodeKey' | 'pageKey'> {
  // A program stays a program, also if it was revoked and the operator has named it again.
  const isProgram = folder.invitations().findLast((invitation) => invitation.name === name)?.isProgram === true;
  // The host keeps its labels and its receivers.
  return { name, days, isProgram, labels: '', onlyRenewsPage: true };
}

async function writeInvitation(folder: OperatorFolder, host: KnownHost): Promise<string> {
  const order = { ...orderOf(folder, host), sshDestination: host.destination };
  const invitation = await makeInvitation(folder, order, host.hasPage === true);
  folder.setSender(host.name, host.isSender);
  const file = folder.file('pending', `${host.name}.invitation`);
  makeFolder(folder.file('pending'), 0o700);
  writeFileAtomically(file, invitation, 0o600);
  return file;
}

async function inviteAgain(folder: OperatorFolder, host: ReachedHost, access: HostAccess): Promise<void> {
  const { name, destination, report, isSender } = host;
  const [nodeKey = Buffer.alloc(0), pageKey = null] = await access.requestKeys(
    destination,
    host.hasPage ?? report.hasPage,
  );
  const route = { sshHost: hostOfDestination(destination), sshDestination: destination };
  const invitation = await folder.invite({ ...orderOf(folder, host), ...route, nodeKey, pageKey });
  folder.setSender(name, isSender);
  // The host keeps its own operator keys until the last round. No other host gets them.
  const operatorKeys = [...new Set([...invitation.operatorKeys, ...report.operatorKeys])];
  await access.join(destination, formatInvitation({ ...invitation, operatorKeys }));
}

/** @throws CommandError */
function parseReport(text: string): HostReport {
  const report = parseJson(text) as Partial<HostReport> | null | undefined;
  const { operatorKeys, policy, peers } = report ?? {};
  const isPolicy = policy === null || isTextList([policy?.text, policy?.entry]);
  if (isPolicy && isTextList(peers) && isTextList(operatorKeys) && operatorKeys.every(isNodeId))
    return report as HostReport;
  throw new CommandError('Its answer cannot be read. Run the same release on all machines.');
}
