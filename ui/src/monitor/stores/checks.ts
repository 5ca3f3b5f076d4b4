/** The checks of the network, including the built-in checks of Kubernetes. */
import type { ChecksResponse, Finding } from '@starling/monitor/api';
import { kindOf } from '@starling/monitor/ui';
import { fetchChecks } from '../api/rest.ts';
import { useMonitorNetwork } from './network.ts';
import { usePage } from '../../stores/page.ts';
import { type Poll, usePoll } from '../../stores/poll.ts';

const intervalMs = 5_000;

export function isAboutService({ cause, evidence }: Finding): boolean {
  return evidence['check'] !== undefined || kindOf(cause).class === 'service';
}

/** The answer is null for the past, and for a node with telemetry only. */
export function useChecks(): Poll<ChecksResponse | null> {
  const network = useMonitorNetwork();
  const page = usePage();
  const serviceFindings = (): string =>
    network.presentFindings.value
      .filter(isAboutService)
      .map(({ id, cause }) => id + cause)
      .join();
  return usePoll({
    // A new finding about a service repeats the request at once, so that the list does not contradict the headline.
    wanted: () => (page.pastMs === null ? serviceFindings() : null),
    intervalMs: () => intervalMs,
    request: () => fetchChecks(page.from),
  });
}
