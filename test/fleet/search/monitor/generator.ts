/**
 * Turns a seed into a story. The hosts are disturbed one after the other, so that some node can always speak. Receivers
 * break, rights are withdrawn, faults begin and end, and the owner works, all at the same time as these disturbances.
 */
import { Dice } from '../dice.ts';
import type { ActName } from './acts.ts';
import { limits } from './judge.ts';
import type { Scenario, Step } from './scenario.ts';
import { firstHosts, lastingSite, receivers, silencedSite } from './world.ts';

/** No further disturbance of a host begins after this second. */
const busySeconds = 200;
const clockOffsets = [-7_200, -90, 90, 7_200, 40 * 86_400];
/** A new host boots for up to 15 s, and then needs a moment to join. */
const joinSeconds = 30;

class Story {
  readonly dice: Dice;
  readonly #steps: Step[] = [];
  /** The members in each period of the story, latest first. */
  readonly #periods: { readonly from: number; readonly hosts: readonly string[] }[] = [{ from: 0, hosts: firstHosts }];

  constructor(seed: number) {
    this.dice = new Dice(seed);
  }

  get steps(): Step[] {
    return [...this.#steps].sort((a, b) => a.at - b.at);
  }

  hostsAt(at: number): readonly string[] {
    return this.#periods.find(({ from }) => from <= at)?.hosts ?? firstHosts;
  }

  anyHost(at: number): string {
    return this.dice.pick(this.hostsAt(at));
  }

  /** Adds a step, and returns its end. Values and settings are named after their second, so no two steps share one. */
  add(wantedAt: number, act: ActName, on: string, seconds?: number, by?: number): number {
    let at = wantedAt;
    while (this.#steps.some((step) => step.at === at)) at += 1;
    this.#steps.push({
      at,
      act,
      on,
      ...(seconds !== undefined && { until: at + seconds }),
      ...(by !== undefined && { by }),
    });
    return at + (seconds ?? 0);
  }

  /** Lets a new host join, and then the old host leave. Returns the time of the departure. */
  replace(at: number, old: string, isSender: boolean): number {
    const name = `host-${firstHosts.length + this.#periods.length}`;
    const from = this.add(this.add(at, isSender ? 'join-as-sender' : 'join', name) + joinSeconds, 'leave', old);
    this.#periods.unshift({ from, hosts: [...this.hostsAt(at).filter((host) => host !== old), name] });
    return from;
  }

  /** Adds a fault that lasts long enough for every judge. A value is raised on the given host, if there is one. */
  addFault(at: number, host?: string): void {
    const seconds = limits.harmSeconds + this.dice.between(5, 40);
    if (host !== undefined) this.add(at, 'raise-value', host, seconds);
    else this.add(at, 'fail-site', `site-${this.#steps.length}`, seconds);
  }

  /** Disturbs one host, on which a value often rises just before or after. Returns the end of the disturbance. */
  disturb(at: number, act: ActName, host: string, seconds: number, by?: number): number {
    if (this.dice.chance(0.6)) this.addFault(Math.max(1, at + this.dice.between(-40, 20)), host);
    return this.add(at, act, host, seconds, by);
  }
}

