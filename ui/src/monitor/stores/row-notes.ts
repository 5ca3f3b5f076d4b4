/** What the monitor adds to the row of a machine: its findings, its ports and its silence. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { describeFinding, type Finding } from '@starling/monitor/api';
import { isNotFound } from '../../api/rest.ts';
import type { ShownNode } from '../../domain/network-view.ts';
import { maxOverviewNodes, type VitalName } from '../../domain/vitals.ts';
import type { RowNotes } from '../../plug-in.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';
import { fetchExpectations } from '../api/expectations.ts';
import { describeMachineSilence } from '../domain/machine-silences.ts';
import { describePorts, factsOfPorts } from '../domain/ports.ts';
import { useMonitorNetwork } from './network.ts';
import { useShownSilences } from './silences.ts';

const intervalMs = 30_000;

/** The causes of the findings that each value explains. */
const causesOfVital: Readonly<Record<VitalName, readonly string[]>> = {
  cpu: ['cpu-busy'],
  memory: ['memory-used'],
  disk: ['filesystem-full'],
};

/** The forecast of the memory. Importing the function that builds this id would add the forecasts to the first load. */
const memoryTimeLeft = 'starling.time_left{resource="memory"}';

/** Whether a column of the table shows the value behind a finding. */
function isAboutVital({ cause, evidence }: Finding, vital: VitalName): boolean {
  return causesOfVital[vital].includes(cause) || (vital === 'memory' && evidence['metric'] === memoryTimeLeft);
}

/** The ports are unknown in a large network, for the past, and to a node with telemetry only. */
export function useRowNotes(): (node: ShownNode) => RowNotes {
  const network = useMonitorNetwork();
  const page = usePage();
  const { answer } = usePoll({
    wanted: () => {
      const count = network.view.value?.nodes.size ?? 0;
      // A port that closes is a finding, so a change of the findings repeats the request.
      return page.pastMs === null && count <= maxOverviewNodes
        ? `${count} ${network.presentFindings.value.length}`
        : null;
    },
    intervalMs: () => intervalMs,
    request: () =>
      fetchExpectations(null, page.from).catch((error: unknown) =>
        isNotFound(error) ? null : Promise.reject(error as Error),
      ),
  });
  const byNode = computed(() => new Map(answer.value?.nodes.map(({ id, expectations }) => [id, expectations])));
  const silences = useShownSilences();
  return (node) => {
    const findings = network.findingsByNode.value.get(node.id) ?? [];
    const expectations = byNode.value.get(node.id) ?? [];
    return {
      details: findings.map((finding) => printable(describeFinding(finding))).join('\n'),
      tag: describeMachineSilence(silences.value, node),
      facts: factsOfPorts(expectations),
      summaryTitle: describePorts(expectations),
      severityOf: (column) => findings.find((finding) => isAboutVital(finding, column))?.severity ?? null,
    };
  };
}
