/** The fleet of a run that disturbs the monitor: three hosts, two webhooks, and sites on a machine without a node. */
import { Fleet } from '../../rig/fleet.ts';
import type { Machine, MachineSpec } from '../../rig/machine.ts';
import { textFileFolder } from '../../rig/node.ts';
import { epochMs, toMs } from '../../rig/time.ts';
import { gossipPort } from '../../rig/transport.ts';
import type { Fault, Moment, NodeState, Setting } from './history.ts';
import type { Scenario } from './scenario.ts';

export const firstHosts = ['host-1', 'host-2', 'host-3'] as const;
export const receivers = ['chat.example', 'pager.example'] as const;
export const valuesFile = `${textFileFolder}/values.prom`;
/** The site that the owner has silenced, and the site whose outage the owner acknowledges. */
export const silencedSite = 'silenced';
export const lastingSite = 'lasting';
/** The checks that the owner adds watch this site, which never fails. */
export const healthyUrl = 'http://sites:8000/';

const sitesMachine = 'sites';
/** `Fleet.start` runs for 30 s before its warm-up. */
const warmUpMs = toMs('30s');
const startMs = toMs('30s') + warmUpMs;
const rule = { metric: 'planted', above: 0.5, critical: 0.9, optional: true, text: 'The value {fault} is too high' };
/** The stories need none of these features, which would cost CPU time. */
const leanSettings = {
  STARLING_DEPENDENCIES: 'false',
  STARLING_CHANGES: 'false',
  STARLING_CONSUMERS: 'false',
  STARLING_EXPECTATIONS: 'false',
  STARLING_COLLECTORS_OFF:
    'container,cpu,disk,disk-errors,filesystem,hardware,kernel-limits,load,memory,network,paging,pressure,process,swap,tcp,temperature',
};

export class World {
  readonly fleet: Fleet;
  readonly scenario: Scenario;
  readonly faults: Fault[] = [];
  readonly settings: Setting[] = [];
  /** The hosts that the owner has removed with `starling leave`. */
  readonly departed = new Set<string>();

  private constructor(fleet: Fleet, scenario: Scenario) {
    this.fleet = fleet;
    this.scenario = scenario;
  }

  static async start(scenario: Scenario): Promise<World> {
    const { sampleSeconds } = scenario;
    const failing = scenario.steps.flatMap(({ act, on }) => (act === 'fail-site' ? on : []));
    const names = [...new Set(['healthy', silencedSite, ...failing])];
    const sites: MachineSpec = {
      name: sitesMachine,
      services: names.map((name, index) => ({ name, ports: [8_000 + index] })),
      prepare: ({ services, node }) => services.delete(node.spec.name),
    };
    const checks = Object.fromEntries(names.map((name, index) => [name, `http://${sitesMachine}:${8_000 + index}/`]));
    const fleet = await Fleet.start({
      seed: scenario.seed,
      warmUp: warmUpMs,
      settings: {
        ...leanSettings,
        ...(sampleSeconds !== undefined && { STARLING_SAMPLE_INTERVAL: `${sampleSeconds}s` }),
      },
      machines: [...firstHosts.map((name, index) => hostSpecOf(scenario, name, index < scenario.senders)), sites],
      policy: { checks, rules: { planted: rule } },
    });
    return new World(fleet, scenario);
  }

  get now(): number {
    return secondsOf(this.fleet.nowMs);
  }

  get sites(): Machine {
    return this.fleet.machine(sitesMachine);
  }

  get members(): Machine[] {
    return this.fleet.machines.filter(({ name }) => name !== sitesMachine && !this.departed.has(name));
  }

  get running(): Machine[] {
    return this.members.filter(({ node }) => node.api !== undefined);
  }

  /** Adds a host whose seeds are the present members. */
  join(name: string, isSender: boolean): void {
    const spec = hostSpecOf(this.scenario, name, isSender);
    const seeds = this.members.map(({ address }) => `${address}:${gossipPort}`).join();
    this.fleet.add({ ...spec, settings: { ...spec.settings, STARLING_SEEDS: seeds } });
  }

  /** Begins a fault, and returns the function that repairs the fault. `apply` changes the machines after each of both. */
  plant(fault: Omit<Fault, 'from' | 'to'>, apply: (isActive: boolean) => void): () => void {
    const planted = { ...fault, from: this.now, to: Infinity };
    this.faults.push(planted);
    apply(true);
    return () => {
      planted.to = this.now;
      apply(false);
    };
  }

  moment(): Moment {
    const nodes = this.running.map((machine) => this.#stateOf(machine));
    return { at: this.now, members: this.members.map(({ name }) => name), nodes };
  }

  #stateOf(machine: Machine): NodeState {
    const { network, receivers: services } = this.fleet;
    const isValid = (host: Machine): boolean => host.node.certificate.notAfterMs >= host.wallMs();
    const peers = this.running.filter(
      (peer) =>
        peer !== machine && isValid(peer) && isValid(machine) && network.roundTrip(machine, peer, gossipPort).loss < 1,
    );
    const isReadable = ({ files }: Machine): boolean =>
      !files.failures.has(valuesFile) && !files.failures.has(textFileFolder);
    const addresses = machine.node.settings['STARLING_NOTIFY'] ?? '';
    return {
      host: machine.name,
      peers: peers.map(({ name }) => name),
      sees: [machine, ...peers].filter(isReadable).map(({ name }) => name),
      reaches: receivers.filter((host) => addresses.includes(host) && services.accepts(machine.name, host)),
    };
  }
}

/** Converts a time of the fleet into a time of the story. */
export function secondsOf(fleetMs: number): number {
  return Math.round(fleetMs - startMs) / 1_000;
}

/** Returns the line of the metrics file for a fault, which is named after the second at which it begins. */
export function lineOfValue(at: number, isActive: boolean): string {
  return `planted{fault="value-${at}"} ${Number(isActive)}\n`;
}

/** A node reads its certificate at its start, so a certificate that a step lets end is short from the beginning. */
function hostSpecOf({ steps }: Scenario, name: string, isSender: boolean): MachineSpec {
  const ending = steps.find(({ act, on }) => act === 'end-certificate' && (on === name || on === 'all'));
  const values = steps.filter(({ act, on }) => act === 'raise-value' && on === name);
  return {
    name,
    settings: isSender ? { STARLING_NOTIFY: receivers.map((host) => `http://${host}/`).join() } : {},
    prepare: ({ node, files, timeline }) => {
      files.write(valuesFile, [0, ...values.map(({ at }) => at)].map((at) => lineOfValue(at, false)).join(''));
      const endMs = startMs + 1_000 * (ending?.at ?? -Infinity);
      if (endMs > timeline.nowMs) node.certificate = { ...node.certificate, notAfterMs: epochMs + endMs };
    },
  };
}
