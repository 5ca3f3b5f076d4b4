/**
 * Lets another container run `stat` (charts/starling/files/mount-helper.mjs). That one can enter the folders of the kubelet, which
 * also hold the secrets of all pods; the node, which the network can reach, must not.
 */
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import type { AskMounts } from '../machine/host.ts';
import { parseStat } from '../machine/statfs.ts';
import { reasonOf } from '../machine/errors.ts';

export function askMountHelper(socketPath: string): AskMounts {
  return async (paths, cancelled) => {
    const directories = paths.map((path) => path.replace(/\/?$/, '/'));
    const socket = connect({ path: socketPath });
    socket.write(`${JSON.stringify(directories)}\n`);
    // The helper then ends `stat`, and closes the connection when it has ended, which a kernel may delay.
    cancelled.addEventListener('abort', () => socket.end().unref());
    try {
      const { output, errors } = (await json(socket)) as { readonly output: string; readonly errors: string };
      return parseStat(directories, output, errors);
    } catch (error) {
      throw new Error(`the container that measures mounts gives no answer: ${reasonOf(error)}`);
    }
  };
}
