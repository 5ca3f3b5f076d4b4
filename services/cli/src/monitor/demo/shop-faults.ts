/** The commands that break a service of the running shop, such as `starling demo hang database`. */
import { rmSync, writeFileSync } from 'node:fs';
import type { ControlRequest, ControlResponse } from '../../cluster/control.ts';
import type { LocalCluster } from '../../cluster/local-cluster.ts';
import { describeServices, withUndo } from '../../cluster/run-control.ts';
import type { SuggestedFault } from '../../cluster/screens.ts';
import { shopPaths, type ShopService } from './demo-shop.ts';

/** How a running service of the shop misbehaves. */
type ShopFault = 'hang' | 'fail' | 'checkout';

const faultCommands: ReadonlyMap<string, { readonly fault: ShopFault | null; readonly result: string }> = new Map([
  ['hang', { fault: 'hang', result: 'runs, but answers no request.' }],
  ['fail', { fault: 'fail', result: 'answers with errors.' }],
  [
    'break-checkout',
    {
      fault: 'checkout',
      result:
        'fails only the checkout, so the checks keep passing. The real requests show the fault within three minutes.',
    },
  ],
  ['repair', { fault: null, result: 'neither hangs nor fails any more.' }],
]);

/** Only a node that watches the database can explain a hang. */
export function suggestFault(shop: readonly ShopService[]): SuggestedFault {
  const command = shop.some(({ node }) => node === null) ? 'demo kill database' : 'demo hang database';
  return { purpose: 'To break the shop', command };
}

/** Makes a service misbehave until `repair`. Returns null if the request has another command. */
export function executeFaultCommand(cluster: LocalCluster, request: ControlRequest): ControlResponse | null {
  const command = faultCommands.get(request.command);
  if (command === undefined) return null;
  const service = request.node ?? '';
  if (!cluster.serviceNames().includes(service))
    return { ok: false, text: `There is no service "${service}".${describeServices(cluster)}` };
  const file = shopPaths(cluster.paths).faultOf(service);
  if (command.fault === null) rmSync(file, { force: true });
  else writeFileSync(file, command.fault);
  const undo = command.fault === null ? undefined : 'repair';
  return { ok: true, text: withUndo(`${service} ${command.result}`, undo, service), url: cluster.url };
}
