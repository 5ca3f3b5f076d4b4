/** The gateway in front of the measured node. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { openAuthority } from '../../../services/cli/src/authority/authority.ts';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { root } from '../../../scripts/setup.ts';
import { cluster } from '../bench-node.mjs';
import { waitFor } from '../scale/network.mjs';

/** Resolves when the gateway reaches the node. `folder` has the certificate authority. */
export async function startGateway(folder, nodeSettings, node) {
  const authority = await openAuthority(folder, cluster);
  const { directory } = await authority.issueLeaf({ name: 'gateway', uri: `spiffe://${cluster}/gateway/a`, days: 1 });
  const [port, metricsPort] = await freePorts(2);
  const child = spawn(process.execPath, [join(root, 'services/gateway/dist/bundle.js')], {
    env: {
      STARLING_CLUSTER: cluster,
      STARLING_GATEWAY_LISTEN: `127.0.0.1:${port}`,
      STARLING_METRICS_LISTEN: `127.0.0.1:${metricsPort}`,
      STARLING_GATEWAY_TARGETS: `real=https://${nodeSettings.STARLING_API_LISTEN}`,
      STARLING_CERTIFICATE_DIR: directory,
      STARLING_TRUST_DIR: nodeSettings.STARLING_TRUST_DIR,
    },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const url = `http://127.0.0.1:${port}`;
  const stop = async () => child.kill() && once(child, 'exit');
  const readSelf = async () => ((await fetch(`${url}/v1/self`).catch(() => null))?.ok ? true : null);
  await waitFor(node, 'the gateway reached it', readSelf, 60_000).catch(async (error) => {
    await stop();
    throw error;
  });
  return { url, metricsUrl: `http://127.0.0.1:${metricsPort}`, pid: child.pid, stop };
}
