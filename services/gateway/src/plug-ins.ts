/** The only file of the gateway that names a plug-in. Without the lines that name it, the gateway serves telemetry's API. */
import type { GatewayPlugIn } from '@starling/http';
import { gatewayPlugIn as monitor } from '@starling/monitor/gateway';

// A node has at most one plug-in, so the gateway has at most one plug-in too.
// prettier-ignore
export const [plugIn]: readonly [GatewayPlugIn?] = [
  monitor,
];
