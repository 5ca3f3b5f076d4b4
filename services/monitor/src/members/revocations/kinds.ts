/** The kind of finding that a node raises when an operator has revoked it. */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const revocationKinds: FindingKinds = {
  revoked: {
    class: 'monitoring',
    phrases: ['is revoked', 'are revoked'],
    meaning: 'An operator has revoked this node, so no other node accepts it.',
    advice: 'To let the machine return, run `starling leave` on it and join with a new invitation.',
  },
};
