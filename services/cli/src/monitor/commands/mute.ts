/** `starling mute`: stops the messages about a finding for good, by an entry in the policy. It also lists and removes mutes. */
import { type NodeSummary, paths, printable, schemas, type Session } from '@starling/contract';
import {
  canBeMuted,
  describeMute,
  instructionsFor,
  isAboutPolicyItem,
  linesOfEdit,
  monitorPaths,
  monitorRoutes,
  type Mute,
  muteNameOf,
  type MuteScope,
  muteSectionOf,
  nameMute,
  parseIncidentId,
  type PolicyEdit,
  type PolicyResponse,
  proposeMute,
} from '@starling/monitor/api';
import { findDoubts, readPolicy } from '@starling/monitor/policy';
import { defineCommand } from '../../command.ts';
import { fetchFrom } from '../../gateway-client.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { commandName } from '../../installation.ts';
import { type EditFlags, editFlags, editPolicy, editUnsignedFile } from '../policy/editing.ts';
import { applyEdit } from '../policy/editor.ts';
import { formatTable } from '../../table.ts';
import { linePrinter, printResult } from '../../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const muteCommand = defineCommand({
  name: 'mute',
  group: 'Messages',
  summary: 'stop the messages about a finding for good',
  details:
    'It adds an entry to the policy, as narrow as the incident. The finding stays visible, and the harm that it causes still sends a message.',
  examples: [
    'mute 3fa2c41d-1798272000 --reason "the cache fills its disk on purpose"',
    'mute 3fa2c41d-1798272000 --all-machines --dry-run',
    'mute --rule overloaded --machine db-1',
    'mute list',
    'mute remove overloaded-db-1',
  ],
  arguments: {
    incident: { help: 'the id of an incident; or "list"; or "remove"' },
    name: { help: 'after "remove", the name of a mute' },
  },
  flags: {
    reason: { value: 'text', help: 'why, for the people who see the finding' },
    'all-machines': { help: "with an incident: on every machine, not only on the incident's machine" },
    'whole-kind': { help: 'with an incident: every finding of its kind, such as all disks in place of /data' },
    critical: { help: 'with an incident: also if the warning becomes critical' },
    rule: { value: 'name', list: true, help: 'in place of an incident: a cause, or a finding such as check-slow:shop' },
    machine: { value: 'name', help: 'with --rule: only on this machine' },
    'only-warnings': { help: 'with --rule: a critical finding still sends a message' },
    ...editFlags,
  },
  async run(values): Promise<number> {
    const { incident, name, reason, rule, machine } = values;
    const scope = {
      isOnAllMachines: values['all-machines'],
      isWholeKind: values['whole-kind'],
      includesCritical: values.critical,
    };
    checkUsage(values, scope);
    const api = await MonitorClient.openAsOperator(values);
    const before = await api.ask('getPolicy');
    const { mutes } = before;
    if (incident === 'list') return listMutes(api, mutes, values.json);
    if (incident === 'remove') return makeEdit(api, before, { action: 'unmute', name: name ?? '' }, values);
    const { nodes } = await api.ask('listNodes');
    const print = linePrinter(values.json);
    const fields: Omit<Mute, 'name'> =
      incident === undefined
        ? {
            rule: rule?.split(',') ?? [],
            ...(machine !== undefined && { machine }),
            ...(values['only-warnings'] && { severity: 'warning' }),
          }
        : await muteOfIncident(api, incident, nodes, scope);
    const mute = nameMute({ ...fields, ...(reason && { reason }) }, mutes);
    if (incident === undefined && !values.force) await rejectUnknownNames(api, mute, before, nodes);
    const exitCode = await makeEdit(api, before, { action: 'mute', mute }, values);
    if (values['dry-run']) return exitCode;
    print(`Muted for good: ${describeMute(mute)}.`);
    print(`To undo it: ${commandName()} mute remove ${mute.name}`);
    return exitCode;
  },
});

/** @throws UsageError */
function checkUsage(
  values: Readonly<Record<'incident' | 'name' | 'rule' | 'machine', string | undefined> & { 'only-warnings': boolean }>,
  scope: MuteScope,
): void {
  const { incident, name, rule, machine } = values;
  const isId = parseIncidentId(incident ?? '') !== null;
  if (incident === undefined ? !rule : !isId && incident !== 'list' && incident !== 'remove')
    throw new UsageError(
      `mute needs the id of an incident, --rule, "list" or "remove". "${commandName()} incidents" lists the ids.`,
    );
  if (incident === 'remove' && !name) throw new UsageError('mute remove needs the name of a mute.');
  if (incident !== 'remove' && name !== undefined)
    throw new UsageError(`Unexpected argument "${name}". Name one incident, and put a reason in quotes.`);
  if (incident !== undefined && ((rule ?? machine) !== undefined || values['only-warnings']))
    throw new UsageError('--rule, --machine and --only-warnings go with neither an incident, "list" nor "remove".');
  if (!isId && Object.values(scope).includes(true))
    throw new UsageError('--all-machines, --whole-kind and --critical need the id of an incident.');
  // An unset variable of a shell would otherwise widen the mute to all machines.
  if (machine === '') throw new UsageError('The machine is empty. To match any machine, leave it out.');
}

