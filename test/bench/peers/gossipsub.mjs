/** A member on libp2p gossipsub: one topic, signed messages, and QUIC. */
import { quic } from '@chainsafe/libp2p-quic';
import { gossipsub } from '@libp2p/gossipsub';
import { identify } from '@libp2p/identify';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';

const topic = 'events';
const dials = 4;

/** The defaults give the shortest delay. These settings send fewer copies, and still use several routes for each message. */
const thriftySettings = { D: 4, Dlo: 3, Dhi: 6, Dout: 1, floodPublish: false, batchPublish: true };

/** @type {import('./member.mjs').OpenMember} */
export async function open({ host, earlier, favours, onMessage }) {
  const node = await createLibp2p({
    addresses: { listen: [`/ip4/${host}/udp/0/quic-v1`] },
    transports: [quic()],
    // All dials come from one address of the loopback interface.
    connectionManager: { inboundConnectionThreshold: 100 },
    services: {
      identify: identify(),
      pubsub: gossipsub({
        ...(favours === 'cost' && thriftySettings),
        // Recognises copies before their signature is checked.
        fastMsgIdFn: ({ from, seqno }) => Buffer.concat([from, seqno]).toString('latin1'),
      }),
    },
  });
  const { pubsub } = node.services;
  pubsub.addEventListener('message', ({ detail }) => onMessage(detail.data));
  pubsub.subscribe(topic);
  const others = [...earlier];
  for (let i = 0; i < dials && others.length > 0; i++) {
    const [address] = others.splice(Math.floor(Math.random() * others.length), 1);
    await node.dial(multiaddr(address));
  }
  return {
    address: String(node.getMultiaddrs()[0]),
    pid: process.pid,
    send: (bytes) => pubsub.publish(topic, bytes),
  };
}
