/**
 * A peer of the measured node: the real engine and QUIC, so that it follows the protocol by itself. Its other connections exist
 * only in memory. They deliver the bundles of the machines, and take their share of digests and announcements.
 */
import { createHash, sign, X509Certificate } from 'node:crypto';
import { recordKinds } from '@starling/monitor/record-kinds';
import {
  createEngine,
  decodeMessage,
  encodeMessage,
  fromHex,
  fromMultiple,
  limits,
  SlabAllocator,
  snapshotsCapability,
} from '@starling/gossip';
import { clusterTagOf, makeCredential } from '../../../services/network/src/certificates/credential.ts';
import { createRandom, systemClock, systemScheduler } from '../../../services/network/src/clock.ts';
import { Driver } from '../../../services/network/src/driver/driver.ts';
import { zlibCompression } from '../../../services/network/src/driver/zlib-compression.ts';
import { openQuicTransport } from '../../../services/network/src/transport/quic-transport.ts';
import { cluster } from '../bench-node.mjs';

const clusterTag = clusterTagOf(cluster);
const emptyReply = encodeMessage({ type: 'digest-reply', prefixes: [], continueAt: null });

/** All peers store the same bytes. */
class SharingAllocator extends SlabAllocator {
  retainBundle(bundle) {
    return bundle;
  }

  retainCredential(credential) {
    return credential;
  }
}

/** Opens a played peer of the measured node. `records` are the feature records that the peer publishes. */
export async function openPeer({ identity, port, model, records, verifyCredential }) {
  const { name, nodeId, privateKey, tls } = identity;
  const random = createRandom();
  const valuesOf = (multiples, metrics) => multiples.map((one, i) => one && fromMultiple(one, metrics[i]));
  const values = valuesOf(model.multiples, model.descriptor.metrics);
  const slowValues = valuesOf(model.slowMultiples, model.descriptor.slowMetrics);
  const receive = (connection, bytes) =>
    driver.feed({ type: 'message-received', connection, channel: 'stream', bytes });
  let nodeConnection;
  const driver = new Driver({
    engine: createEngine({
      clusterTag,
      self: nodeId,
      incarnation: 1,
      credential: makeCredential({ clusterTag, nodeId, ...tls }),
      descriptor: { ...model.descriptor, name },
      capabilities: [snapshotsCapability],
      understoodKinds: model.capabilities.kinds,
      kindRoles: new Map(recordKinds.flatMap(({ number, role }) => (role === undefined ? [] : [[number, role]]))),
      advertise: null,
      sampleIntervalMs: 1_000,
      isIdleEnabled: true,
      connections: { type: 'logarithmic' },
      random,
      compression: zlibCompression,
      allocator: new SharingAllocator(),
    }),
    openTransport: async (listener) => {
      const quic = await openQuicTransport({
        host: '127.0.0.1',
        port,
        cluster,
        certificates: () => tls,
        trustedUntilMs: () => Number.POSITIVE_INFINITY,
        listener,
      });
      // Connections in memory have negative ids.
      return {
        dial: (address) => listener.onDialFailed(0, address, 'the peers of the benchmark do not dial'),
        close: (connection, ...why) => connection < 0 || quic.close(connection, ...why),
        statistics: () => null,
        send(connection, channel, bytes) {
          if (connection > 0) return quic.send(connection, channel, bytes);
          listener.onSent(connection, 1);
          if (channel === 'stream' && decodeMessage(bytes)?.type === 'digest') receive(connection, emptyReply);
        },
      };
    },
    sign: (message) => sign(null, message, privateKey),
    verifySignature: () => true,
    verifyCredential,
    discover: async () => {},
    sample: () => [{ type: 'sampled', values, slowValues }],
    persistIncarnation: async () => {},
    clock: systemClock,
    scheduler: systemScheduler,
    random,
    onEvent: (event) => {
      if (event.type === 'peer-up' && event.connection > 0) nodeConnection = event.connection;
      if (event.type === 'peer-down' && event.connection === nodeConnection) nodeConnection = undefined;
    },
    onFatalError: (error) => {
      throw error;
    },
  });
  driver.feed({ type: 'records-submitted', records });
  await driver.start();
  let connections = 0;
  return {
    /** Adds a connection in memory to this machine. */
    connect(other) {
      const connection = -++connections;
      const fingerprint = createHash('sha256').update(new X509Certificate(other.tls.chainPem).raw).digest();
      driver.feed({
        type: 'connection-opened',
        connection,
        direction: 'accepted',
        address: `127.0.0.1:${connections}`,
        localFingerprint: fingerprint,
        peer: { fingerprint, uri: `spiffe://${cluster}/node/${other.nodeId}` },
        maxDatagramBytes: 1_200,
      });
      const credential = makeCredential({ clusterTag, nodeId: other.nodeId, ...other.tls });
      const hello = { clusterTag, nodeId: fromHex(other.nodeId), incarnation: 1, nonce: fingerprint, peers: 2 };
      receive(connection, encodeMessage({ type: 'hello', ...hello, credential }));
      receive(connection, encodeMessage({ type: 'proof', signature: new Uint8Array(64) }));
    },
    /** Over the first connection in memory. */
    deliver: (bytes) => receive(-1, bytes),
    onNetworkScraped: (intervalMs) => driver.feed({ type: 'network-scraped', intervalMs }),
    isConnected: () => nodeConnection !== undefined,
    /** Makes this peer push the machines for which `isDelivered` holds, and get those for which `isRelayed` holds. */
    setTrees({ all, isDelivered, isRelayed }) {
      for (const bytes of treeMessages(all, isDelivered)) receive(nodeConnection, bytes);
      for (const bytes of treeMessages(all, isRelayed)) driver.transport.send(nodeConnection, 'stream', bytes);
    },
  };
}

/** Returns the messages that graft the trees of the `wanted` machines, and prune the trees of all other machines. */
function treeMessages(all, wanted) {
  const messages = [];
  for (let from = 0; from < all.length; from += limits.maxRequestedOrigins) {
    const part = all.slice(from, from + limits.maxRequestedOrigins);
    const prefixesOf = (machines) => machines.map(({ nodeId }) => fromHex(nodeId.slice(0, 16)));
    // A sequence beyond all bundles asks for no bundle of the past.
    const grafts = prefixesOf(part.filter(wanted)).map((prefix) => ({ prefix, incarnation: 1, sequence: 2 ** 30 }));
    const prefixes = prefixesOf(part.filter((machine) => !wanted(machine)));
    messages.push(encodeMessage({ type: 'graft', wanted: grafts }), encodeMessage({ type: 'prune', prefixes }));
  }
  return messages;
}
