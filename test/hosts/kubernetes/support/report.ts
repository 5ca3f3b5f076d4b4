/** Checks the report of an incident on a cluster, as Markdown and in a browser. */
import type { IncidentReportResponse, WholeIncidentsResponse } from '@starling/monitor/api';
import { expectReadable } from '../../../processes/ui/accessibility.ts';
import { closeBrowser, launchBrowser, openPage } from '../../../processes/ui/browser.ts';
import { portForward } from './port-forward.ts';
import { waitUntil } from './wait-until.ts';

/** `get` asks the gateway, which runs in the pod `uiPod` of the namespace. */
export async function expectReadableReport(
  workload: string,
  get: (path: string) => Promise<unknown>,
  namespace: string,
  uiPod: string,
): Promise<void> {
  let id = '';
  const findMissing = async (): Promise<string | null> => {
    const { incidents } = (await get('/v1/whole-incidents')) as WholeIncidentsResponse;
    const incident = incidents.find(({ cause, victims }) =>
      [cause, ...victims].some(({ finding }) => finding.name === workload),
    );
    if (incident === undefined) return incidents.map(({ title }) => title).join(' | ');
    id = incident.id;
    const { markdown } = (await get(`/v1/incidents/${id}/report`)) as IncidentReportResponse;
    return markdown.includes(workload) && markdown.includes('## What to do') ? null : markdown;
  };
  await waitUntil(`the report about ${workload}`, findMissing, 180_000);
  // kubectl ends at the first connection that fails, so the browser gets a forward of its own.
  const forward = await portForward(namespace, uiPod, 8080);
  const browser = await launchBrowser();
  try {
    const { page } = await openPage(browser, `${forward.origin}/?incident=${id}`);
    await page.getByTestId('axis').waitFor();
    await expectReadable(page);
  } finally {
    await closeBrowser(browser);
    forward.close();
  }
}
