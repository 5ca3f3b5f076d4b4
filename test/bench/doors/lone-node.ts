/** A real node without peers, which reports its stalls. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../../../scripts/setup.ts';
import { openAuthority } from '../../../services/cli/src/authority/authority.ts';
import { cluster } from '../bench-node.mjs';
import { waitFor } from '../scale/network.mjs';
import { prepareNode, RealNode, stallSettings } from '../scale/real-node.mjs';

/**
 * Resolves when the node answers. The node and its folder end with the stack.
 * @param prepare writes the node's input, and returns further settings
 */
export async function startLoneNode(
  stack: AsyncDisposableStack,
  prepare: (folder: string, dataDir: string) => Promise<Record<string, string>>,
): Promise<RealNode> {
  const folder = stack.use(mkdtempDisposableSync(join(tmpdir(), 'starling-bench-'))).path;
  const authority = await openAuthority(folder, cluster);
  const { tls, settings } = await prepareNode({ folder, authority, name: 'real', seeds: [] });
  const node = new RealNode({
    program: join(root, 'services/node/dist/bundle.js'),
    tls,
    settings: { ...settings, ...stallSettings(folder), ...(await prepare(folder, settings.STARLING_DATA_DIR)) },
  });
  stack.defer(() => node.stop());
  await waitFor(node, 'it answered', () => node.get('/v1/self'));
  return node;
}
