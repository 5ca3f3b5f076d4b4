/** Tells the web UI how this gateway is installed, so that the commands on its pages work as printed. */
import type { Session } from '@starling/contract';
import type { GatewaySettings } from './settings.ts';

/** The chart names the gateway's own Service first among the allowed hosts: `NAME-ui`, `NAME-ui.NAMESPACE`, and so on. */
export function placeOf({
  installation = 'host',
  allowedHosts,
}: Pick<GatewaySettings, 'installation' | 'allowedHosts'>): Pick<Session, 'installation' | 'release'> {
  if (installation === 'host') return {};
  const [, name, namespace] = /^([a-z\d-]+)-ui\.([a-z\d-]+)\.svc$/m.exec(allowedHosts.join('\n')) ?? [];
  if (installation !== 'kubernetes' || name === undefined || namespace === undefined) return { installation };
  return { installation, release: { namespace, name } };
}
