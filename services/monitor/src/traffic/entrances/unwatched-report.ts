/** Says for `/v1/checks` which declared sites are not watched, why, and what would change that. */
import { printable } from '@starling/contract';
import { type ChecksResponse, gapReasonOf } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { unwatchedSites } from '../../records/entrances/unwatched.ts';

const maxReportedSites = 200;

export function reportUnwatched(view: FinderView): Pick<ChecksResponse, 'unwatched'> {
  const { sites, omitted } = unwatchedSites(view);
  if (sites.length + omitted === 0) return {};
  const shown = sites.slice(0, maxReportedSites).map(({ name, declaredBy, node, reason }) => ({
    name: printable(name),
    declaredBy: printable(declaredBy),
    machine: node === null ? null : view.nameOf(node),
    reason: gapReasonOf(`site-${reason}`).text,
  }));
  return { unwatched: { sites: shown, omitted: omitted + sites.length - shown.length } };
}
