/** Turns a seed into a scenario: a system, its standing faults, responses, ordinary work, and up to two real faults. */
import { beliefLimits } from './beliefs.ts';
import { Dice } from './dice.ts';
import { limits } from './judge.ts';
import { logPartShares } from './logs.ts';
import type { Scenario, Step } from './scenario.ts';
import { blindPartShares, changePartShares, hostOf, partShares, type System, systemOf } from './system.ts';

const starvedShare = 0.1;

export function scenarioOf(seed: number): Scenario {
  const dice = new Dice(seed);
  const parts = dice.partsOf(partShares);
  const system = systemOf(parts);
  // A fifth of the runs have only ordinary work.
  const isHealthy = dice.chance(0.2);
  const standing = isHealthy ? [] : standingFaults(dice, system);
  const work = Array.from({ length: isHealthy ? dice.between(2, 5) : dice.between(0, 2) }, () =>
    ordinaryAct(dice, system),
  );
  const hasFailedOver = standing.some(({ act }) => act === 'failover');
  const faultCount = isHealthy ? 0 : dice.pick([0, 1, 1, 1, 1, 1, 2, 2]);
  const faults = Array.from({ length: faultCount }, () => realFault(dice, system, hasFailedOver));
  const steps = [...standing, ...work, ...faults].sort((a, b) => a.at - b.at);
  return withHandicaps({ seed, parts, steps, end: Math.max(180, ...steps.map(endOf)) }, system);
}

/** Starves the nodes of some scenarios, and takes sources away from others. Separate dice keep the rest of each seed. */
function withHandicaps(scenario: Scenario, { hosts }: System): Scenario {
  const dice = new Dice(scenario.seed + 2 ** 30);
  const parts = [...scenario.parts, ...dice.partsOf(blindPartShares)];
  if (!dice.chance(starvedShare)) return { ...scenario, parts };
  const starvation: Step = { at: 0, act: 'starve', on: dice.chance(0.5) ? 'all' : dice.pick(hosts) };
  // Half of these runs have their faults on machines that have long been starved.
  const delay = dice.pick([0, 120]);
  const steps = scenario.steps.map(({ at, until, ...step }) => ({
    at: at + delay,
    ...step,
    ...(until !== undefined && { until: until + delay }),
  }));
  return { ...scenario, parts, steps: [starvation, ...steps], end: scenario.end + delay };
}

/** Returns the scenario of a seed with mishaps of the senders and the receivers. */
export function scenarioWithMishapsOf(seed: number): Scenario {
  const scenario = scenarioOf(seed);
  const dice = new Dice(-seed);
  const senders = dice.chance(0.5) ? ['host-1'] : ['host-1', 'host-2'];
  const mishaps = Array.from({ length: dice.between(1, 3) }, (): Step => {
    const mishap = dice.choose([
      ['kill-sender', senders],
      ['restart-sender', senders],
      ['fill-sender-disk', senders],
      ['damage-sender-state', senders],
      ['break-receiver', ['webhook.example', 'pager.example']],
    ]);
    const at = dice.between(20, 240);
    return { at, ...mishap, until: at + dice.between(2, mishap.act === 'fill-sender-disk' ? 200 : 60) };
  });
  if (dice.chance(0.6)) mishaps.push({ at: dice.between(0, 240), act: 'add-pager', on: 'all' });
  const steps = [...scenario.steps, ...mishaps].sort((a, b) => a.at - b.at);
  const end = Math.max(scenario.end, ...mishaps.map(({ at, until = at }) => until + beliefLimits.usualMs / 1_000 + 20));
  return { ...scenario, steps, end, senders: senders.length };
}

/** Returns a scenario whose services write logs, and in which a running service answers with errors. */
export function scenarioWithErrorsOf(seed: number): Scenario {
  const dice = new Dice(seed);
  const parts = [...dice.partsOf(partShares), ...dice.partsOf(logPartShares)];
  const system = systemOf(parts);
  const standing = dice.chance(0.5) ? standingFaults(dice, system) : [];
  const hasFailedOver = standing.some(({ act }) => act === 'failover');
  const work = Array.from({ length: dice.between(0, 2) }, () => ordinaryAct(dice, system));
  const database = hasFailedOver ? 'host-2/replica' : system.database;
  const errors = dice.choose([
    ['answer-with-errors', [database]],
    ['answer-with-errors', [database, ...idsOf(system, 'pgbouncer', 'haproxy', 'ghost')]],
    ['bad-release', ['all']],
  ]);
  const at = dice.between(45, 200);
  const faults: Step[] = [];
  if (dice.chance(0.8)) faults.push({ at, ...errors, ...(dice.chance(0.25) && { until: at + dice.between(60, 180) }) });
  if (dice.chance(0.35)) faults.push(realFault(dice, system, hasFailedOver));
  // The clients of these servers work without them, so their errors are no cause of an outage.
  const optional = idsOf(system, 'memcached', 'redis', 'standby', 'exporter');
  if (optional.length > 0 && dice.chance(0.4))
    standing.push({ at: dice.between(5, 40), act: 'answer-with-errors', on: dice.pick(optional) });
  const steps = [...standing, ...work, ...faults].sort((a, b) => a.at - b.at);
  return { seed, parts, steps, end: Math.max(180, ...steps.map(endOf)) };
}

