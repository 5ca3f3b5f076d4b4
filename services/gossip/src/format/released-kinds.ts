/** The table `kinds` as releases up to 0.8.0 export it. The engine does not read this file. */
import { kinds as protocolKinds } from './bundle.js';

/** The kinds of the protocol, and the kinds of the monitor that earlier programs expect here. */
export const kinds = {
  ...protocolKinds,
  conditions: 6,
  notifications: 8,
  recap: 9,
  checkTotals: 53,
  entrances: 54,
  steadyVotes: 56,
  recapDetail: 64,
  journal: 65,
  month: 66,
  year: 67,
  increment: 1_036,
} as const;
