/** The end of `join`: waits until the node has a peer, or says why it has none. */
import { setTimeout as sleep } from 'node:timers/promises';
import { listOf, printable } from '@starling/contract';
import { ApiClient } from '../api-client.ts';
import type { HostFolder } from './host-folder.ts';
import { seedTargetsOf } from './addresses.ts';
import { checkSeed } from './seed-check.ts';

/** A node usually answers within seconds. A busy or emulated machine takes minutes, and its unit runs meanwhile. */
const startMs = { usual: 20_000, longest: 600_000 } as const;
const firstWaitMs = 2_000;
const secondWaitMs = 15_000;
const pollMs = 200;

export interface Connection {
  /** The first seed that runs has `joined` without a peer. */
  readonly state: 'joined' | 'no-peer';
  readonly peers: readonly string[];
}

/** Returns the names of the node's peers, or null if the node does not answer. */
async function readPeers(host: HostFolder): Promise<string[] | null> {
  const answer = await new ApiClient(host.path).ask('listPeers').catch(() => null);
  // A peer has a name when its records have arrived, so it has accepted this node too.
  return answer?.peers.flatMap(({ name }) => (name === null ? [] : printable(name))) ?? null;
}

/** Returns the last answer, or null if there was none. A request that times out on a slow host is no failure. */
async function pollPeers(
  host: HostFolder,
  checkRunning: () => void,
  waitMs: number,
  isDone: (peers: string[]) => boolean,
): Promise<string[] | null> {
  let last: string[] | null = null;
  for (const endMs = performance.now() + waitMs; ; await sleep(pollMs)) {
    const peers = await readPeers(host);
    if (peers === null) checkRunning();
    last = peers ?? last;
    if ((peers !== null && isDone(peers)) || performance.now() >= endMs) return last;
  }
}

/** Waits until the node answers. `checkRunning` throws if the node has ended. @throws CommandError */
export async function waitForStart(
  host: HostFolder,
  checkRunning: () => void,
  print: (line: string) => void,
): Promise<void> {
  const { STARLING_NAME: name } = host.settings('node');
  if ((await pollPeers(host, checkRunning, startMs.usual, () => true)) !== null) return;
  print(`${name} is still starting. Waiting for up to ${startMs.longest / 60_000} minutes.`);
  if ((await pollPeers(host, checkRunning, startMs.longest, () => true)) !== null) return;
  // This last request fails with the reason why the node does not answer.
  await new ApiClient(host.path).ask('listPeers');
}

/** `checkRunning` throws if the node has ended. @throws CommandError */
export async function waitForPeer(
  host: HostFolder,
  checkRunning: () => void,
  print: (line: string) => void,
): Promise<Connection> {
  const hasPeer = (peers: string[]): boolean => peers.length > 0;
  const { STARLING_NAME: name, STARLING_SEEDS: seeds = '' } = host.settings('node');
  const startedAtMs = performance.now();
  await waitForStart(host, checkRunning, print);
  const startDurationMs = performance.now() - startedAtMs;
  const early = (await pollPeers(host, checkRunning, firstWaitMs, hasPeer)) ?? [];
  const own = host.clientCertificate();
  const verdicts = hasPeer(early) ? [] : await Promise.all(seedTargetsOf(seeds).map((seed) => checkSeed(seed, own)));
  const states = new Set(verdicts.map(({ state }) => state));
  const isFirst = states.has('self') && !states.has('accepted') && !states.has('rejected');
  // Where only UDP passes, a seed that seems absent may still answer.
  // A host that was slow to start is slow to connect too.
  const waitMs = isFirst || states.has('rejected') ? 0 : Math.max(secondWaitMs, startDurationMs);
  const peers = hasPeer(early) ? early : await pollPeers(host, checkRunning, waitMs, hasPeer);
  if (peers !== null && hasPeer(peers)) {
    print(`${name} has joined, and is connected to ${listOf(peers)}.`);
    return { state: 'joined', peers };
  }
  const withoutPeer = peers === null ? 'is too slow to say whether it has a peer' : 'has no peer';
  const headline = isFirst
    ? `${name} runs, and is the first seed that does. It waits for other hosts:`
    : `${name} runs, but ${withoutPeer}. It keeps trying:`;
  print([headline, ...verdicts.map(({ text }) => `  ${text}`)].join('\n'));
  return { state: isFirst ? 'joined' : 'no-peer', peers: [] };
}
