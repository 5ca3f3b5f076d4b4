/** Connects the API to the view, to the handlers of the features, and to the commands of the member. */
import { withListenErrors } from '@starling/network';
import type { FeatureDependencies, RunningMode } from '@starling/telemetry/feature';
import type { Api, ApiOptions } from '../api/api-types.ts';
import { plugIn } from '../plug-ins.ts';
import type { UnsavedFiles } from '../unsaved-files.ts';
import type { NodeBase } from './base.ts';

interface ApiParts extends Pick<FeatureDependencies, 'member' | 'view' | 'certificates'>, Pick<ApiOptions, 'handlers'> {
  readonly unsaved: UnsavedFiles;
}

/** @throws StartError */
export function openApi(
  { settings, version, clock, platform, log }: NodeBase,
  { member, view, certificates, handlers, unsaved }: ApiParts,
  { findings, plugInHandlers }: RunningMode,
): Promise<Api> {
  return withListenErrors('STARLING_API_LISTEN', settings.api.listen, () =>
    platform.startApi({
      view,
      findings,
      handlers,
      plugInHandlers,
      loadPlugInApi: plugIn?.loadApi,
      dismiss: (nodes, areRunning) => member.submit({ type: 'members-dismissed', nodes, areRunning, isUrgent: true }),
      unsavedAmong: (names) => unsaved.among(names),
      onViewed: (node) => member.submit({ type: 'node-watched', node }),
      onRead: () => member.submit({ type: 'network-watched' }),
      showsConnectionsToMembers: settings.api.connectionsForMembers,
      allowsActionsOfMembers: settings.api.actionsForMembers,
      revoked: member.revoked,
      listen: settings.api.listen,
      tls: () => (settings.api.plaintext ? null : certificates.current()),
      cluster: settings.cluster,
      version,
      clock,
      log,
    }),
  );
}
