/**
 * Tests the path to the gossip port of another node, outside of any connection (spec/PROTOCOL.md 2.8). Each probe has a socket
 * of its own, and ends within `probeMs`.
 */
import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { connect as connectTls } from 'node:tls';
import type { Address } from '@starling/gossip';
import type { HostPort, ProbeResult, ProbeType } from '@starling/runtime';
import { readDialTarget } from './dial-target.ts';
import { readPacket } from './packet.ts';
import { closeFrame, encodeFrames, type Frame, FrameReader, frameTypes, setupFrame } from './tcp-frames.ts';
import { applicationProtocol, signatureAlgorithms } from './tls-parameters.ts';
import type { TransportOptions } from './transport.ts';
import { transportLimits } from './transport-limits.ts';

/** `host` and `port` are where this node listens. */
export type ProbeOptions = Pick<TransportOptions, 'host' | 'port' | 'certificates'>;

interface RunningProbe {
  /** The result if the time runs out now. */
  readonly resultOfSilence: () => ProbeResult;
  readonly close: () => void;
}
type Finish = (result: ProbeResult) => void;
type Probe = (remote: HostPort, options: ProbeOptions, finish: Finish) => RunningProbe;

/** Errors that come from the path or a firewall. Others, such as too many open files, come from this machine. */
const pathErrors = new Set(['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT', 'EPERM', 'EACCES']);
const udpTries = 3;
const mtuBytes = { min: 1_280, assumed: 1_500, max: 9_216 } as const;
const ping: Frame = { type: frameTypes.ping, payload: new Uint8Array(0) };

const probes = {
  connect: probeConnect,
  packet: (remote, options, finish) => probePacket(remote, options, finish, transportLimits.minInitialBytes),
  'large-packet': (remote, options, finish) =>
    probePacket(remote, options, finish, localMtu(options.host) - (isIP(remote.host) === 6 ? 48 : 28)),
  'large-frame': probeLargeFrame,
} as const satisfies Readonly<Record<ProbeType, Probe>>;

/** Never rejects, and does not keep the process running. */
export function probe(address: Address, type: ProbeType, options: ProbeOptions): Promise<ProbeResult> {
  return new Promise<ProbeResult>((resolve) => {
    let isFinished = false;
    const finish: Finish = (result) => {
      if (isFinished) return;
      isFinished = true;
      clearTimeout(timer);
      running.close();
      resolve(result);
    };
    const running = probes[type](readDialTarget(address, options.host), options, finish);
    // After a stall of this process, the answer may wait in the socket: read it first.
    const timer = setTimeout(() => setImmediate(() => finish(running.resultOfSilence())), transportLimits.probeMs);
    timer.unref();
  }).catch(() => 'unknown');
}

function resultOfError({ code = '' }: NodeJS.ErrnoException): ProbeResult {
  return pathErrors.has(code) ? 'lost' : 'unknown';
}

/** Undefined if this node listens on all addresses. */
function sourceOf({ host }: ProbeOptions): string | undefined {
  return host === '0.0.0.0' || host === '::' ? undefined : host;
}

function openTcp(remote: HostPort, options: ProbeOptions): Socket {
  const localAddress = sourceOf(options);
  return connectTcp({ ...remote, ...(localAddress !== undefined && { localAddress }), noDelay: true }).unref();
}

/** The kernel of the other machine answers, however busy its node is. */
function probeConnect(remote: HostPort, options: ProbeOptions, finish: Finish): RunningProbe {
  const socket = openTcp(remote, options);
  socket.on('connect', () => finish('passed')).on('error', (error) => finish(resultOfError(error)));
  return { resultOfSilence: () => 'lost', close: () => socket.destroy() };
}

