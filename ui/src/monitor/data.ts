/** The part of the plug-in that has no components, so that unit tests can run it. */
import { monitorChangesMessage, monitorDisagreementMessage, monitorSnapshotMessage } from '@starling/monitor/api';
import type { PlugIn } from '../plug-in.ts';
import { fetchLinks } from './api/rest.ts';
import { monitorAddress } from './domain/address.ts';
import { viewWithFindings } from './domain/view-findings.ts';
import { provideFindings } from './stores/network.ts';
import { useRowNotes } from './stores/row-notes.ts';

export const monitorData: PlugIn = {
  address: monitorAddress,
  routeNames: { graph: 'dependencies', network: 'connections', 'whole-incidents': 'incidents' },
  streamSchemas: {
    snapshot: monitorSnapshotMessage,
    changes: monitorChangesMessage,
    disagreement: monitorDisagreementMessage,
  },
  extendView: viewWithFindings,
  useProblems: provideFindings,
  useRowNotes,
  fetchLinks,
};
