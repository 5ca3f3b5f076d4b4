/** Plants root faults under a shop of three tiers, amid unrelated changes, and reads the messages that people get. */
import { describeFinding } from '@starling/contract';
import { expect, it } from 'vitest';
import { isThorough } from '../support/repetitions.js';
import { Fleet } from './rig/fleet.js';
import { scheduleJob } from './rig/jobs.js';
import { application, redis, hosts, nginx, shop, shopChecks } from './rig/layouts.js';
import type { Service } from './rig/service.js';

interface Fault {
  readonly name: string;
  /** Matches the start of the fault's message. */
  readonly cause: RegExp;
  /** Matches every name that may be listed as affected. */
  readonly victims: RegExp;
  /** The package whose upgrade precedes the fault in some runs. */
  readonly upgrade?: readonly [machine: string, name: string];
  plant(fleet: Fleet): void;
}

const redisOf = (fleet: Fleet): Service => fleet.machine('db-1').service('redis-server');
const aboveRedis = /shop|checkout|app-\d|database|orders|6379|redis/;
const upgrade = ['db-1', 'redis-server'] as const;

const shopFaults: readonly Fault[] = [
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
    victims: aboveRedis,
    plant: (fleet) => fleet.machine('db-1').cutPower(),
  },
  {
    name: 'db-1 is shut down',
    cause: /^db-1 shut down/,
    victims: aboveRedis,
    plant: (fleet) => fleet.machine('db-1').shutDown(),
  },
  {
    name: 'the disk of Redis fills up',
    cause: /^\/srv on db-1 is full/,
    victims: aboveRedis,
    plant: (fleet) => {
      const mount = fleet.machine('db-1').mount('/srv');
      mount.usedBytes = mount.sizeBytes;
      redisOf(fleet).failureShare = 1;
    },
  },
  {
    name: 'the kernel kills Redis for its memory',
    cause: /^(?:redis-server on )?db-1\b.*(?:ran out of|lack of) memory/,
    victims: aboveRedis,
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
    victims: /app-2|port 8080/,
    plant: (fleet) => fleet.machine('app-2').cutPower(),
  },
];

const otherFaults: readonly Fault[] = [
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
    victims: /^$/,
    plant: (fleet) => void (fleet.machine('ops-1').mount('/srv').usedBytes *= 3.31),
  },
];

