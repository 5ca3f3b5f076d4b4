/**
 * Gives each incident one report, which can still be read a month later.
 *
 * The incident log has the findings of an incident, but the network soon forgets the rest: the edges of the graph, the
 * results of probes, the changes and the times of messages. So every node collects that evidence while an incident lasts,
 * and saves it (collector.ts). All nodes read the same records, so their reports differ only by seconds. People add notes,
 * which reach all nodes (notes.ts).
 *
 * One pure function builds the report (report.ts), and another writes it as Markdown (markdown.ts):
 *
 *     # shop is down, because redis on db-1 was killed
 *     - HTTP status 500
 *     - Harm lasted: 9 min 00 s
 */
import { monitorProblem, parseIncidentId } from '@starling/monitor/api';
import { findIncident, type LoggedIncident } from '../../core/incidents/incident.ts';
import type { Feature, FeatureContext } from '../../core/feature/feature.ts';
import type { NoSettings } from '@starling/telemetry/feature';
import type { Needs } from '../../core/feature/needs.ts';
import type { ChartSources } from './charts.ts';
import { finderViewOf } from '../../core/findings/finder.ts';
import { EvidenceCollector, type EvidenceSources } from './collector.ts';
import { type IncidentEntries, incidentsIn } from './entries.ts';
import { eventOfNote, type ShownNote, withdrawalText } from './events.ts';
import { evidenceFile, type Note } from './kept.ts';
import { noteIdOf } from './note-ids.ts';
import { openNotes } from './notes.ts';
import { answerOf } from './report.ts';

interface OwnNeeds
  extends
    Needs<'noteLapse' | 'findings' | 'lastGraph' | 'loggedIncidents' | 'history' | 'isRevoked'>,
    Pick<ChartSources, 'checkResults' | 'siteTimeline'>,
    Pick<EvidenceSources, 'changesOf'> {
  /** Returns the incident log, merged with the incidents in the signed histories of all nodes. This is costly. */
  readonly allIncidents: () => Promise<readonly LoggedIncident[]>;
  readonly watchMessages: (context: FeatureContext) => EvidenceSources['messagesOf'];
}

export const reportsFeature: Feature<NoSettings, OwnNeeds> = {
  start: async (context) => {
    const { self, network, log, changesOf, watchMessages } = context;
    const sources = { changesOf, messagesOf: watchMessages(context) };
    const collector = new EvidenceCollector(context, sources, await context.state(evidenceFile));
    const notes = await openNotes(context);
    return {
      onReadings: () => context.guard(() => collector.tick()),
      handlers: {
        getIncidentReport: async ({ params: { id } }) => {
          const { incident, others, entries } = await lookUp(context, id);
          const kept = await collector.evidenceOf(incident);
          return answerOf(network.asOf(), {
            ...incident,
            others,
            kept,
            isOneHost: network.nodeCount() === 1,
            notes: withSignerNames(context, notesOn(incident, notes.all(), entries)).map(withId),
          });
        },
        addIncidentNote: async ({ params: { id }, query: { text = '' }, client, person, writeId }) => {
          const { incident } = await lookUp(context, id);
          const by = client?.name ?? self.name;
          const note = notes.add({ incident: incident.cause.id, text, by, ...(person && { person }) }, writeId);
          log.info({ incident: id, client: client?.name, person }, 'Note added');
          return { asOf: network.asOf(), note: eventOfNote(withId({ ...note, signedBy: self.name })) };
        },
        withdrawIncidentNote: async ({ params: { id }, query: { note: withdraws = '' }, client, person }) => {
          const { incident, entries } = await lookUp(context, id);
          const withdrawn = notesOn(incident, notes.all(), entries).find(
            (note) => note.withdraws === undefined && noteIdOf(note) === withdraws,
          );
          if (withdrawn === undefined)
            throw monitorProblem(
              'note-rejected',
              `This incident has no such note. "starling incidents ${id}" lists the ids.`,
            );
          const by = client?.name ?? self.name;
          const draft = { incident: withdrawn.incident, text: withdrawalText, by, withdraws };
          const note = notes.add({ ...draft, ...(person && { person }) });
          log.info({ incident: id, note: withdraws, client: client?.name, person }, 'Note withdrawn');
          return { asOf: network.asOf(), note: eventOfNote({ ...note, signedBy: self.name }) };
        },
      },
    };
  },
};

function withId(note: ShownNote): ShownNote {
  return { ...note, noteId: noteIdOf(note) };
}

/** A signer that the network has forgotten is shown by the beginning of its id. */
function withSignerNames({ network }: FeatureContext, notes: readonly Note[]): ShownNote[] {
  const { nameOf } = finderViewOf({ asOf: network.asOf(), nodes: network.statuses() });
  return notes.map((note) => (note.signer === undefined ? note : { ...note, signedBy: nameOf(note.signer) }));
}

/** Finds an incident by its id, or by the id of one of its entries on any node. @throws ProblemError */
async function lookUp(
  { clock, self, findings, loggedIncidents, allIncidents }: FeatureContext & OwnNeeds,
  id: string,
): Promise<{ incident: IncidentEntries; others: IncidentEntries[]; entries: readonly LoggedIncident[] }> {
  // Asking for the findings brings the log up to date.
  findings();
  const logged = loggedIncidents();
  // Reading the histories of all nodes is costly, and only needed for an incident that this node did not see.
  const isLogged = findIncident(logged, id) !== undefined || logged.some(({ finding }) => finding.incident === id);
  const entries = isLogged ? logged : await allIncidents();
  const incidents = incidentsIn(entries, clock.now().wallMs);
  const entryId = findIncident(entries, id)?.id;
  const incident =
    incidents.find((each) => each.id === id) ??
    incidents.find(({ cause, victims }) => [cause, ...victims].some((entry) => entry.id === entryId));
  if (incident === undefined)
    throw monitorProblem(
      'unknown-incident',
      `${self.name} does not know this incident. Ask another node, or list the incidents with "starling incidents".`,
    );
  return { incident, others: incidents.filter((other) => other !== incident), entries };
}

/** A note names an entry by the id of another node, and that entry may have become a victim since. */
function notesOn(
  { cause, victims }: IncidentEntries,
  notes: readonly Note[],
  entries: readonly LoggedIncident[],
): Note[] {
  const ids = new Set([cause, ...victims].map(({ id }) => id));
  const hashes = new Set([...ids].map((id) => parseIncidentId(id)?.hash));
  return notes.filter(
    ({ incident }) => hashes.has(parseIncidentId(incident)?.hash) && ids.has(findIncident(entries, incident)?.id ?? ''),
  );
}
