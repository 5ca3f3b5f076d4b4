/** The section `missing` of the policy, which delays the message about a missing machine. */
import { readDuration } from '@starling/runtime';
import { fieldsOf, InvalidValue, textOf } from '../document.ts';
import type { PolicySection } from '../section.ts';

const readDelay = readDuration(0, 3_600_000);

export const missingSection: PolicySection<{ readonly notifyAfterMs: number }> = {
  empty: { notifyAfterMs: 0 },
  schema: {
    type: ['object', 'null'],
    description: 'When a missing machine causes a message.',
    additionalProperties: false,
    properties: {
      notifyAfter: { type: 'string', description: 'How long a machine must be missing, such as 2m; at most 1h.' },
    },
  },
  read(section) {
    const fields = section.type === 'object' ? fieldsOf(section) : undefined;
    const node = fields?.get('notifyAfter');
    if (node === undefined || fields?.size !== 1)
      throw new InvalidValue('it must have the one field "notifyAfter", such as { "notifyAfter": "2m" }', section);
    const delay = readDelay(textOf(node) ?? '');
    if (!delay.ok) throw new InvalidValue(`"notifyAfter": ${delay.reason}`, node);
    return { notifyAfterMs: delay.value };
  },
};
