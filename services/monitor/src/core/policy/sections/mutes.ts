/** The section `mutes` of the policy: silences without an end, each for some kinds of findings. */
import { maxMuteReasonLength, type Mute } from '@starling/monitor/api';
import { type DocumentNode, InvalidValue, itemsOf, knownFieldsOf, textOf, textsOf } from '../document.ts';
import { rejectOwnerFields } from '../owner-selector.ts';
import { on, oneOrList, scalar, text } from '../schema-parts.ts';
import type { PolicySection } from '../section.ts';
import { readSelector } from '../selector.ts';

const maxMutes = 200;
const example = '{ "rule": "overloaded", "machine": "db-1" }';
const properties = {
  rule: oneOrList(text('A kind of finding such as overloaded, or one finding such as filesystem-full:/data.')),
  machine: { ...scalar, description: 'The name of one machine. By default, all.' },
  on,
  severity: { const: 'warning', description: 'With this field, a critical finding still sends a message.' },
  reason: { ...scalar, description: 'Why, for the people who see the finding.' },
};

export const mutesSection: PolicySection<readonly Mute[]> = {
  empty: [],
  schema: {
    type: ['object', 'null'],
    description: 'Findings that stay visible but send no message, by name. The harm that they cause is still sent.',
    maxProperties: maxMutes,
    additionalProperties: { type: 'object', required: ['rule'], additionalProperties: false, properties },
  },
  read(section, report) {
    const mutes: Mute[] = [];
    report.forEachItem('mute', section, (name, node) => {
      if (mutes.length === maxMutes) throw new InvalidValue(`a policy has at most ${maxMutes} mutes`, node);
      rejectOwnerFields(node);
      const fields = knownFieldsOf(node, Object.keys(properties), example);
      const rule = fields.get('rule');
      if (rule === undefined || itemsOf(rule).length === 0)
        throw new InvalidValue(`it needs a "rule", as in ${example}`, node);
      const machine = fields.get('machine');
      const reason = fields.get('reason');
      const [severity] = textsOf(fields, 'severity', ['warning']);
      if (reason && readText('reason', reason).length > maxMuteReasonLength)
        report.hints.push(`mute ${name}: only the first ${maxMuteReasonLength} characters of its reason are shown`);
      mutes.push({
        name,
        rule: itemsOf(rule).map((item) => readText('rule', item)),
        ...(machine && { machine: readText('machine', machine) }),
        ...(fields.has('on') && { on: readSelector(fields.get('on')) as NonNullable<Mute['on']> }),
        ...(severity && { severity }),
        ...(reason && { reason: readText('reason', reason).slice(0, maxMuteReasonLength) }),
      });
    });
    return mutes;
  },
};

/** An empty field is an error, since leaving the field out would widen the mute. */
function readText(field: string, node: DocumentNode): string {
  const value = textOf(node)?.trim() ?? '';
  if (value === '') throw new InvalidValue(`"${field}" must be a text that is not empty`, node);
  return value;
}
