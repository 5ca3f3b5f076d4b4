/** The section `history` of the policy: the names of the custom metrics that get a month and a year of history. */
import { InvalidValue, itemsOf, textOf } from '../document.ts';
import type { PolicySection } from '../section.ts';

const maxHistoryMetrics = 16;

export const historySection: PolicySection<readonly string[]> = {
  empty: [],
  schema: {
    type: ['array', 'string', 'null'],
    items: { type: 'string' },
    maxItems: maxHistoryMetrics,
    description: 'Names of custom metrics that get a history of a month and a year.',
  },
  read(node) {
    const names = itemsOf(node).map((item) => {
      const name = item.type === 'string' ? textOf(item) : undefined;
      if (name === undefined || !/^[a-zA-Z_:][\w.:]*$/.test(name))
        throw new InvalidValue('it must list names of metrics, such as ["queue_length"]', item);
      return name;
    });
    if (names.length > maxHistoryMetrics) throw new InvalidValue(`it has more than ${maxHistoryMetrics} names`, node);
    return [...new Set(names)];
  },
};
