/**
 * What the journal of changes and the long history cost ten idle nodes. One network has a full journal and a full year on
 * every node; the other has no journal, and no long history yet. The records are too rare for a measurement of minutes,
 * so their bytes are counted over a week in virtual time, and added to the measured difference.
 *
 * Most traffic of an idle node is keep-alives, so one connection more in a network would outweigh the result. Both
 * networks therefore connect every node with every other node, and the difference is stated in bytes.
 */
import { JournalPublisher } from '../../services/features/dist/past/changes/journal-publisher.js';
import { LongHistory } from '../../services/features/dist/past/history/long/long-history.js';
import { canCountBytes, runContestant } from './idle.mjs';
import { fullJournal, fullLongHistory, readingsAt } from './idle/full-past.mjs';

const nodeCount = 10;
const hourMs = 3_600_000;
const weekHours = 7 * 24;
/** QUIC and IP add about 60 bytes to each packet of 1,200, and the receiver acknowledges the packets. */
const transportFactor = 1.15;
/** 5 % of what an idle node sends with the default number of connections (`idle.mjs`). */
const maxAddedBytesPerSecond = 31;

export async function measure({ quick, minutes }) {
  const recordBytesPerSecond = await countRecordBytes();
  const counted = {
    name: 'records of journal, month and year',
    value: recordBytesPerSecond,
    unit: 'B/s sent',
    atMost: maxAddedBytesPerSecond,
  };
  if (quick) return [counted];
  const times = { onlyQuiet: true, settleMs: 90_000, observationMs: 60_000 * minutes };
  const [{ quiet: full, connections }, { quiet: none, connections: otherConnections }] = await Promise.all([
    runContestant({ ...times, past: 'full' }),
    runContestant({ ...times, past: 'none' }),
  ]);
  const traffic = {
    name: 'added traffic',
    value: full.bytesPerSecond + recordBytesPerSecond - none.bytesPerSecond,
    unit: 'B/s sent',
    atMost: maxAddedBytesPerSecond,
    from: `${full.bytesPerSecond.toFixed(0)} and ${recordBytesPerSecond.toFixed(0)} against ${none.bytesPerSecond.toFixed(0)} B/s, with ${connections} and ${otherConnections} connections`,
  };
  const memory = {
    name: 'added memory',
    value: full.residentMiB - none.residentMiB,
    unit: 'MiB',
    atMost: 2,
    from: `${full.residentMiB.toFixed(1)} against ${none.residentMiB.toFixed(1)} MiB`,
  };
  return [counted, ...(canCountBytes() ? [traffic] : []), memory];
}

/** Each machine changes once an hour. On average, a node sends as much as it receives: the records of all other nodes. */
async function countRecordBytes() {
  let wallMs = Date.now();
  let bytes = 0;
  const publish = (kind, value) => (bytes += kind.encode(value).length);
  const text = fullLongHistory(wallMs);
  const history = await LongHistory.open({
    file: { read: (parse) => Promise.resolve(parse(text)), write: () => Promise.resolve() },
    clock: { now: () => ({ wallMs, monotonicMs: wallMs }) },
    phase: 0.5,
    nodeCount: () => nodeCount,
    publish,
  });
  const header = { isObserving: true, kernel: '6.8.0-52-generic', system: 'Ubuntu 24.04.1 LTS' };
  const journal = new JournalPublisher({ header, showsNames: true, nodeCount: () => nodeCount, publish });
  for (let hour = 0; hour < weekHours; hour++, wallMs += hourMs) {
    history.record(readingsAt(wallMs), []);
    journal.update(fullJournal(wallMs), wallMs);
  }
  return (transportFactor * (nodeCount - 1) * bytes) / (weekHours * 3_600);
}
