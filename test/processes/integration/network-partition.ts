/**
 * Two network namespaces and a router that can stop forwarding: packets are dropped silently, as in a real partition. Needs
 * root and iproute2, and removes everything afterwards.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/** Addresses reserved for tests (RFC 2544). */
const prefix = '198.19';

/** The address at which both sides reach the test, also during a partition. */
export const sharedTestHost = `${prefix}.250.1`;

export interface Side {
  readonly name: 'left' | 'right';
  /** The command prefix that starts a process in the namespace. */
  readonly command: readonly string[];
  /** The address of a node by number, from 1. */
  readonly address: (number: number) => string;
  /** The address at which the test reaches the namespace. */
  readonly apiHost: string;
  /** The address at which the namespace reaches the test. */
  readonly testHost: string;
}

function run(command: string): string {
  const [program = '', ...args] = command.split(' ');
  const { status, stderr, error } = spawnSync(program, args, { encoding: 'utf8' });
  return status === 0 ? '' : `${command}: ${error?.message ?? stderr.trim()}`;
}

function runOrThrow(command: string): void {
  const error = run(command);
  if (error !== '') throw new Error(error);
}

/** Why namespaces are unavailable, for the name of a test; empty if they are available. */
export function namespaceSkipReason(): string {
  const name = `starling-try-${process.pid}`;
  const error = run(`ip netns add ${name}`);
  if (error === '') run(`ip netns delete ${name}`);
  return error === '' ? '' : ' (skipped: needs root and iproute2)';
}

/** The device by which the test reaches a side. */
const outsideOf = (side: Side['name'], pid = process.pid) => `st${side.charAt(0)}${pid}`;
const spacesOf = (pid = process.pid) => ['router', 'left', 'right'].map((name) => `starling-${name}-${pid}`);

function remove(pid?: number): void {
  // The others go with their namespaces, but only when the last process there has ended.
  for (const side of ['left', 'right'] as const) run(`ip link delete ${outsideOf(side, pid)}`);
  for (const space of spacesOf(pid)) run(`ip netns delete ${space}`);
}

/** Those of a test that was killed have the same addresses. */
function removeLeftovers(): void {
  const { stdout } = spawnSync('ip', ['netns'], { encoding: 'utf8' });
  const pids = new Set([...stdout.matchAll(/^starling-(?:router|left|right)-(\d+)/gm)].map(([, pid]) => Number(pid)));
  for (const pid of pids) if (!existsSync(`/proc/${pid}`)) remove(pid);
}

export class PartitionedNetwork {
  readonly sides: readonly [Side, Side];
  readonly #router = `starling-router-${process.pid}`;

  constructor() {
    removeLeftovers();
    this.sides = [this.#side('left', 1), this.#side('right', 2)];
    try {
      runOrThrow(`ip netns add ${this.#router}`);
      for (const [i, side] of this.sides.entries()) this.#build(side, i + 1);
      this.heal();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  #side(name: Side['name'], number: number): Side {
    return {
      name,
      command: ['ip', 'netns', 'exec', `starling-${name}-${process.pid}`],
      address: (node) => `${prefix}.${number}.${node}`,
      apiHost: `${prefix}.${240 + number}.2`,
      testHost: `${prefix}.${240 + number}.1`,
    };
  }

  /** Node addresses are on the loopback device. Traffic between the sides passes the router; that of the test does not. */
  #build(side: Side, number: number): void {
    const space = `starling-${side.name}-${process.pid}`;
    runOrThrow(`ip netns add ${space}`);
    runOrThrow(`ip -n ${space} link set lo up`);
    runOrThrow(`ip link add route netns ${space} type veth peer name ${side.name} netns ${this.#router}`);
    runOrThrow(`ip -n ${space} address add ${prefix}.${200 + number}.2/30 dev route`);
    runOrThrow(`ip -n ${this.#router} address add ${prefix}.${200 + number}.1/30 dev ${side.name}`);
    runOrThrow(`ip -n ${space} link set route up`);
    runOrThrow(`ip -n ${this.#router} link set ${side.name} up`);
    for (let node = 1; node <= 20; node++) runOrThrow(`ip -n ${space} address add ${side.address(node)}/32 dev lo`);
    runOrThrow(`ip -n ${space} route add ${prefix}.0.0/17 via ${prefix}.${200 + number}.1`);
    runOrThrow(`ip -n ${this.#router} route add ${prefix}.${number}.0/24 via ${prefix}.${200 + number}.2`);
    const outside = outsideOf(side.name);
    runOrThrow(`ip link add ${outside} type veth peer name test netns ${space}`);
    runOrThrow(`ip address add ${side.testHost}/30 dev ${outside}`);
    runOrThrow(`ip -n ${space} address add ${side.apiHost}/30 dev test`);
    runOrThrow(`ip link set ${outside} up`);
    runOrThrow(`ip -n ${space} link set test up`);
    runOrThrow(`ip address add ${sharedTestHost}/32 dev ${outside}`);
    runOrThrow(`ip -n ${space} route add ${sharedTestHost} via ${side.testHost}`);
  }

  split(): void {
    runOrThrow(`ip netns exec ${this.#router} sysctl -qw net.ipv4.ip_forward=0`);
  }

  heal(): void {
    runOrThrow(`ip netns exec ${this.#router} sysctl -qw net.ipv4.ip_forward=1`);
  }

  /** Drops UDP between the sides, but nothing else. */
  blockUdp(): void {
    runOrThrow(`ip -n ${this.#router} rule add ipproto udp blackhole`);
  }

  allowUdp(): void {
    runOrThrow(`ip -n ${this.#router} rule delete ipproto udp blackhole`);
  }

  close(): void {
    remove();
  }
}
