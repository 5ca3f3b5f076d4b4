import type { RejectionReason } from '@starling/gossip';
import { readBoolean, readDuration, setting } from '@starling/runtime';
import type { Feature } from '../feature.js';
import { catchingUpFindings, withoutAbsencesWhileCatchingUp } from './catching-up.js';
import { defaultShutdownGraceMs, membershipFindings } from './findings.js';
import { rejectionFindings, rejectionMemoryMs, type RejectionSeries } from './rejections.js';

const settings = {
  shutdownGraceMs: setting(
    'SHUTDOWN_GRACE',
    `${defaultShutdownGraceMs / 60_000}m`,
    readDuration(1_000, 7 * 86_400_000),
    'How long another node may stay away after a clean stop, as for a reboot, before this node reports it.',
  ),
  isEphemeral: setting(
    'EPHEMERAL',
    'false',
    readBoolean,
    'A clean stop retires this node, so that nobody expects it back. For machines that come and go.',
  ),
} as const;

export const membershipFeature: Feature<typeof settings> = {
  settings,
  start: ({ settings: { shutdownGraceMs, isEphemeral }, self, clock, retireSelf }) => {
    if (isEphemeral) retireSelf();
    /** `lastMs` is on the monotonic clock. */
    const rejections = new Map<RejectionReason, RejectionSeries & { readonly lastMs: number }>();
    const isRecent = ({ lastMs }: { readonly lastMs: number }): boolean =>
      clock.now().monotonicMs - lastMs < rejectionMemoryMs;
    return {
      findings: (view) => [
        ...membershipFindings(view, shutdownGraceMs),
        ...catchingUpFindings(view),
        ...rejectionFindings(self.id, [...rejections.values()].filter(isRecent)),
      ],
      review: withoutAbsencesWhileCatchingUp,
      reviewStage: 'filter',
      onEvent: (event, now) => {
        if (event.type !== 'bundle-rejected') return;
        const { reason } = event;
        const known = rejections.get(reason);
        const { count, sinceMs } = known !== undefined && isRecent(known) ? known : { count: 0, sinceMs: now.wallMs };
        rejections.set(reason, { reason, count: count + 1, sinceMs, lastMs: now.monotonicMs });
      },
    };
  },
};