async function muteOfIncident(
  api: MonitorClient,
  id: string,
  nodes: readonly NodeSummary[],
  scope: MuteScope,
): Promise<Omit<Mute, 'name'>> {
  const { incident, whole } = await api.ask('getIncident', {}, id);
  const victims = (whole?.affected ?? []).map(({ finding }) => finding);
  const cause = (whole?.cause ?? incident).finding;
  if (!canBeMuted(cause))
    throw new CommandError(`No mute covers ${cause.cause}, because that warning is about the policy itself.`);
  return proposeMute(cause, victims, nodes, scope);
}

/** A misspelt name would show only when somebody is paged again. @throws CommandError */
async function rejectUnknownNames(
  api: MonitorClient,
  mute: Mute,
  { text }: PolicyResponse,
  nodes: readonly NodeSummary[],
): Promise<void> {
  const policy = await readPolicy(text ?? '{}');
  if (!policy.ok) return;
  const { findings } = await api.ask('listFindings');
  const doubt = findDoubts({ ...policy.value, mutes: [mute] }, { nodes, rules: findings.map(({ cause }) => cause) })
    .map((found) => found.text)
    .find((found) => isAboutPolicyItem(found, `mute ${mute.name}`));
  if (doubt !== undefined)
    throw new CommandError(`${printable(doubt)}\nNothing was changed. To add the mute all the same, use --force.`);
}

async function listMutes(api: MonitorClient, mutes: readonly Mute[], isJson: boolean): Promise<number> {
  const { findings } = await api.ask('listFindings');
  const listed = mutes.map((mute) => ({
    ...mute,
    findings: findings.filter((finding) => muteNameOf(finding) === mute.name).map(({ key }) => key),
  }));
  const rows = listed.map((mute) =>
    [mute.name, describeMute(mute), String(mute.findings.length), mute.reason ?? ''].map(printable),
  );
  const table = formatTable([['NAME', 'MUTES', 'FINDINGS NOW', 'REASON'], ...rows]);
  printResult(isJson, { mutes: listed }, rows.length === 0 ? 'Nothing is muted for good.\n' : table);
  return commandExitCodes.done;
}

/**
 * Makes the edit with the operator key, in the given file, or through the gateway's policy editor.
 * @throws CommandError with the exact change, if none of these ways is open
 */
async function makeEdit(
  api: MonitorClient,
  before: PolicyResponse,
  edit: Extract<PolicyEdit, { action: 'mute' | 'unmute' }>,
  flags: EditFlags,
): Promise<number> {
  const { file, json, 'dry-run': isDryRun } = flags;
  const section = muteSectionOf(before.text);
  const print = (lines: readonly string[]): void => lines.map(printable).forEach(linePrinter(json));
  const dryRunLines = isDryRun ? ['Nothing was changed, because of --dry-run.'] : [];
  if (before.origin === 'operator' && (file !== undefined || new OperatorFolder(flags.dir).exists))
    return editPolicy(api, flags, (policy) => applyEdit(policy, edit));
  if (file === undefined) {
    const { canEditPolicy } = await fetchFrom<Session>(api.url, paths.session, schemas.session).catch(
      (): Partial<Session> => ({}),
    );
    const { lead, text } = instructionsFor(edit, before, section);
    if (canEditPolicy !== true)
      throw new CommandError(`This command cannot change the policy from here. ${lead}\n\n${text}`);
    const path = monitorPaths.policyEdits + api.search({ edit: JSON.stringify(edit) });
    if (!isDryRun) await fetchFrom(api.url, path, monitorRoutes.getPolicy.response, 'POST');
    print(edit.action === 'mute' ? linesOfEdit(edit, section).map((line) => `+ ${line}`) : [`- ${edit.name}`]);
    print(dryRunLines);
  } else {
    await editUnsignedFile(file, flags, (policy) => applyEdit(policy, edit));
  }
  printResult(json, { edit }, '');
  return commandExitCodes.done;
}
