/** HTTP handlers that list the recent changes of machines, and that add a user's note (a mark) such as "deploy 42". */
import { rejectRequest } from '@starling/contract';
import type { ChangesResponse, MonitorRouteHandlers } from '@starling/monitor/api';
import { readTime } from '@starling/runtime';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import { findNode } from '@starling/telemetry/records';
import { type PlacedChange, toListedChange } from './change-types.ts';
import { countDropped } from './dropped-changes.ts';
import { NetworkChanges, observedJournalOf } from './network-journal.ts';
import { type JournalEntry, journalKind, makeChange, maxSubjectBytes } from './record.ts';
import { pastOfService } from './service-past.ts';

/** Maximum number of changes in one API response. The newest changes are kept. */
const maxListed = 5_000;

export function changeHandlers(
  { network, self, clock, graph }: Needs<'network' | 'self' | 'clock' | 'graph'>,
  addMark: (mark: JournalEntry, id?: number) => void,
): Pick<MonitorRouteHandlers, 'listChanges' | 'getServicePast' | 'addMark'> {
  const list = (from = '24h', node?: string): ChangesResponse => {
    const view = currentViewOf(network);
    // Restore the "+" of a time zone offset, which URL decoding turns into a space if the client did not escape it.
    const start = readTime(from.replace(/(?<=T.*\d) (?=\d\d:?\d\d$)/, '+'), clock.now().wallMs);
    if (!start.ok) rejectRequest(`from: ${start.reason}.`);
    const only = node === undefined ? undefined : findNode(view.nodes, node);
    const all = new NetworkChanges(view, start.value, Number.POSITIVE_INFINITY);
    const { changes, omitted } =
      only === undefined ? all.newest(maxListed) : { changes: [...all.get(null), ...all.get(only.id)], omitted: 0 };
    const selected = only === undefined ? view.nodes : [only];
    const unknown = selected.filter(({ id }) => observedJournalOf(view, id) === undefined);
    const dropped = selected.reduce(
      (sum, { id, clockOffsetSeconds = 0 }) =>
        sum + countDropped(view.record(journalKind, id)?.dropped ?? [], start.value + 1_000 * clockOffsetSeconds),
      0,
    );
    return { ...answerOf(view, changes, omitted + dropped), withoutJournal: unknown.map(({ id }) => view.nameOf(id)) };
  };
  return {
    listChanges: ({ query: { from, node } }) => list(from, node),
    getServicePast: ({ query: { subject = '', from } }) => {
      if (!/^[a-z]+\/\w*\//.test(subject))
        rejectRequest('subject: expected an id of /v1/graph, such as "check//shop".');
      const { asOf, changes } = list(from);
      return { asOf, ...pastOfService(subject, graph(), changes) };
    },
    addMark: ({ query: { text = '', node }, writeId }) => {
      const view = currentViewOf(network);
      const machine = node === undefined ? undefined : findNode(view.nodes, node);
      const mark = makeChange('mark', clock.now().wallMs, readMarkText(text), machine?.name);
      const id = writeId === undefined ? undefined : Number.parseInt(writeId, 16);
      const earlier = id === undefined ? undefined : earlierMark(view, id, mark);
      // The node that took the mark may have failed to save it, so this node confirms only its own copy.
      const isKept = id !== undefined && view.record(journalKind, self.id)?.markIds?.includes(id) === true;
      if (earlier === undefined || !isKept) addMark({ ...mark, atMs: earlier?.atMs ?? mark.atMs }, id);
      return answerOf(view, [{ ...mark, signer: self.id, ...earlier, node: machine?.id ?? null }]);
    },
  };
}

/** Returns the mark that any node has taken for the request with this id. */
function earlierMark(
  { nodes, record }: FinderView,
  id: number,
  { subject }: JournalEntry,
): Pick<PlacedChange, 'atMs' | 'signer'> | undefined {
  const signer = nodes.find((node) => record(journalKind, node.id)?.markIds?.includes(id))?.id;
  if (signer === undefined) return undefined;
  const mark = record(journalKind, signer)
    ?.changes.filter((change) => change.type === 'mark' && change.subject === subject)
    .at(-1);
  return mark && { atMs: mark.atMs, signer };
}

function answerOf({ asOf, nameOf }: FinderView, changes: readonly PlacedChange[], omitted = 0): ChangesResponse {
  const listed = [...changes].sort((a, b) => a.atMs - b.atMs).slice(-maxListed);
  return {
    asOf,
    changes: listed.map((change) => toListedChange(change, nameOf)),
    omitted: omitted + changes.length - listed.length,
    withoutJournal: [],
  };
}

/**
 * Validates the text of a user's note and joins it into one line, since scripts may pass line breaks.
 * @throws ProblemError
 */
function readMarkText(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  if (line === '') rejectRequest('A mark needs a text, such as "deploy 42".');
  const bytes = Buffer.byteLength(line);
  if (bytes > maxSubjectBytes)
    rejectRequest(`The text of the mark has ${bytes} bytes. Shorten it to ${maxSubjectBytes}.`);
  return line;
}
