/** Compares the incidents of the status, the API, Prometheus and the webhook, on every node that runs. */
import { type Finding, raisesAlert, type WholeIncident } from '@starling/monitor/api';
import { seriesOfFindings } from '../../../services/monitor/src/prometheus/finding-series.ts';
import { networkExposition } from '../../../services/telemetry/src/prometheus/network-exposition.ts';
import type { Fleet } from '../rig/fleet.ts';

/** Returns the contradictions that outlast the time in which a victim may recover after its cause. */
export async function lastingDisagreements(fleet: Fleet): Promise<string[]> {
  let lasting = await disagreementsOf(fleet);
  for (let round = 0; round < 5 && lasting.length > 0; round++) {
    await fleet.run('30s');
    const present = await disagreementsOf(fleet);
    lasting = lasting.filter((text) => present.includes(text));
  }
  return lasting;
}

// oxlint-disable-next-line complexity
async function disagreementsOf(fleet: Fleet): Promise<string[]> {
  const texts: string[] = [];
  const counts = new Map<string, number>();
  const lastWords = new Map(
    fleet.webhookBodies.flatMap(({ status, findings }) =>
      findings.map((finding) => [finding.key, { status, finding }]),
    ),
  );
  for (const { name: from, node } of fleet.machines) {
    if (node.api?.findings === undefined) continue;
    const reader = node.api.findings;
    const { view } = node.api;
    const exposition = [
      ...networkExposition(view, seriesOfFindings({ findings: reader.recent(), lastKnown: reader.lastKnown() })),
    ].join('');
    const { incidents } = await fleet.api('listWholeIncidents', { from, isHealthCheck: true });
    counts.set(`the status of ${from}`, countIncidents([...reader.recent(), ...reader.lastKnown()]));
    counts.set(`the metrics of ${from}`, exposition.match(/^starling_incident\{.*quiet="false"/gm)?.length ?? 0);
    counts.set(`the incidents of ${from}`, incidents.filter(isAlerting).length);
    for (const { status: word, finding } of lastWords.values()) {
      if (finding.role !== 'cause' || finding.incident === undefined) continue;
      const params = { id: finding.incident };
      const answer = await fleet.api('getIncident', { from, params, isHealthCheck: true }).catch(() => undefined);
      // A victim of a silenced cause has messages of its own, which say nothing about the end of that cause.
      const isOwnEntry = answer?.incident.finding.key === finding.key;
      const outcome = ((isOwnEntry ? undefined : answer?.whole?.cause) ?? answer?.incident)?.outcome;
      if (outcome === undefined) texts.push(`${from} does not know the id of "${finding.sentence}"`);
      else if (word === 'ended' && finding.note === undefined && outcome !== 'resolved' && !node.hasRestarted)
        texts.push(`"${finding.sentence}" was resolved in its message, and is ${outcome} on ${from}`);
    }
  }
  const [[firstSurface, firstCount] = []] = counts;
  for (const [surface, count] of counts)
    if (count !== firstCount) texts.push(`${firstSurface} has ${firstCount} open incidents, and ${surface} ${count}`);
  return texts;
}

/**
 * Counts the incidents that alert, without the product's grouping. Findings belong together if one names the other as
 * its cause, or if they have the same incident id.
 */
function countIncidents(findings: readonly Finding[]): number {
  let groups: { readonly marks: readonly string[]; readonly isAlerting: boolean }[] = [];
  for (const finding of findings) {
    const marks = [finding.key, finding.causeKey, finding.incident].filter((mark) => mark !== undefined);
    const joined = groups.filter((group) => group.marks.some((mark) => marks.includes(mark)));
    const merged = {
      marks: [...marks, ...joined.flatMap((group) => group.marks)],
      isAlerting:
        (finding.isQuiet !== true && finding.silence === undefined) || joined.some((group) => group.isAlerting),
    };
    groups = [...groups.filter((group) => !joined.includes(group)), merged];
  }
  return groups.filter((group) => group.isAlerting).length;
}

function isAlerting({ cause, victims }: WholeIncident): boolean {
  return [cause, ...victims].some(({ outcome, finding }) => outcome === 'open' && raisesAlert(finding));
}
