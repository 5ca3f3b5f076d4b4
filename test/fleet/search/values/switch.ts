/** All named exceptions of the logic of causes and messages, and the switch with which the search turns them off. */
import { riskExceptions } from '../../../../services/monitor/src/core/causes/at-risk.js';
import { blameExceptions } from '../../../../services/monitor/src/core/causes/blame.js';
import { timeExceptions } from '../../../../services/monitor/src/core/causes/evidence.js';
import { groupingExceptions } from '../../../../services/monitor/src/core/causes/grouping.js';
import { harmExceptions } from '../../../../services/monitor/src/core/causes/harm.js';
import { objectionExceptions } from '../../../../services/monitor/src/core/causes/objections.js';
import { spreadExceptions } from '../../../../services/monitor/src/core/causes/spread.js';
import * as tracker from '../../../../services/monitor/src/core/incidents/exceptions.js';
import * as notifier from '../../../../services/monitor/src/alerting/notifications/exceptions.js';
import type { ExceptionSwitch, NamedException } from '../../../../services/monitor/src/core/findings/exceptions.js';
import { silenceExceptions } from '../../../../services/monitor/src/alerting/silences/exceptions.js';

export const namedExceptions: readonly NamedException[] = [
  ...timeExceptions,
  ...spreadExceptions,
  ...objectionExceptions,
  ...blameExceptions,
  ...harmExceptions,
  ...riskExceptions,
  ...groupingExceptions,
  ...silenceExceptions,
  ...Object.values(tracker)
    .flat()
    .filter((exported) => 'mends' in exported),
  ...Object.values(notifier),
];

export class SearchSwitch implements ExceptionSwitch {
  /** The names of the exceptions that have applied. Switching off any other exception cannot change the run. */
  readonly applied = new Set<string>();
  readonly #without: readonly string[];

  constructor(without: readonly string[] = []) {
    this.#without = without;
  }

  allows(name: string): boolean {
    this.applied.add(name);
    return !this.#without.includes(name);
  }
}
