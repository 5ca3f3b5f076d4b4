/** messages.json and refused-messages.json (spec/PROTOCOL.md 12.2). */
import { encodeMessage } from '../../../services/gossip/src/format/codec.ts';
import { signingInputOfExchange } from '../../../services/gossip/src/format/exchange.ts';
import type { Answer, Message, Question } from '../../../services/gossip/src/format/message.ts';
import { clusterTagOf } from '../../../services/network/src/certificates/credential.ts';
import { keyOf, plain, type Plain, signWith } from './keys.ts';

const bytes = (length: number, first = 0) => Uint8Array.from({ length }, (_, i) => (first + i) & 0xff);
const maxNumber = Number.MAX_SAFE_INTEGER;

const clusterTag = new Uint8Array(clusterTagOf('vectors'));
const questionId = { asker: keyOf('first').publicKey, incarnation: 7, number: 300, signature: bytes(0) };

/** The asker `first` signs a question, and the member `second` an answer. */
function signed(message: Question | Answer): Message {
  const key = keyOf(message.type === 'question' ? 'first' : 'second');
  return { ...message, signature: signWith(key, signingInputOfExchange(clusterTag, message)) };
}

const messages: readonly (readonly [string, Message])[] = [
  [
    'hello',
    {
      type: 'hello',
      clusterTag: new Uint8Array(clusterTagOf('vectors')),
      nodeId: keyOf('first').publicKey,
      incarnation: 7,
      nonce: bytes(32),
      peers: 0,
      credential: bytes(200),
    },
  ],
  [
    'hello with the largest numbers',
    {
      type: 'hello',
      clusterTag: bytes(8),
      nodeId: bytes(32),
      incarnation: maxNumber,
      nonce: bytes(32, 9),
      peers: maxNumber,
      credential: bytes(0),
    },
  ],
  ['proof', { type: 'proof', signature: bytes(64, 100) }],
  [
    'push along the tree',
    {
      type: 'push',
      path: 'eager',
      bundles: [
        { hops: 1, ageMs: 0, bytes: bytes(3) },
        { hops: 64, ageMs: 86_400_000, bytes: bytes(130) },
      ],
    },
  ],
  ['push after a graft', { type: 'push', path: 'graft', bundles: [{ hops: 2, ageMs: 127, bytes: bytes(1) }] }],
  ['push for repair, of nothing', { type: 'push', path: 'anti-entropy', bundles: [] }],
  [
    'announce',
    {
      type: 'ihave',
      iHaves: [
        { prefix: bytes(8), incarnation: 1, sequence: 128, hops: 3 },
        { prefix: bytes(8, 200), incarnation: 16_384, sequence: 2 ** 32, hops: 255 },
      ],
    },
  ],
  [
    'graft',
    {
      type: 'graft',
      wanted: [
        { prefix: bytes(8), incarnation: 0, sequence: 0 },
        { prefix: bytes(8, 1), incarnation: 3, sequence: 9 },
      ],
    },
  ],
  ['prune', { type: 'prune', prefixes: [bytes(8), bytes(8, 8)] }],
  [
    'digest',
    {
      type: 'digest',
      from: new Uint8Array(8),
      to: new Uint8Array(8).fill(0xff),
      entries: [
        { prefix: bytes(8), incarnation: 1, sequence: 2, fingerprint: 0xffffffff },
        { prefix: bytes(8, 5), incarnation: 1, sequence: 3, fingerprint: 0 },
      ],
    },
  ],
  [
    'digest-reply after a complete answer',
    { type: 'digest-reply', continueAt: null, prefixes: [bytes(8), bytes(8, 3)] },
  ],
  ['digest-reply after a partial answer', { type: 'digest-reply', continueAt: bytes(8, 60), prefixes: [] }],
  ['join', { type: 'join', steps: 5, address: '192.0.2.1:9740' }],
  ['join by version 6', { type: 'join', steps: 0, address: '[2001:db8::1]:9740' }],
  ['live', { type: 'live', reader: bytes(8), bundle: { hops: 2, ageMs: 300, bytes: bytes(3) } }],
  ['join with a dialler', { type: 'join', steps: 12, address: '192.0.2.1:9740', dialler: bytes(8) }],
  ['question to all members', signed({ type: 'question', ...questionId, asked: [], payload: bytes(5) })],
  [
    'question to two members',
    signed({ type: 'question', ...questionId, asked: [bytes(8), bytes(8, 8)], payload: bytes(0) }),
  ],
  ['answer', signed({ type: 'answer', ...questionId, origin: keyOf('second').publicKey, payload: bytes(130) })],
  ['branch to a seed', { type: 'branch', role: 'dependent', address: '192.168.1.11:9740', lanId: bytes(8) }],
  ['branch to a neighbour', { type: 'branch', role: 'served', address: '', lanId: bytes(0) }],
  ['runs', { type: 'runs', runs: [{ prefix: bytes(8), incarnation: 2, sequence: 300, ageMs: 2_000 }] }],
  ['receipt-request', { type: 'receipt-request', prefix: bytes(8), incarnation: 2, sequences: [5, 300] }],
  ['receipt without a bundle', { type: 'receipt', prefix: bytes(8), incarnation: 2, sequences: [] }],
];

