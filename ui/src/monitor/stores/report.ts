/** The report of one incident, from the node whose view is shown. */
import { compileValidator } from '@starling/contract';
import {
  type Finding,
  getIncident,
  getIncidentReport,
  type IncidentInfo,
  type IncidentReportResponse,
} from '@starling/monitor/api';
import { ref } from 'vue';
import { GatewayApiError, isNotFound } from '../../api/rest.ts';
import { fetchIncident, fetchIncidentReport } from '../api/rest.ts';
import { type Dated, dated } from './incidents.ts';
import { useMonitorNetwork } from './network.ts';
import { usePage } from '../../stores/page.ts';
import { type Poll, usePoll } from '../../stores/poll.ts';

export interface ShownReport extends Dated<IncidentReportResponse> {
  /** The entries of the incident log, which the buttons and the charts of a machine need. */
  readonly cause: IncidentInfo;
  readonly victims: readonly Finding[];
}

const intervalMs = 10_000;
const isIncident = compileValidator(getIncident.response);
const isReport = compileValidator(getIncidentReport.response);

export function useReport(id: string): Poll<ShownReport> & { readonly refresh: () => void } {
  const page = usePage();
  const network = useMonitorNetwork();
  const refreshes = ref(0);
  const poll = usePoll<ShownReport>({
    // An acknowledgement should appear in the report at once.
    wanted: () =>
      `${refreshes.value} ${network.presentFindings.value.filter(({ acknowledged }) => acknowledged).length}`,
    intervalMs: () => intervalMs,
    request: async () => {
      const logged = dated(await fetchIncident(id, page.from).catch(explainUnknown), isIncident);
      return {
        ...dated(await fetchIncidentReport(id, page.from), isReport),
        cause: logged.whole?.cause ?? logged.incident,
        victims: logged.whole?.affected.map(({ finding }) => finding) ?? [],
      };
    },
  });
  return { ...poll, refresh: () => void refreshes.value++ };
}

function explainUnknown(error: unknown): never {
  if (!isNotFound(error)) throw error;
  throw new GatewayApiError('This view does not have this incident. Choose another view in the top bar.');
}
