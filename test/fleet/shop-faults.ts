/** Plants root faults under a shop of three tiers, amid unrelated changes, and reads the messages that people get. */
import { describeFinding } from '@starling/monitor/api';
import { expect } from 'vitest';
import { chooseCircumstance, playFault } from './rig/circumstances.ts';
import { expectToldUnderStalls } from './rig/starvation.ts';
import { Fleet } from './rig/fleet.ts';
import { scheduleJob } from './rig/jobs.ts';
import { shop, shopChecks } from './rig/layouts.ts';
import type { Service } from './rig/service.ts';

export interface Fault {
  readonly name: string;
  /** Matches the start of the fault's message, or of its lead. */
  readonly cause: RegExp;
  /** Matches every name that may be listed as affected. */
  readonly victims: RegExp;
  /** The machines whose changes a message may name. By default, a message names only changes of the victims. */
  readonly machines?: readonly string[];
  /** True if no node can see the link from the fault to the harm, so that no message may say "because". */
  readonly isLead?: true;
  /** The package whose upgrade precedes the fault in some runs. */
  readonly upgrade?: readonly [machine: string, name: string];
  plant(fleet: Fleet): void;
}

const redisOf = (fleet: Fleet): Service => fleet.machine('db-1').service('redis-server');
const aboveRedis = /shop|checkout|app-\d|database|orders|6379|redis/;
const upgrade = ['db-1', 'redis-server'] as const;

export const shopFaults: readonly Fault[] = [
  {
    name: 'Redis is killed',
    cause: /^redis-server on db-1 was killed/,
    victims: aboveRedis,
    upgrade,
    plant: (fleet) => redisOf(fleet).kill(),
  },
  {
    name: 'Redis is stopped',
    cause: /^redis-server on db-1 was stopped/,
    victims: aboveRedis,
    upgrade,
    plant: (fleet) => redisOf(fleet).stop(),
  },
  {
    name: 'db-1 loses power',
    cause: /^db-1 is missing/,
    machines: ['db-1'],
    victims: aboveRedis,
    plant: (fleet) => fleet.machine('db-1').cutPower(),
  },
  {
    name: 'db-1 is shut down',
    cause: /^db-1 shut down/,
    machines: ['db-1'],
    victims: aboveRedis,
    plant: (fleet) => fleet.machine('db-1').shutDown(),
  },
  {
    name: 'the disk of Redis fills up',
    cause: /^\/srv on db-1 is full/,
    machines: ['db-1'],
    isLead: true,
    victims: aboveRedis,
    plant: (fleet) => {
      const mount = fleet.machine('db-1').mount('/srv');
      mount.usedBytes = mount.sizeBytes;
      redisOf(fleet).failureShare = 1;
    },
  },
  {
    name: 'the kernel kills Redis for its memory',
    cause: /^redis-server on db-1 was killed for lack of memory/,
    victims: new RegExp(`${aboveRedis.source}|db-1 memory`),
    plant: (fleet) => redisOf(fleet).killForMemory(),
  },
  {
    name: 'nginx is killed',
    cause: /^nginx on lb-1 was killed/,
    victims: /shop|checkout|port 80|nginx/,
    upgrade: ['lb-1', 'nginx'],
    plant: (fleet) => fleet.machine('lb-1').service('nginx').kill(),
  },
  {
    name: 'one application loses power',
    cause: /^app-2 is missing/,
    machines: ['app-2'],
    victims: /app-2|port 8080/,
    plant: (fleet) => fleet.machine('app-2').cutPower(),
  },
];

