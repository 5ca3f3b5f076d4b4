import type { Fleet } from './fleet.ts';

/** Returns the examined services on the path of the open incident, such as `nginx → shop → postgresql`. */
export function trailOf(fleet: Fleet): string {
  const { examined = [] } = fleet.findings().find(({ role, examined: own }) => role !== 'affected' && own) ?? {};
  return [...new Set(examined.flatMap(({ role, service }) => (role === 'other' ? [] : service)))].join(' → ');
}

/** Returns what the examination could not see, such as `shop: waits: ss is not installed`, one gap in each line. */
export function unexaminedOf(fleet: Fleet): string {
  const examined = fleet.findings().flatMap((finding) => finding.examined ?? []);
  return examined.flatMap(({ service, gaps = [] }) => gaps.map((gap) => `${service}: ${gap}`)).join('\n');
}
