/** `starling revoke`: signs a revocation, hands it to one node, and waits until the others confirm it. */
import { printable, stateText } from '@starling/contract';
import { mergeRevocations, type Revocation, revocationsIn, revocationsKind } from '@starling/telemetry/kinds';
import { readForeignFile } from '@starling/runtime';
import { keyIdOf, OpenSslCertificate, parseCertificates } from '@starling/runtime/certificates';
import { ApiClient } from '../api-client.ts';
import { type Command, defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { gatewayFlags } from '../gateway-client.ts';
import { isHostName } from '../hosts/invitation.ts';
import { fetchKeyedNodes, type KeyedNode } from '../hosts/members.ts';
import { OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import {
  checkNameIsNotReused,
  findTargets,
  isOfPage,
  formatProgress,
  isCoveredBy,
  planEntries,
  type RevocationTarget,
  targetsOfKey,
} from '../hosts/revocation-plan.ts';
import { awaitConfirmations, formatEntry, verifiedEntries } from '../signed-entries.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

/** Returns lines about entries that may outlast a revocation. `known` has the ids of all listed or revoked nodes. */
export type FindWarnings = (api: ApiClient, known: ReadonlySet<string | null>) => Promise<string[]>;

export const revoke = revokeCommand(async () => []);

export function revokeCommand(findWarnings: FindWarnings): Command {
  return defineCommand({
    name: 'revoke',
    group: 'Machines',
    summary: 'expel a host for good, or withdraw an invitation',
    details:
      'A name stands for all invitations with that name; if only some of them are revoked already, it needs --all. At a terminal, the command lists the machines, and asks. The exit code is 3 if a running node does not apply the revocation.',
    examples: ['revoke web-3 --url http://127.0.0.1:8080'],
    arguments: {
      name: {
        help: 'the name of a host, or the beginning of a node id or of the key of an invitation',
        required: true,
      },
    },
    flags: {
      ...gatewayFlags,
      certificate: {
        value: 'file',
        help: 'revoke the key of this certificate under that name, such as a gateway of another authority',
      },
      all: { help: 'also revoke a host that has returned under a revoked name' },
      adopt: { help: 'also sign the revocations that another copy of this folder has made' },
      ...operatorFlags,
      ...jsonFlag,
    },
    async run({ name, url, from, certificate, all, adopt, dir, json }): Promise<number> {
      const report = json ? process.stderr : process.stdout;
      const folder = new OperatorFolder(dir);
      const network = folder.network();
      const signer = folder.signer();
      const key = certificate === undefined ? null : readKeyId(certificate, name);
      const api = await ApiClient.openAsOperator({ url, from, dir });
      let answer = await api.ask('listRevocations');
      // The operator signs these entries again, so a node must not be able to slip in an entry of its own.
      const present = verifiedEntries(revocationsKind, answer.entries, network);
      const revoked = mergeRevocations(folder.revocations(), revocationsIn(present));
      // A thief may have signed with a copy of the operator key. Signing such revocations again would make them permanent.
      const own = adopt ? revoked : folder.revocations();
      const nodes = await fetchKeyedNodes(api);
      const targets =
        key === null
          ? findTargets(name, { invitations: folder.invitations(), nodes, revoked })
          : targetsOfKey(name, key, nodes);
      if (key === null && !all) checkNameIsNotReused(name, targets, revoked);
      const nowMs = Date.now();
      const added = targets.filter((target) => !isCoveredBy(own, target)).map((target) => ({ ...target, atMs: nowMs }));
      const expelled = added.filter((target) => !isCoveredBy(revoked, target));
      if (expelled.length > 0) await confirm(questionAbout(expelled, nodes));
      const wanted = mergeRevocations(own, added);
      const foreign = revoked.filter((revocation) => !isCoveredBy(wanted, revocation));
      const known = new Set([...nodes.map(({ id }) => id), ...[...wanted, ...foreign].map(({ node }) => node)]);
      // Read first: after the revocation, the answering node may drop an entry that other nodes keep.
      const warnings = await findWarnings(api, known);
      const plan = { cluster: network.cluster, signer, listId: folder.listIdOf(signer), present, nowMs };
      const planned = planEntries(wanted, plan);
      // Without news, a known entry is sent again, because the node may have failed to save the list.
      for (const entry of planned.length > 0 ? planned : present.filter((one) => one.signer === signer.id).slice(0, 1))
        answer = await api.ask('addRevocations', { entry: formatEntry(revocationsKind, entry) });
      folder.saveRevocations(wanted);
      report.write([...targets.map((target) => describeTarget(target, nodes)), ...warnings].join(''));
      if (foreign.length > 0) report.write(describeForeign(foreign));
      for (const other of nodes.filter(({ id, name: own }) => own === name && !targets.some(({ node }) => node === id)))
        report.write(`Not revoked: node ${other.id.slice(0, 16)}, which has the same name but another key\n`);
      if (targets.some(({ node }) => node === answer.asOf.node)) {
        report.write(
          `not confirmed, because ${printable(answer.asOf.name)} itself answered and may keep it back: repeat the command through another node\n`,
        );
        return commandExitCodes.unhealthy;
      }
      answer = await awaitConfirmations(answer, () => api.ask('listRevocations'));
      printResult(json, answer, `${formatProgress(answer)}\n`);
      return answer.pending.every(({ reason }) => reason === 'absent')
        ? commandExitCodes.done
        : commandExitCodes.unhealthy;
    },
  });
}

function questionAbout(targets: readonly RevocationTarget[], nodes: readonly KeyedNode[]): string {
  const lines = targets.map(({ name, node, key }) => {
    const member = nodes.find(({ id }) => id === node);
    const unlisted = isOfPage({ name }) ? 'the key of its web UI' : 'no node in the network uses it';
    const state = member === undefined ? unlisted : `${printable(member.name)} is ${stateText(member)}`;
    return `  ${printable(name)}, ${key === null ? 'node' : 'key'} ${(key ?? node ?? '').slice(0, 16)}: ${state}\n`;
  });
  const hasSeveralHosts = targets.filter((target) => !isOfPage(target)).length > 1;
  const hint = hasSeveralHosts ? 'To revoke only one of them, answer no, and name its key.\n' : '';
  return `A revocation cannot be undone. It expels:\n${lines.join('')}${hint}Revoke?`;
}

function readKeyId(file: string, name: string): string {
  if (!isHostName(name))
    throw new UsageError(`"${name}" cannot be a name: use 1 to 63 letters, digits, dots and hyphens.`);
  const leaf = parseCertificates(readForeignFile(file))?.find(({ ca }) => !ca);
  if (leaf === undefined) throw new CommandError(`${file} contains no leaf certificate in PEM form.`);
  return keyIdOf(new OpenSslCertificate(leaf.raw).decoded);
}

function describeTarget({ name, node, key }: RevocationTarget, nodes: readonly KeyedNode[]): string {
  const withoutKey = nodes.some(({ id }) => id === node)
    ? 'but not its shared certificate, which still admits it under a new identity'
    : 'but no key, because the node is not listed';
  const keyText = key === null ? withoutKey : `key ${key.slice(0, 16)}`;
  return `Revoked ${printable(name)}: ${node === null ? '' : `node ${node.slice(0, 16)}, `}${keyText}\n`;
}

function describeForeign(revocations: readonly Revocation[]): string {
  const lines = revocations.map(
    ({ name, node, key }) => `  ${printable(name)} (${(key ?? node ?? '').slice(0, 16)})\n`,
  );
  return `This folder did not make these revocations, and has not signed them:\n${lines.join('')}They end when nodes stop accepting the operator key that signed them. To keep all of them, repeat the command with --adopt.\n`;
}
