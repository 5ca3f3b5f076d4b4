/** Watches the incident log of every node, and notes each ended incident whose title, members or times change. */
import { type WholeIncident, wholeIncidentsOf } from '@starling/monitor/api';
import { describeIncident } from '../../../services/monitor/src/core/incidents/incident.ts';
import type { Findings } from '../../../services/monitor/src/core/findings/findings.ts';
import type { Fleet } from './fleet.ts';

/** An incident counts as ended once two looks in a row have found it closed and equal. */
const intervalMs = 20_000;

export class EndedIncidents {
  readonly changes: string[] = [];
  /** The descriptions of the closed incidents at the last look, and of the ended incidents, by the id of their node. */
  readonly #byNode = new Map<string, { closed: readonly string[]; ended: readonly string[] }>();

  /** The watch makes no node compute its findings, so it does not change the story. */
  constructor(fleet: Fleet) {
    fleet.every(intervalMs, () => {
      for (const { name, node } of fleet.machines) {
        const entries = (node.api?.findings as Findings | undefined)?.log.incidents.map((entry) =>
          describeIncident(entry, 0),
        );
        if (entries !== undefined) this.#compare(name, node.key.id, wholeIncidentsOf(entries));
      }
    });
  }

  #compare(name: string, node: string, incidents: readonly WholeIncident[]): void {
    const before = this.#byNode.get(node) ?? { closed: [], ended: [] };
    const closed = incidents.filter(isClosed).map(describe);
    for (const text of before.ended.filter((ended) => !closed.includes(ended))) {
      const present = incidents.filter(({ id }) => text.startsWith(id)).map(describe);
      this.changes.push(`an ended incident of ${name} has changed from\n${text}\nto\n${present.join('\n')}`);
    }
    this.#byNode.set(node, { closed, ended: closed.filter((text) => before.closed.includes(text)) });
  }
}

/** A restart closes the open entries as `unknown`, until their findings appear again. */
function isClosed({ cause, victims }: WholeIncident): boolean {
  return [cause, ...victims].every(({ outcome }) => outcome !== 'open' && outcome !== 'unknown');
}

function describe({ id, title, cause, victims }: WholeIncident): string {
  const members = [cause, ...victims].map(
    (entry) => `  ${entry.title}, ${entry.start} to ${entry.end}: ${entry.outcome}`,
  );
  return [`${id}: ${title}`, ...members.sort()].join('\n');
}
