/** The only file of the node that names a plug-in. Without a plug-in, the node runs all features of telemetry. */
import * as monitorManifest from '@starling/monitor/manifest';
import type { PlugIn } from '@starling/telemetry/feature';

const loadMonitor: PlugIn['load'] = () => import('@starling/monitor/node');
const loadMonitorApi: PlugIn['loadApi'] = () => import('@starling/monitor/api');
const loadMonitorHandlers: PlugIn['loadHandlers'] = () => import('@starling/monitor/handlers');

// A plug-in decides the order in which all features start, so a node has at most one plug-in.
// prettier-ignore
export const [plugIn]: readonly [PlugIn?] = [
  { manifest: monitorManifest, load: loadMonitor, loadApi: loadMonitorApi, loadHandlers: loadMonitorHandlers },
];
