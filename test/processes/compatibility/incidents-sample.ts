/** The content of the sample of `incidents.json`: a full disk that became critical. */
import type { parseIncidents } from '../../../services/monitor/src/core/incidents/stored-incidents.ts';

const timeMs = Date.UTC(2027, 0, 15, 8);
const nodeId = 'ab'.repeat(32);

export const storedIncidents: ReturnType<typeof parseIncidents> = [
  {
    id: '0123456789ab',
    outcome: 'resolved',
    source: 'observed',
    startMs: timeMs,
    lastMs: timeMs + 600_000,
    finding: {
      key: `${nodeId}/filesystem-full:/data`,
      cause: 'filesystem-full',
      id: 'filesystem-full:/data',
      severity: 'warning',
      subject: { type: 'node', nodes: [nodeId] },
      node: nodeId,
      name: 'web-1',
      text: '/data is 91.0 % full',
      sentence: 'web-1: /data is 91.0 % full',
      phrase: 'has a full disk',
      pluralPhrase: 'have full disks',
      since: new Date(timeMs).toISOString(),
      evidence: { value: 0.91 },
      isCondition: true,
    },
    steps: [{ afterMs: 60_000, severity: 'critical', text: '/data is 98.0 % full', evidence: { value: 0.98 } }],
  },
];
