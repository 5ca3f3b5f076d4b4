import { factsOf, type Finding } from '@starling/monitor/api';

/** Returns true if a finding about real requests includes the requests to the site of a probe's finding. */
export function countsSiteOf(requests: Finding, probe: Finding): boolean {
  const { counted, check, countedSites } = factsOf(requests);
  const site = factsOf(probe).check;
  if (counted === undefined || site === undefined) return false;
  const isAtRouter = probe.node === '' || requests.subject.nodes.includes(probe.node);
  return isAtRouter && (countedSites?.split(',') ?? [check]).includes(site);
}
