/** A node on a platform without a QUIC library, together with nodes that have one. */
import { spawnSync } from 'node:child_process';
import { it } from 'vitest';
import { hasQuic } from '../../support/transport-endpoint.ts';
import { expectMixedNetwork, timeout } from './other-platform.ts';

const emptyProc = ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs none /proc && exec "$0" "$@"'];
const canHideProc = spawnSync(emptyProc[0] as string, [...emptyProc.slice(1), 'true']).status === 0;

it.skipIf(!hasQuic || !canHideProc)('a node on a simulated macOS, without /proc, joins over TCP', { timeout }, () =>
  expectMixedNetwork({
    prefix: emptyProc,
    settings: {
      NODE_OPTIONS: `--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'darwin'})`,
    },
  }),
);
