/** Probes a URL once, so that a person sees the result of a check before saving it. */
import { printable, ProblemError } from '@starling/contract';
import { monitorProblem, type MonitorRouteHandlers } from '@starling/monitor/api';
import { readBoolean, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { readCheck, type ServiceCheck } from '../../core/policy/check-definition.ts';
import type { ProbeResult } from '../../platform/probes/probes.ts';
import { describeVote } from './wording.ts';

export const trialSettings = {
  checksTrials: setting(
    settingNames.checksTrials,
    'false',
    readBoolean,
    'Lets the web UI try a check before it is saved: this node then requests any URL once, without secrets. compose.yaml and the demo set it.',
  ),
} as const;

/** A person tries a few URLs, and a scan of a network would need many. */
const maxTrialsPerMinute = 20;

type Context = Pick<
  FeatureContext<{ readonly checksTrials: boolean; readonly checks: boolean }>,
  'settings' | 'clock'
> & {
  readonly network: Pick<FeatureContext['network'], 'asOf'>;
};

export function trialHandler(
  { settings, clock, network }: Context,
  probe: (check: ServiceCheck) => Promise<ProbeResult>,
): MonitorRouteHandlers['tryCheck'] {
  let recentMs: readonly number[] = [];
  return async ({ query, client }) => {
    if (!settings.checksTrials || !settings.checks)
      throw monitorProblem('trial-rejected', 'This machine tries no checks. That needs STARLING_CHECKS_TRIALS=true.');
    if (client !== undefined && !client.name.startsWith('gateway/'))
      throw monitorProblem('trial-rejected', 'Only a gateway may try a check.');
    const check = readTrial(query.url ?? '');
    const nowMs = clock.now().monotonicMs;
    recentMs = recentMs.filter((atMs) => nowMs - atMs < 60_000);
    if (recentMs.length >= maxTrialsPerMinute)
      throw monitorProblem('trial-rejected', `At most ${maxTrialsPerMinute} checks are tried a minute. Wait a moment.`);
    recentMs = [...recentMs, nowMs];
    const result = await probe(check);
    const hasPassed = result.outcome === 'passed';
    return {
      asOf: network.asOf(),
      hasPassed,
      status: result.status,
      reason: hasPassed ? null : printable(describeVote(check, result)),
      durationSeconds: result.durationMs / 1_000,
    };
  };
}

/** @throws ProblemError */
function readTrial(url: string): ServiceCheck {
  try {
    return readCheck('trial', { type: 'string', value: url, offset: 0, length: 0 });
  } catch (error) {
    throw new ProblemError('malformed-request', `This is no check: ${printable((error as Error).message)}.`);
  }
}