/** Returns a scenario whose fault follows a change, or has nothing to do with a harmless change shortly before. */
export function scenarioWithChangesOf(seed: number): Scenario {
  const dice = new Dice(seed);
  const parts = [
    ...dice.partsOf(partShares),
    ...dice.partsOf({ ...logPartShares, logs: 0.3 }),
    ...dice.partsOf(changePartShares),
  ];
  const system = systemOf(parts);
  const proxy = 'host-1/haproxy';
  const at = dice.between(130, 200);
  const followsChange = dice.chance(0.55);
  const fault = dice.choose(
    followsChange
      ? [
          ['bad-release', ['all']],
          ['bad-config', [proxy, system.database, ...idsOf(system, 'pgbouncer')]],
          ['bad-hosts', [proxy]],
        ]
      : [
          ['answer-with-errors', [system.database]],
          ['lock-table', [system.database]],
          [dice.pick(['crash', 'freeze'] as const), [system.database, ...idsOf(system, 'pgbouncer')]],
        ],
  );
  const tunedAt = at - dice.between(40, 125);
  const steps: Step[] = [{ at, ...fault }];
  if (!followsChange || dice.chance(0.5)) steps.unshift({ at: tunedAt, act: 'tune', on: proxy, until: tunedAt + 1 });
  return { seed, parts, steps, end: endOf({ at, ...fault }) };
}

/** Returns the time until which the run must last for a step to be judged. */
function endOf({ at, act, on, until }: Step): number {
  if (act === 'stop-by-mistake' || on === 'host-1/queue') return at + limits.slowHarmMs / 1_000 + 10;
  if (act === 'bad-release' && on !== 'all' && until === undefined) return at + limits.partialHarmMs / 1_000 + 10;
  if (until === undefined) return at + limits.outageMs / 1_000 + 10;
  return (
    until + (['restart', 'maintenance', 'switch-colour', 'reboot'].includes(act) ? 20 : limits.resolvedMs / 1_000 + 30)
  );
}

function idsOf({ services }: System, ...names: string[]): string[] {
  return services.filter(({ name }) => names.includes(name)).map(({ id }) => id);
}

/** Returns faults that redundancy covers, or that concern nobody, with the silences and acknowledgements that they get. */
function standingFaults(dice: Dice, system: System): Step[] {
  return Array.from({ length: dice.pick([0, 1, 1, 1, 2]) }).flatMap(() => {
    const fault = dice.choose([
      ['crash', idsOf(system, 'app', 'geo')],
      ['crash', idsOf(system, 'redis', 'memcached', 'replica', 'exporter', 'standby')],
      ['freeze', idsOf(system, 'app', 'memcached', 'redis')],
      ['fill-disk', system.hosts.map((host) => `${host}:/srv`)],
      ['failover', system.parts.includes('replica') ? [system.database] : []],
    ]);
    const at = dice.between(5, 40);
    const steps: Step[] = [{ at, ...fault }];
    // A silence of the balancer's machine would excuse every outage of the shop.
    if (dice.chance(hostOf(fault.on) === 'host-1' ? 0.05 : 0.3))
      steps.push({ at: at - 5, act: 'silence', on: hostOf(fault.on) });
    else if (dice.chance(0.3)) steps.push({ at: at + dice.between(50, 90), act: 'acknowledge', on: 'latest' });
    return steps;
  });
}

function ordinaryAct(dice: Dice, system: System): Step {
  const hasServerChecks = system.parts.includes('server-checks');
  const redundant = idsOf(system, 'app', 'geo', 'replica', 'memcached', 'standby', 'exporter', 'redis');
  const choice = dice.choose([
    ['restart', redundant],
    ['maintenance', redundant],
    ['maintenance', idsOf(system, 'app', 'geo', 'replica')],
    ['switch-colour', system.parts.includes('blue-green') && !hasServerChecks ? ['host-2/app'] : []],
    ['reboot', ['host-2']],
    ['upgrade-starling', system.hosts],
    ['scan-ports', system.hosts],
  ]);
  const at = dice.between(0, 150);
  if (choice.act === 'reboot') return { at, ...choice, until: at + 90 };
  if (choice.act !== 'maintenance' && choice.act !== 'switch-colour') return { at, ...choice, until: at + 5 };
  // A server that has a check of its own may be away only for the grace of a reboot.
  const isChecked = Object.values(system.checks).includes(choice.on);
  return { at, ...choice, until: at + (!isChecked && dice.chance(0.3) ? 440 : dice.between(40, 240)) };
}

function realFault(dice: Dice, system: System, hasFailedOver: boolean): Step {
  const database = hasFailedOver ? 'host-2/replica' : system.database;
  const needed = [database, ...idsOf(system, 'pgbouncer', 'haproxy', 'ghost')];
  const fault = dice.choose([
    ['crash', [database]],
    ['crash', [...needed, ...idsOf(system, 'app', 'geo', 'queue')]],
    ['freeze', needed],
    ['lock-table', [database]],
    ['bad-release', ['all']],
    ['bad-release', ['all', ...idsOf(system, 'app')]],
    ['power-cut', system.hosts],
    ['fill-disk', [`${hostOf(system.database)}:/`]],
    ['firewall', [database, ...idsOf(system, 'pgbouncer')]],
    ['stop-by-mistake', dice.chance(0.5) ? [database, ...idsOf(system, 'queue')] : []],
  ]);
  const at = dice.between(45, 200);
  const isRepaired = fault.act !== 'stop-by-mistake' && dice.chance(0.25);
  return { at, ...fault, ...(isRepaired && { until: at + dice.between(60, 180) }) };
}
