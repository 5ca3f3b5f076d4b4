/** All exceptions of the grouping. The search for wrong answers switches each of them off to measure its value. */
import type { NamedException } from '../exceptions.js';
import { riskExceptions } from './at-risk.js';
import { blameExceptions } from './blame.js';
import { timeExceptions } from './evidence.js';
import { groupingExceptions } from './grouping.js';
import { harmExceptions } from './harm.js';
import { objectionExceptions } from './objections.js';
import { spreadExceptions } from './spread.js';

export const graphExceptions: readonly NamedException[] = [
  ...timeExceptions,
  ...spreadExceptions,
  ...objectionExceptions,
  ...blameExceptions,
  ...harmExceptions,
  ...riskExceptions,
  ...groupingExceptions,
];
