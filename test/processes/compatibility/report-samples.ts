/** The note and the evidence that samples.ts stores in the files of the reports. */
import type { KeptEvidence, Note } from '../../../services/monitor/src/past/reports/kept.ts';

const timeMs = Date.UTC(2027, 0, 15, 8);
const nodeId = 'ab'.repeat(32);

export const note: Note = {
  incident: '3fa2c41d-1800000000',
  atMs: timeMs,
  text: 'Rolled back',
  by: 'gateway/web-1',
  person: { name: 'kim', source: 'command' },
};

export const keptEvidence: { incidents: KeptEvidence[] } = {
  incidents: [
    {
      id: note.incident,
      startMs: timeMs,
      isCritical: true,
      chain: [{ subjects: [`port/${nodeId}/6379`], name: 'redis', place: 'db-1, port 6379' }],
      examined: [
        {
          about: `port/${nodeId}/6379`,
          service: 'redis',
          machine: 'db-1',
          role: 'cause',
          signs: ['is frozen'],
          lines: [],
          hasLog: false,
        },
      ],
      changes: [{ time: new Date(timeMs).toISOString(), text: 'redis.service was started on db-1' }],
      messages: [{ atMs: timeMs, type: 'alert' }],
      charts: [
        {
          metric: 'failing',
          title: 'Failed probes',
          subject: 'shop',
          name: 'ratio',
          unit: '1',
          start: new Date(timeMs).toISOString(),
          stepSeconds: 10,
          values: [0, null, 1],
        },
      ],
    },
  ],
};
