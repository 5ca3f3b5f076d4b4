/** Applies the revocations as every node does, and reports when an operator has revoked this node itself. */
import { inState } from '@starling/monitor/api';
import { operatorKeySettings } from '@starling/network/replicated';
import type { Feature } from '../../core/feature/feature.ts';
import type { FindingDraft } from '../../core/findings/finder.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { quietIf } from '../../core/findings/quiet.ts';
import { revocationsFeature } from '@starling/telemetry/feature';

type OwnNeeds = Needs<'noteLapse' | 'isRevoked' | 'setRevoked'>;

export const reportedRevocationsFeature: Feature<typeof operatorKeySettings, OwnNeeds> = {
  settings: operatorKeySettings,
  async start(context) {
    const { self, isRevoked } = context;
    const hooks = await revocationsFeature.start(context);
    return { ...hooks, findings: () => (isRevoked(self.id) ? [revokedFinding(self.id, self.name)] : []) };
  },
};

/**
 * Returns the finding that this node is revoked. It sends no notification, since the operator who revoked the node
 * already knows.
 */
export function revokedFinding(self: string, name: string): FindingDraft {
  return {
    subject: self,
    cause: 'revoked',
    severity: 'critical',
    phrases: ['is revoked', 'are revoked'],
    text: 'revoked: no other node accepts it. To return, it needs "starling leave" and a new invitation',
    statement: {
      subject: `Starling on ${name}`,
      ...inState('revoked'),
      detail: 'no other node accepts it',
      remark: 'to return, it must leave, and join with a new invitation',
      end: 'is no longer revoked',
    },
    ...quietIf({ revoked: true }),
  };
}