export const otherFaults: readonly Fault[] = [
  {
    name: 'the search is killed',
    cause: /^search on search-1 was killed/,
    victims: /search|port 9200/,
    upgrade: ['search-1', 'search'],
    plant: (fleet) => fleet.machine('search-1').service('search').kill(),
  },
  {
    name: 'a disk of ops-1 is full',
    cause: /^\/srv on ops-1 is nearly full \(99/,
    machines: ['ops-1'],
    victims: /^$/,
    plant: (fleet) => void (fleet.machine('ops-1').mount('/srv').usedBytes *= 3.31),
  },
];

/** These faults reach the search too, so no second fault is planted beside them. */
export const wideFaults: readonly Fault[] = [
  {
    name: 'the resolver dies',
    cause: /^DNS fails on/,
    victims: /shop|checkout|app-\d|database|search|job orders|DNS/,
    plant: (fleet) => void (fleet.network.resolver.loss = 1),
  },
  {
    name: 'a zone loses power',
    cause: /^zone-c is cut off or down/,
    machines: ['db-1', 'search-1'],
    victims: /shop|checkout|app-\d|database|search|job orders/,
    plant: (fleet) => ['db-1', 'search-1'].forEach((name) => fleet.machine(name).cutPower()),
  },
];

const policy = {
  checks: {
    ...shopChecks,
    shop: { ...shopChecks.shop, needs: ['app-1', 'app-2'] },
    checkout: { ...shopChecks.checkout, needs: 'shop' },
    'app-1': { ...shopChecks['app-1'], needs: 'database' },
    'app-2': { ...shopChecks['app-2'], needs: 'database' },
  },
  jobs: { orders: { needs: 'database' } },
};

/** Changes that cannot concern any of the faults. */
function makeNoise(fleet: Fleet): void {
  for (const machine of fleet.machines) {
    for (const name of ['starling', 'openssl', 'tzdata', 'vim'])
      if (fleet.random() < 0.5) machine.upgradePackage(name, '1.0', '1.1');
    if (fleet.random() < 0.5) machine.service('cron').restart();
  }
}

const job = 'the job orders on app-1';

/** Returns the names that a message lists as down, as affected or as at risk. */
function victimsIn(text: string): string[] {
  return [...text.matchAll(/^Critical: (\S+) is down|(?:ffected|At risk): (.*)/gm)].flatMap(([, harm, list = '']) =>
    harm === undefined ? list.split(', ') : harm,
  );
}

/**
 * The job runs once a minute, so it may first fail after the first message. Nobody can predict that harm. Leaves out the
 * one update that adds the job, and no other victim, to an earlier message.
 */
function withoutUpdateForJob(texts: readonly string[]): string[] {
  const firstMention = texts.findIndex((text) => text.includes(job));
  const update = texts[firstMention] ?? '';
  const known = new Set([job, ...texts.slice(0, firstMention).flatMap(victimsIn)]);
  const addsOnlyJob = update.includes('More is affected now') && victimsIn(update).every((name) => known.has(name));
  return texts.filter((_, index) => index !== firstMention || !addsOnlyJob);
}

/** STARLING_TEST_FLEET_SEED chooses other times and other unrelated changes. */
export const firstSeed = Number(process.env['STARLING_TEST_FLEET_SEED'] ?? 1);

/** Plants the faults within 20 s, and expects one message for each fault, with its cause, victims and changes. */
export async function expectOneMessageEach(faults: readonly Fault[], seed: number): Promise<void> {
  const fleet = await Fleet.start(shop({ seed, policy, warmUp: 0 }));
  const warmUp = async (): Promise<void> => {
    await fleet.run('1m');
    scheduleJob(fleet.machine('app-1'), { name: 'orders', every: '1m', duration: '5s', calls: ['db-1:6379'] });
    makeNoise(fleet);
    const upgrades = faults.flatMap((fault) => (fault.upgrade === undefined ? [] : [fault.upgrade]));
    for (const [machine, name] of upgrades) fleet.machine(machine).upgradePackage(name, '1.0', '1.1');
    await fleet.run(75_000 + Math.round(60_000 * fleet.random()));
  };
  const plant = (): void => {
    for (const fault of faults) fleet.after(Math.round(20_000 * fleet.random()), () => fault.plant(fleet));
  };
  if (chooseCircumstance() === 'stalled')
    return expectToldUnderStalls(
      { fleet, warmUp, plant },
      faults.map(({ cause }) => cause),
    );
  const messages = await playFault({ fleet, warmUp, plant, duration: '4m' });

  // Incidents that begin together share a message, in which each cause has a line of its own.
  const texts = withoutUpdateForJob(messages.map(({ text }) => text));
  const incidents = texts
    .flatMap((text) => text.split(/\n(?!\s*(?:Probably a|A)(?:lso a)?ffected: )/))
    .map((text) => text.replace(/^(?:(?:Critical|Warning): )?(?:[^:]*, (?:probably )?because )?/, ''))
    .filter((text) => /(?:, since| at) \d\d:\d\d/.test(text) && !/^\d\. /.test(text));
  const leads = texts.flatMap((text) => text.match(/(?<=^[123]\. ).*/gm) ?? []);
  const unreported = faults.filter(
    ({ cause, isLead }) => !(isLead ? leads : incidents).some((text) => cause.test(text)),
  );
  const strangers = fleet.findings().filter(({ causeKey, name, sentence, about }) => {
    const cause = fleet.findings().find(({ key }) => key === causeKey);
    const words = `${name} ${about?.replace(/\/.*\//, ' ').replace('resolver', 'DNS') ?? sentence}`;
    return (
      cause !== undefined &&
      faults.find((fault) => fault.cause.test(describeFinding(cause)))?.victims.test(words) !== true
    );
  });
  const unrelatedChanges = [...texts.join('\n').matchAll(/Changed [^:]*?(?:, on (\S+))?: ([^;\n]*)/g)].filter(
    ([, machine = '', change = '']) =>
      !faults.some(({ machines, victims }) => machines?.includes(machine) === true || victims.test(change)),
  );
  const report = fleet.describe();
  expect(unreported, report).toEqual([]);
  expect(incidents, report).toHaveLength(faults.length);
  expect(texts.length, report).toBeLessThanOrEqual(faults.length);
  expect(strangers, report).toEqual([]);
  expect(unrelatedChanges, report).toEqual([]);
}