/** These faults reach the search too, so no second fault is planted beside them. */
const wideFaults: readonly Fault[] = [
  {
    name: 'the resolver dies',
    cause: /^DNS fails on/,
    victims: /shop|checkout|app-\d|database|search|job orders|DNS/,
    plant: (fleet) => void (fleet.network.resolver.loss = 1),
  },
  {
    name: 'a zone loses power',
    cause: /^zone-c is cut off or down/,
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

interface Outcome {
  /** What is wrong with the messages; empty if they are right. */
  readonly mistakes: string[];
  readonly unreported: string[];
  readonly changes: { readonly named: number; readonly related: number };
}

/**
 * The job runs once a minute, so it may first fail after the first message. Leaves out the one update that adds the job,
 * and no other victim, to an earlier message.
 */
function withoutUpdateForJob(texts: readonly string[]): string[] {
  const firstMention = texts.findIndex((text) => text.includes('the job orders'));
  const victimsOf = (text: string) => /affected: (.*)/.exec(text)?.[1]?.replace(', the job orders on app-1', '');
  const update = texts[firstMention] ?? '';
  const victims = update.includes('More is affected now') ? victimsOf(update) : undefined;
  const addsOnlyJob = victims !== undefined && texts.slice(0, firstMention).map(victimsOf).includes(victims);
  return texts.filter((_, index) => index !== firstMention || !addsOnlyJob);
}

async function plant(faults: readonly Fault[], seed: number): Promise<Outcome> {
  const fleet = await Fleet.start(shop({ seed, policy, warmUp: '1m' }));
  scheduleJob(fleet.machine('app-1'), { name: 'orders', every: '1m', duration: '5s', calls: ['db-1:6379'] });
  makeNoise(fleet);
  const upgrades = faults.flatMap((fault) => (fault.upgrade === undefined ? [] : [fault.upgrade]));
  for (const [machine, name] of upgrades) fleet.machine(machine).upgradePackage(name, '1.0', '1.1');
  await fleet.run(75_000 + Math.round(60_000 * fleet.random()));
  for (const fault of faults) fleet.after(Math.round(20_000 * fleet.random()), () => fault.plant(fleet));
  await fleet.run('4m');

  // Incidents that begin together share a message, in which each cause has a line of its own.
  const texts = withoutUpdateForJob(fleet.takeTexts());
  const incidents = texts
    .flatMap((text) => text.split(/\n(?!\s*(?:Probably a|A)(?:lso a)?ffected: )/))
    .map((text) => text.replace(/^(?:(?:Critical|Warning): )?(?:[^:]*, (?:probably )?because )?/, ''))
    .filter((text) => /(?:, since| at) \d\d:\d\d/.test(text));
  const unreported = faults.filter(({ cause }) => !incidents.some((text) => cause.test(text))).map(({ name }) => name);
  const strangers = fleet.findings().filter(({ causeKey, name, sentence, about }) => {
    const cause = fleet.findings().find(({ key }) => key === causeKey);
    const words = `${name} ${about?.replace(/\/.*\//, ' ').replace('resolver', 'DNS') ?? sentence}`;
    return (
      cause !== undefined &&
      faults.find((fault) => fault.cause.test(describeFinding(cause)))?.victims.test(words) !== true
    );
  });
  const isRight = unreported.length === 0 && incidents.length === faults.length && texts.length <= faults.length;
  const title = `seed ${seed}, ${faults.map(({ name }) => name).join(' and ')}`;
  const named = incidents.flatMap((text) => text.match(/before[^:]*: [^;\n]*/g) ?? []);
  return {
    mistakes: isRight && strangers.length === 0 ? [] : [`${title}:\n${fleet.describe()}`],
    // A fault under a wrong cause is a mistake, but people have at least heard of it.
    unreported: incidents.length < faults.length ? unreported : [],
    changes: {
      named: named.length,
      related: named.filter((text) => faults.some(({ victims }) => victims.test(text.replace(/^.*?: /, '')))).length,
    },
  };
}

it('19 of 20 outages are one message for each fault, with the right cause, victims and changes', async ({
  annotate,
}) => {
  const firstSeed = Number(process.env['STARLING_TEST_FLEET_SEED'] ?? 1);
  const allRuns = [
    ...[...shopFaults, ...otherFaults, ...wideFaults].map((fault) => [fault]),
    ...shopFaults.map((fault, i) => [fault, ...otherFaults.slice((firstSeed + i) % 2).slice(0, 1)]),
  ];
  // A dead resolver, and a killed Redis beside another fault, stand for the rest unless the run is thorough.
  const runs = [...allRuns.entries()].filter(([i]) => isThorough || i === 10 || i === 12);
  const outcomes: Outcome[] = [];
  for (const [i, faults] of runs) outcomes.push(await plant(faults, firstSeed + i));

  const mistakes = outcomes.flatMap((outcome) => outcome.mistakes);
  const named = outcomes.reduce((sum, { changes }) => sum + changes.named, 0);
  const related = outcomes.reduce((sum, { changes }) => sum + changes.related, 0);
  await annotate(
    [
      `${runs.length - mistakes.length} of ${runs.length} right; ${related} of ${named} changes related`,
      ...mistakes,
    ].join('\n\n'),
  );
  expect(mistakes.length, mistakes.join('\n\n')).toBeLessThanOrEqual(runs.length / 20);
  expect(outcomes.flatMap(({ unreported }) => unreported)).toEqual([]);
  // A probe passes between the upgrades and the faults, so a short run may name no change at all.
  expect(related).toBeGreaterThanOrEqual(0.9 * named);
});

it('the reboot of a checked machine is no message, and a service that does not return gets its own', async () => {
  const machines = hosts(3, (number) => (number === 3 ? { services: [nginx] } : {}));
  const checks = {
    name: 'http://host-3/',
    address: 'http://10.78.0.3/',
    field: { url: 'http://www/', machine: 'host-3' },
  };
  const fleet = await Fleet.start({ machines, aliases: { www: 'host-3' }, policy: { checks }, warmUp: '1m' });
  const server = fleet.machine('host-3');

  server.reboot('2m');
  await fleet.run('2m');
  expect(
    fleet
      .findings()
      .map(({ role, isQuiet }) => [role, isQuiet])
      .sort(),
  ).toEqual([...Object.keys(checks).map(() => ['affected', true]), ['cause', true]]);
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([]);

  server.cutPower();
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: (?:\w+ is down, because )?host-3 is missing/)]);
  server.service('nginx').failureShare = 1;
  server.boot();
  await fleet.run('4m');
  expect(fleet.takeTexts()).toContainEqual(expect.stringMatching(/^Critical: .*HTTP status 500/s));
});

// With the seed 4, all probers see the recovery. With the seed 5, only one prober does.
it.each([4, 5])('an outage that follows the end of another outage at once is told at once (seed %i)', async (seed) => {
  const services = [
    { ...nginx, calls: ['host-2:8080'] },
    { ...application, calls: ['host-3:6379'] },
    { ...redis, lacksUnit: true },
  ];
  const check = (url: string, needs?: string): object => ({ url, every: '5s', timeout: '2s', needs });
  const checks = {
    shop: check('http://host-1/', 'app'),
    app: check('http://host-2:8080/', 'database'),
    database: check('tcp://host-3:6379'),
  };
  const machines = hosts(3, (number) => ({ services: services.slice(number - 1, number), isSender: number === 1 }));
  const fleet = await Fleet.start({ seed, machines, policy: { checks }, warmUp: '20s' });
  fleet.network.resolver.loss = 1;
  await fleet.until(() => fleet.messages.length > 0);
  await fleet.run('17s');
  fleet.network.resolver.loss = 0;
  await fleet.until(() => fleet.findings().length === 0);

  fleet.machine('host-3').service('redis-server').kill();
  await fleet.run('45s');
  const alerts = fleet.takeTexts().filter((text) => !text.startsWith('Resolved'));
  expect(alerts.slice(1)).toEqual([
    expect.stringMatching(
      /^Critical: shop is down.*(?:\n1\. database is down|because (?:database|port 6379 [^\n]*on host-3)).*ffected: app/s,
    ),
  ]);
});