/** Every node answers an Initial packet without a token by Retry, without reading its content or keeping any state. */
function probePacket(remote: HostPort, options: ProbeOptions, finish: Finish, bytes: number): RunningProbe {
  const ownId = randomBytes(8);
  const packet = Buffer.alloc(bytes);
  // Long header, version 1, both connection ids; the length of the token is the zero that follows.
  packet.set([0xc0, 0, 0, 0, 1, 8, ...randomBytes(8), ownId.length, ...ownId]);
  const socket = createSocket(isIP(remote.host) === 6 ? 'udp6' : 'udp4').unref();
  const send = (): void =>
    socket.send(packet, remote.port, remote.host, (error) => error && finish(resultOfError(error)));
  let timer: NodeJS.Timeout | undefined;
  socket.on('error', () => finish('unknown'));
  socket.on('message', (message) => {
    const answer = readPacket(message);
    if (answer.type !== 'malformed' && answer.route === ownId.toString('latin1')) finish('passed');
  });
  socket.bind({ address: sourceOf(options), port: 0, exclusive: true }, () => {
    send();
    timer = setInterval(send, Math.ceil(transportLimits.probeMs / udpTries) + 1).unref();
  });
  const close = (): void => {
    clearInterval(timer);
    socket.close();
  };
  return { resultOfSilence: () => 'lost', close };
}

/** A ping, a frame that fills whole segments, and another ping. `lost`: only the first ping was answered. */
function probeLargeFrame(remote: HostPort, options: ProbeOptions, finish: Finish): RunningProbe {
  const { chainPem: cert, keyPem: key, rootsPem: ca } = options.certificates();
  const tcp = openTcp(remote, options);
  const socket = connectTls({
    ...{ socket: tcp, cert, key, ca, minVersion: 'TLSv1.3', sigalgs: signatureAlgorithms },
    checkServerIdentity: () => undefined,
    ALPNProtocols: [applicationProtocol],
  });
  const send = (...frames: Frame[]): void => void socket.write(encodeFrames(frames));
  const reader = new FrameReader();
  let progress: ProbeResult = 'unknown';
  let timer: NodeJS.Timeout | undefined;
  const onFrame = (type: number): boolean => {
    if (type === frameTypes.close) finish('unknown');
    if (type !== frameTypes.pong) return true;
    if (progress === 'lost') {
      send(closeFrame(0, 'the probe is complete'));
      finish('passed');
      return false;
    }
    // A node answers no ping that follows another one too soon.
    timer ??= setTimeout(() => {
      progress = 'lost';
      send({ type: frameTypes.padding, payload: new Uint8Array(transportLimits.probeFrameBytes) }, ping);
    }, 1.2 * transportLimits.tcpCheckMs).unref();
    return true;
  };
  tcp.on('connect', () => (progress = 'stalled'));
  socket.on('secureConnect', () => send(setupFrame({ port: options.port, quicObstacle: null }), ping));
  socket.on('data', (chunk: Buffer) => reader.read(chunk, onFrame) ?? finish('unknown'));
  socket.on('error', () => finish('unknown')).on('close', () => finish('unknown'));
  const close = (): void => {
    clearTimeout(timer);
    socket.destroy();
  };
  return { resultOfSilence: () => progress, close };
}

/** Returns the MTU of the interface with this address, or the largest MTU of all but the loopback interface. */
function localMtu(host: string): number {
  const interfaces = Object.entries(networkInterfaces());
  const own = interfaces.filter(([, addresses]) => addresses?.some(({ address }) => address === host));
  const candidates = (own.length > 0 ? own : interfaces).filter(([, addresses]) => addresses?.[0]?.internal === false);
  const sizes = candidates.map(([name]) => readMtu(name));
  return sizes.length === 0 ? mtuBytes.assumed : Math.min(mtuBytes.max, Math.max(mtuBytes.min, ...sizes));
}

function readMtu(name: string): number {
  try {
    return Number(readFileSync(`/sys/class/net/${name}/mtu`, 'latin1')) || mtuBytes.assumed;
  } catch {
    return mtuBytes.assumed;
  }
}
