/** Starts the membership feature of a node without a policy. */
import { contextOf, type ContextParts } from '../../core/feature/context.fixture.ts';
import { settingsOf, unused } from '../../../../telemetry/src/feature/context.fixture.ts';
import type { RunningFeature } from '../../core/feature/feature.ts';
import { membershipFeature } from './node.ts';

export async function startMembership(parts: Omit<ContextParts<never>, 'settings'>): Promise<RunningFeature> {
  return membershipFeature.start({
    ...contextOf({ ...parts, settings: settingsOf(membershipFeature) }),
    policy: () => null,
    lastFindings: () => [],
    problems: { open: unused, ended: unused, resume: unused, interrupted: () => [] },
    links: { read: unused, requestEcho: unused, probe: unused, isDiscovered: unused, busyMs: unused },
    retire: unused,
    removalOf: unused,
  });
}
