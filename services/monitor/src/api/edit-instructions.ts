/** The command or the lines of YAML with which a person edits the policy where the web UI may not sign. */
import { type EditInstructions, helmUpgrade, shellLine } from '@starling/contract';
import { printable } from '@starling/runtime/basics';
import { policyFieldsOf } from './mutes.ts';
import type { PolicyEdit, RuleFields } from './policy-edits.ts';
import type { PolicyResponse } from './routes/policy.ts';

type Addition = Extract<PolicyEdit, { action: 'mute' | 'add-check' | 'set-rule' }>;

export function isAddition(edit: PolicyEdit): edit is Addition {
  return edit.action === 'mute' || edit.action === 'add-check' || edit.action === 'set-rule';
}

/** What a command depends on. Every field is a field of the answer to `GET /v1/policy`. */
export type PolicyPlace = Partial<
  Pick<PolicyResponse, 'origin' | 'installation' | 'helmRelease' | 'text' | 'error' | 'rules'>
>;

const inCheckout = 'in the checkout from which you installed Starling';

export function instructionsFor(edit: PolicyEdit, place: PolicyPlace, muteSection: string): EditInstructions {
  const { origin, installation } = place;
  if (origin === 'helm') return instructionsForHelm(edit, place, muteSection);
  if (origin === 'file') return editByHand(edit, muteSection, 'the file in STARLING_POLICY');
  // A demo has no operator key.
  if (installation === 'demo')
    return editByHand(edit, muteSection, 'a file, and start the demo again with --policy and that file');
  return installation === 'compose'
    ? { lead: 'Run this command on the first host:', text: `docker compose run --rm admin ${argumentsOf(edit)}` }
    : { lead: 'Run this command where the operator key is:', text: `starling ${argumentsOf(edit)}` };
}

function instructionsForHelm(
  edit: PolicyEdit,
  { helmRelease, text, error, rules = [] }: PolicyPlace,
  muteSection: string,
): EditInstructions {
  const { section, name, value } = entryOf(edit, muteSection);
  const byHand = editByHand(edit, muteSection, 'the Helm value "policy", and run helm upgrade with all your values');
  if (error || helmRelease === undefined) return byHand;
  // Helm merges an entry into an object, but would replace a whole text. The chart lets only an object end with a brace.
  if (text?.endsWith('}') === false) {
    const upgrade = helmUpgrade(helmRelease, '--set-file', 'policy=policy.yaml');
    return editByHand(edit, muteSection, `your policy.yaml, and run "${upgrade}" ${inCheckout}`);
  }
  return replacesFilter(edit, rules) ? byHand : helmStep(helmRelease, 'policy', { [section]: { [name]: value } });
}

/** Helm would merge the new labels of a rule with its old labels. */
function replacesFilter(edit: PolicyEdit, rules: NonNullable<PolicyPlace['rules']>): boolean {
  if (edit.action !== 'set-rule' || (edit.fields.where ?? edit.fields.on) === undefined) return false;
  return rules.some(({ name, scope }) => name === edit.name && Boolean(scope));
}

/**
 * Returns the step that sets one value of the chart, and keeps all other values.
 * @param helmRelease `namespace/name`; undefined if the chart is a part of another chart, which the command would replace
 */
export function helmStep(helmRelease: string | undefined, path: string, value: unknown): EditInstructions {
  const json = JSON.stringify(value);
  return helmRelease === undefined
    ? { lead: `Set the Helm value ${path} to this, and run helm upgrade with all your values:`, text: printable(json) }
    : { lead: `Run this ${inCheckout}:`, text: helmUpgrade(helmRelease, '--set-json', `${path}=${json}`) };
}

/** Returns the step that replaces the whole policy of a Helm release with a file. */
export function helmStepForFile(helmRelease: string | undefined): EditInstructions {
  const flags = ['--set-file', 'policy=policy.yaml'];
  return helmRelease === undefined
    ? { lead: 'Put your policy into this Helm value, and run helm upgrade with all your values:', text: 'policy' }
    : {
        lead: `Save your policy as policy.yaml ${inCheckout}, and run this there:`,
        text: helmUpgrade(helmRelease, ...flags),
      };
}

