import type { Peer } from './types.ts';

export type TcpReason = NonNullable<Peer['tcpReason']>;

/** Why a connection uses TCP instead of QUIC, for people. */
export const tcpReasonTexts: Readonly<Record<TcpReason, string>> = {
  'udp-unanswered': 'UDP gets no answer',
  'no-quic': 'no QUIC library for the platform of one end',
  setting: 'STARLING_TRANSPORT=tcp at one end',
};