/** Each disturbance begins at the given second, and returns its end. */
const disturbances: readonly ((story: Story, at: number) => number)[] = [
  function replaceHosts(story, at) {
    const areSenders = story.dice.chance(0.5);
    const old = story.hostsAt(at).slice(0, story.dice.pick([1, 2, 3, 3]));
    return old.reduce((from, host) => story.replace(from, host, areSenders) + 5, at);
  },
  function partition(story, at) {
    const { dice } = story;
    const [host, seconds] = [story.anyHost(at), dice.between(40, 220)];
    const other = dice.pick(story.hostsAt(at).filter((name) => name !== host));
    for (const side of dice.chance(0.5) ? [host, other] : []) story.add(at + dice.between(10, 35), 'add-check', side);
    return story.disturb(at, dice.pick(['drop-outgoing', 'drop-incoming'] as const), host, seconds);
  },
  function moveClock(story, at) {
    const { dice } = story;
    return story.disturb(at, 'move-clock', story.anyHost(at), dice.between(40, 120), dice.pick(clockOffsets));
  },
  function endCertificates(story, at) {
    const seconds = story.dice.between(60, 320);
    if (story.dice.chance(0.5)) return story.disturb(at, 'end-certificate', story.anyHost(at), seconds);
    story.addFault(at + 5);
    return story.add(at, 'end-certificate', 'all', seconds);
  },
  function restartOneByOne(story, at) {
    const gap = story.dice.between(5, 20);
    return story.hostsAt(at).reduce((from, host) => story.add(from, 'restart', host) + gap, at);
  },
  function killNode(story, at) {
    const { dice } = story;
    return story.disturb(at, dice.pick(['kill', 'cut-power'] as const), story.anyHost(at), dice.between(15, 90)) + 15;
  },
];

/** One receiver fails while the other receiver gets an alert, and the sender of that alert then dies for good. */
function loseTeller(story: Story, at: number): void {
  story.add(at, 'break-receiver', story.dice.pick(receivers), story.dice.between(70, 90));
  story.addFault(at + 2);
  story.add(at + story.dice.between(45, 70), 'cut-power', 'teller');
}

/** Breaks one receiver at a time, for all senders or for a single sender. */
function breakReceivers(story: Story, end: number): void {
  const { dice } = story;
  for (let at = dice.between(5, 120); at < end - 20; at += dice.between(30, 120)) {
    const [receiver, seconds] = [dice.pick(receivers), Math.min(dice.between(20, 240), end - 10 - at)];
    if (dice.chance(0.5)) at = story.add(at, 'break-receiver', receiver, seconds);
    else at = story.add(at, 'block-path', `${story.anyHost(at)}>${receiver}`, seconds);
  }
}

export function monitorScenarioOf(seed: number): Scenario {
  const story = new Story(seed);
  const { dice } = story;
  const senders = dice.pick([2, 3, 3]);
  let unused = disturbances;
  let end = dice.between(20, 90);
  while (end < busySeconds && unused.length > 0) {
    const disturbance = dice.pick(unused);
    unused = unused.filter((other) => other !== disturbance);
    end = disturbance(story, end) + dice.between(10, 30);
  }
  breakReceivers(story, end);
  if (end < busySeconds + 60 && dice.chance(0.6)) loseTeller(story, end);
  if (dice.chance(0.5)) {
    const at = dice.between(10, 120);
    story.disturb(at, dice.pick(['forbid-file', 'forbid-folder'] as const), story.anyHost(at), dice.between(60, 260));
  }
  story.add(1, 'fail-site', lastingSite);
  story.add(10, 'fail-site', silencedSite);
  story.addFault(dice.between(5, busySeconds));
  const lateAt = dice.between(end - 60, end);
  if (dice.chance(0.5)) story.add(lateAt, 'fail-site', 'late');
  else story.add(lateAt, 'raise-value', story.anyHost(lateAt));
  for (let at = dice.between(20, 60); at < end; at += dice.between(20, 60))
    story.add(at, dice.pick(['silence', 'cancel-silence', 'acknowledge', 'add-check'] as const), story.anyHost(at));

  const { steps } = story;
  const calmFrom = Math.max(end + 60, ...steps.map(({ at, until = at }) => until));
  // Most CPU time goes into the findings that a sender computes with each sample, so most seeds sample slowly.
  // A node reads the file of the values with every tenth sample, which must fit into `limits.noticeSeconds`.
  const pace = seed % 10 === 0 ? {} : { sampleSeconds: 10 };
  return { seed, senders, ...pace, steps, end: 10 * Math.ceil((calmFrom + limits.endSeconds + 10) / 10) };
}
