/** The place whose doors are timed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { cluster } from '../bench-node.mjs';
import { startGateway } from './gateway.mjs';
import { policyText } from '../scale/fleet-records.mjs';
import { inPlayedNetwork, waitForIncident, waitForJoin } from '../scale/network.mjs';

/** Calls `use` with a real node and its gateway, during an incident in a played network. */
export async function inSite(options, use) {
  const home = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  try {
    const operator = new OperatorFolder(join(home, 'operator'));
    await operator.create(cluster, ['127.0.0.1:9740']);
    writeFileSync(join(home, 'policy.json'), policyText);
    // Commands cannot change a policy that comes from a file.
    const nodeSettings = { STARLING_POLICY: undefined, STARLING_OPERATOR_KEYS: operator.signer().id };
    return await inPlayedNetwork({ ...options, nodeSettings }, async (network) => {
      const { machines, folder, settings, startNode, askFeeder } = network;
      const node = startNode();
      await waitForJoin(node, machines);
      await askFeeder('relay');
      const cause = await waitForIncident(node, (await askFeeder('incident')).victims);
      const gateway = await startGateway(folder, settings, node);
      try {
        return await use({ node, gateway, cause, settings, home, operatorDir: operator.path });
      } finally {
        await gateway.stop();
      }
    });
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
