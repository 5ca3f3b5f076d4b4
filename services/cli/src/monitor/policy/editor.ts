/**
 * The policy editor makes the edits that the web UI asks for: it adds or removes a mute, a check or a rule. The
 * editor is a process of its own, so that the gateway needs no operator key. Access to its socket permits these edits.
 */
import { chmodSync, chownSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { compileValidator, printable } from '@starling/contract';
import {
  type EditorRequest,
  type EditorResponse,
  muteSchema,
  type PolicyEdit,
  type RuleFields,
  ruleFieldsSchema,
  ruleSettingSchema,
} from '@starling/monitor/api';
import {
  addCheck,
  addMute,
  conflictOf,
  type Policy,
  removeCheck,
  removeMute,
  removeRule,
  setRule,
} from '@starling/monitor/policy';
import type { Result } from '@starling/gossip/format';
import { editTextFile } from '../../edited-file.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import { CommandError } from '../../usage.ts';
import { signPolicy, sizeErrorOf } from './applying.ts';
import { additionsOfEdit, signedPolicy } from './editing.ts';
import { readPolicyFile } from './policy-file.ts';

/** Returns the signed policy, or null if the nodes read the change from a file. @throws CommandError */
export type Editor = (request: EditorRequest) => Promise<string | null>;

const maxRequestLength = 65_536;
const timeoutMs = 10_000;
const isMute = compileValidator(muteSchema);
const isRuleSetting = compileValidator(ruleSettingSchema);
const hasValidFields = compileValidator(ruleFieldsSchema);

class ConflictError extends CommandError {}

export function applyEdit(policy: Policy, edit: PolicyEdit): Promise<Result<Policy>> {
  if (edit.action === 'mute') return addMute(policy, edit.mute, 'mutes');
  if (edit.action === 'unmute') return removeMute(policy, edit.name);
  if (edit.action === 'set-rule') return setRule(policy, edit.name, edit.fields);
  if (edit.action === 'remove-rule') return removeRule(policy, edit.name);
  // A check from the web UI is only a URL, so it can carry no secret header.
  return edit.action === 'add-check' ? addCheck(policy, edit.name, { url: edit.url }) : removeCheck(policy, edit.name);
}

/** Returns an editor that signs with the operator key of a folder. */
export function signingEditor(folder: OperatorFolder): Editor {
  return async (request) => {
    if (request.source === 'file')
      throw new CommandError('This node takes its policy from the file in STARLING_POLICY. Change that file.');
    const before = await signedPolicy(request, folder);
    const policy = await edited(before, request);
    const additions = additionsOfEdit(request.entry, folder, before, policy);
    const sizeError = sizeErrorOf(policy, additions);
    if (sizeError !== null) throw new CommandError(`${sizeError}. Nothing was changed.`);
    // A node may show an old policy, or none. The version rises only by one, so the edit of an old policy loses against the
    // policy in force. With the present time as its version, the edit would remove all newer checks and routes.
    return signPolicy(policy, request.entry, folder, 0, additions);
  };
}

/** Returns an editor that changes the file from which all nodes read their policy. */
export function fileEditor(path: string): Editor {
  return async (request) => {
    editTextFile(path, (await edited(await readPolicyFile(path), request)).text);
    return null;
  };
}

async function edited(policy: Policy, request: EditorRequest): Promise<Policy> {
  const edit = readEdit(request.edit);
  const conflict = conflictOf(policy, edit);
  if (conflict !== null) throw new ConflictError(`Somebody else was faster, so nothing was changed: ${conflict}.`);
  const result = await applyEdit(policy, edit);
  if (!result.ok) throw new CommandError(`Nothing was changed: ${printable(result.reason)}.`);
  return result.value;
}

/** @throws CommandError, SyntaxError */
function readEdit(text: string): PolicyEdit {
  const { action, mute, name, url, fields, seen } = (JSON.parse(text) ?? {}) as Readonly<Record<string, unknown>>;
  if (action === 'mute' && isMute(mute)) return { action, mute } as PolicyEdit;
  const isOfRule = action === 'set-rule' || action === 'remove-rule';
  const isNewRule = action === 'set-rule' && seen === null;
  if (seen !== undefined && !isNewRule && !(isOfRule ? isRuleSetting(seen) : typeof seen === 'string'))
    throw new CommandError('"seen" must be a rule as GET /v1/policy lists it, or the text of a check or a mute.');
  if ((action === 'unmute' || action === 'remove-check' || action === 'remove-rule') && typeof name === 'string')
    return { action, name, seen } as PolicyEdit;
  if (action === 'set-rule' && typeof name === 'string' && isRuleFields(fields))
    return { action, name, fields, seen } as PolicyEdit;
  if (action === 'add-check' && typeof name === 'string' && typeof url === 'string') return { action, name, url };
  throw new CommandError('The web UI can only add or remove a mute, a rule, or a check that is only a URL.');
}

/** The validator accepts unknown fields, as a reader of later releases must. */
function isRuleFields(fields: unknown): fields is RuleFields {
  return (
    hasValidFields(fields) &&
    Object.keys(fields as object).every((name) => Object.hasOwn(ruleFieldsSchema.properties, name))
  );
}

/** Answers one request after the other until the returned function is called. Only the owner and `group` can connect. */
export async function serveEditor(path: string, group: number | null, editor: Editor): Promise<() => Promise<void>> {
  let previous: Promise<unknown> = Promise.resolve();
  const answer = async (text: string): Promise<EditorResponse> => {
    try {
      return { ok: true, entry: await editor(JSON.parse(text) as EditorRequest) };
    } catch (error) {
      return { ok: false, reason: printable((error as Error).message), isConflict: error instanceof ConflictError };
    }
  };
  const accept = (socket: Socket): void => {
    let text = '';
    socket.setEncoding('utf8').setTimeout(timeoutMs, () => socket.destroy());
    socket.on('error', () => undefined);
    socket.on('data', (part: string) => (text += part).length > maxRequestLength && socket.destroy());
    socket.on('end', () => {
      previous = previous.then(async () => socket.end(JSON.stringify(await answer(text))));
    });
  };
  const server = createServer({ allowHalfOpen: true }, accept);
  rmSync(path, { force: true });
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(path, resolve));
  if (group !== null) chownSync(path, -1, group);
  chmodSync(path, group === null ? 0o600 : 0o660);
  return () => new Promise((resolve) => server.close(() => resolve()));
}
