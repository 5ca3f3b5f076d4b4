/** All named exceptions of the logic of causes and messages, and the switch with which the search turns them off. */
import { riskExceptions } from '../../../../services/monitor/src/core/causes/at-risk.ts';
import { blameExceptions } from '../../../../services/monitor/src/core/causes/blame.ts';
import { timeExceptions } from '../../../../services/monitor/src/core/causes/evidence.ts';
import { groupingExceptions } from '../../../../services/monitor/src/core/causes/grouping.ts';
import { harmExceptions } from '../../../../services/monitor/src/core/causes/harm.ts';
import { objectionExceptions } from '../../../../services/monitor/src/core/causes/objections.ts';
import { spreadExceptions } from '../../../../services/monitor/src/core/causes/spread.ts';
import * as tracker from '../../../../services/monitor/src/core/incidents/exceptions.ts';
import * as notifier from '../../../../services/monitor/src/alerting/notifications/exceptions.ts';
import type { ExceptionSwitch, NamedException } from '../../../../services/monitor/src/core/findings/exceptions.ts';
import { silenceExceptions } from '../../../../services/monitor/src/alerting/silences/exceptions.ts';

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
