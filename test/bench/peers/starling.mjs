/** A member on the installed package of Starling, with its default settings. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const topic = 'events';

/** @param {{ host: string, installation: string, folder: string }} options */
export async function joinNetwork({ host, installation, folder }) {
  const library = createRequire(join(installation, 'package.json')).resolve('starling-telemetry/network');
  const { startNetwork } = await import(pathToFileURL(library).href);
  return startNetwork({ dir: folder, listen: `${host}:9740` });
}

/** @type {import('./member.mjs').OpenMember} */
export async function open({ onMessage, ...options }) {
  const network = await joinNetwork(options);
  network.onBroadcast(
    topic,
    ({ value }) => onMessage(value),
    // The lost events are missing from the count of deliveries.
    () => {},
  );
  network.subscribe(topic, ({ value }) => value.length > 0 && onMessage(value));
  return {
    address: network.address,
    pid: process.pid,
    send: (bytes) => network.broadcast(topic, bytes),
    keep: (name, bytes) => network.publish(name, bytes),
    change: (bytes) => network.publish(topic, bytes),
    members: async () => network.members(),
  };
}