export function messageVectors(): Plain {
  return messages.map(([name, message]) => ({ name, bytes: plain(encodeMessage(message)), message: plain(message) }));
}

const hex = (text: string) => text.replaceAll(' ', '');
const prefix = '0001020304050607';

/** Invalid messages; the name is the reason. */
export function refusedMessageVectors(): Plain {
  const join = (address: string) =>
    hex(`09 05 ${Buffer.from([address.length]).toString('hex')}${Buffer.from(address, 'latin1').toString('hex')}`);
  const entry = (i: number) => `${i.toString(16).padStart(16, '0')}010100`;
  const refused: readonly (readonly [string, string])[] = [
    ['no bytes', ''],
    ['type 0', '00'],
    ['a proof of 63 bytes', `02${'00'.repeat(63)}`],
    ['a proof of 65 bytes', `02${'00'.repeat(65)}`],
    ['a hello without its end', hex(`01 ${'00'.repeat(8)} ${'00'.repeat(32)} 01`)],
    ['a push with an unknown path', '0303'],
    ['a push with a truncated bundle', hex('03 00 01 00 05 01020304')],
    ['a push with an age of more than 8 days', hex('03 00 01 81c0cbc902 00')],
    ['a number in more bytes than it needs', hex(`05 ${prefix} 8100 01`)],
    ['a number of 2^53', hex(`05 ${prefix} 8080808080808010 01`)],
    ['a number of nine bytes', hex(`05 ${prefix} 808080808080808001 01`)],
    ['an ihave without its hops', hex(`04 ${prefix} 01 01`)],
    ['a graft that ends within a prefix', hex(`05 ${prefix.slice(2)}`)],
    ['a prune that ends within a prefix', hex(`06 ${prefix} 00`)],
    ['a digest without its end of range', hex(`07 ${prefix}`)],
    ['a digest with a fingerprint of 2^32', hex(`07 ${prefix} ${prefix} ${prefix} 01 01 8080808010`)],
    [
      'a digest of 257 entries',
      hex(`07 ${'00'.repeat(8)} ${'ff'.repeat(8)}`) + Array.from({ length: 257 }, (_, i) => entry(i)).join(''),
    ],
    ['a digest-reply with a flag of 2', hex('08 02')],
    ['a digest-reply that continues without a position', hex('08 01 000102')],
    ['a join with invalid UTF-8', hex('09 05 02 c328')],
    ['a join with overlong UTF-8', hex('09 05 02 c0af')],
    ['a join with half of a surrogate pair', hex('09 05 03 eda080')],
    ['a join with an address of 65 bytes', join('1'.repeat(65))],
    ['a join with a trailing byte', `${join('192.0.2.1:9740')}00`],
    ['a live sample of 2,049 bytes', hex(`10 ${prefix} 01 00 8110 ${'00'.repeat(2_049)}`)],
    ['a question without its signature', hex(`12 ${'00'.repeat(32)} 01 01 00 00`)],
    ['a question to 257 members', hex(`12 ${'00'.repeat(32)} 01 01 8102 ${prefix.repeat(257)} 00 ${'00'.repeat(64)}`)],
    ['a question of 2,049 bytes', hex(`12 ${'00'.repeat(32)} 01 01 00 8110 ${'00'.repeat(2_049 + 64)}`)],
    ['an answer with a trailing byte', hex(`13 ${'00'.repeat(32)} 01 01 ${'00'.repeat(32)} 00 ${'00'.repeat(65)}`)],
    ['a branch with an unknown role', hex('14 05 00 00')],
    ['a branch with a LAN id of 9 bytes', hex(`14 01 00 09 ${'00'.repeat(9)}`)],
    ['runs without an age', hex(`16 ${prefix} 01 01`)],
    ['a receipt of 257 bundles', hex(`18 ${'01'.repeat(8)} 01 ${'01'.repeat(257)}`)],
  ];
  return refused.map(([name, bytes]) => ({ name, bytes }));
}