function editByHand(edit: PolicyEdit, muteSection: string, file: string): EditInstructions {
  const { section, name } = entryOf(edit, muteSection);
  if (!isAddition(edit)) return { lead: `Remove this entry under "${section}" from ${file}:`, text: printable(name) };
  const lead = `${edit.action === 'set-rule' ? 'Merge these lines into' : 'Add these lines to'} ${file}:`;
  return { lead, text: linesOfEdit(edit, muteSection).join('\n') };
}

/** Returns the entry of the policy that an edit changes. The value of a removed entry is null. */
function entryOf(
  edit: PolicyEdit,
  muteSection: string,
): { section: string; name: string; value: string | object | null } {
  if (edit.action === 'mute') return { section: muteSection, name: edit.mute.name, value: policyFieldsOf(edit.mute) };
  const { name } = edit;
  if (edit.action === 'set-rule') return { section: 'rules', name, value: edit.fields };
  if (edit.action === 'add-check') return { section: 'checks', name, value: edit.fields ?? edit.url };
  const section = { unmute: muteSection, 'remove-check': 'checks', 'remove-rule': 'rules' }[edit.action];
  return { section, name, value: null };
}

/** Returns the YAML that an edit adds to the policy. */
export function linesOfEdit(edit: Addition, muteSection: string): string[] {
  const { section, name, value } = entryOf(edit, muteSection);
  const lines =
    typeof value === 'string'
      ? [`  ${name}: ${JSON.stringify(value)}`]
      : [
          `  ${name}:`,
          ...Object.entries(value ?? {}).map(([field, given]) => `    ${field}: ${JSON.stringify(given)}`),
        ];
  return [`${section}:`, ...lines.map(printable)];
}

/**
 * Says what a removal does to the entries that name the removed entry. Returns null without such entries.
 * @param removesNeeds false if a person makes the edit by hand
 */
export function describeReferences(
  references: NonNullable<PolicyResponse['references']>,
  removesNeeds: boolean,
): string | null {
  const sentences = references.map(({ from, to, isNeed }) =>
    isNeed && removesNeeds
      ? `The ${from} needs the ${to}, and loses that need.`
      : `The ${from} names the ${to}, and will then refer to nothing. Change the ${from} too.`,
  );
  return sentences.length === 0 ? null : printable([...new Set(sentences)].join(' '));
}

function flagsOf({ where = {}, on = {}, share = {}, sum, optional, ...fields }: RuleFields): string[] {
  const quote = (pattern: string): string => (/^[\w./:*-]+$/.test(pattern) ? pattern : JSON.stringify(pattern));
  const filters = Object.entries({ share, where, on }).flatMap(([flag, filter]) =>
    Object.entries(filter).flatMap(([label, patterns]) =>
      patterns.map((pattern) => [flag, `${label}=${quote(pattern)}`] as const),
    ),
  );
  const values = { ...fields, ...(fields.critical === false && { critical: 'none' }) };
  const flags = [...Object.entries(values), ...filters].flatMap(([flag, value]) =>
    String(value).startsWith('-') ? `--${flag}=${value}` : [`--${flag}`, String(value)],
  );
  return [...flags, ...(sum === true ? ['--sum'] : []), ...(optional === true ? ['--optional'] : [])];
}

function argumentsOf(edit: PolicyEdit): string {
  if (edit.action === 'set-rule') return shellLine(['rules', 'set', edit.name, ...flagsOf(edit.fields)]);
  if (edit.action === 'remove-rule') return shellLine(['rules', 'remove', edit.name]);
  if (edit.action === 'remove-check') return shellLine(['check', 'remove', edit.name]);
  if (edit.action === 'add-check') return shellLine(['check', 'add', edit.name, edit.url]);
  if (edit.action === 'unmute') return shellLine(['mute', 'remove', edit.name]);
  const { rule, machine, severity, reason } = edit.mute;
  return shellLine([
    'mute',
    '--rule',
    rule.join(','),
    ...(machine === undefined ? [] : ['--machine', machine]),
    ...(severity === undefined ? [] : ['--only-warnings']),
    ...(reason === undefined ? [] : ['--reason', reason]),
  ]);
}
