/** The acts of the runs that disturb the monitor. An act whose host is gone, or has not joined, does nothing. */
import type { Machine } from '../../rig/machine.ts';
import { textFileFolder } from '../../rig/node.ts';
import { toMs } from '../../rig/time.ts';
import { gossipPort } from '../../rig/transport.ts';
import type { Setting } from './history.ts';
import { requestSetting } from './owner.ts';
import type { Step } from './scenario.ts';
import { lineOfValue, silencedSite, valuesFile, type World } from './world.ts';

type Undo = () => unknown;
/** Returns the function that ends the act, if the act can end. */
type Act = (world: World, step: Step) => Undo | void;

/** The target `teller` is the host that has sent the latest message. */
function onHost(act: (machine: Machine, world: World, step: Step) => Undo | void): Act {
  return (world, step) => {
    const wanted = step.on === 'teller' ? world.fleet.receivers.deliveries.at(-1)?.sender : step.on;
    const machine = world.members.find(({ name, isOn }) => name === wanted && isOn);
    return machine && act(machine, world, step);
  };
}

function addFor(set: Set<string>, item: string): Undo {
  set.add(item);
  return () => set.delete(item);
}

function cut(direction: 'from' | 'to'): Act {
  return onHost(({ name, network }) => network.impair({ [direction]: [name], port: gossipPort }));
}

function forbid(path: string): Act {
  return onHost(({ files }) => {
    files.failures.set(path, 'EACCES');
    return () => files.failures.delete(path);
  });
}

function set(type: Setting['type']): Act {
  return (world, { on }) => requestSetting(world, type, on);
}

const faults = {
  'fail-site': (world, { on }) =>
    world.plant({ id: `check:${on}`, isSilenced: on === silencedSite }, (isActive) => {
      world.sites.service(on).failureShare = Number(isActive);
    }),
  // The value's writer keeps its rights, so the file changes also while the node cannot read it.
  'raise-value': onHost(({ name, files }, world, { at }) =>
    world.plant({ id: `planted:value-${at}`, host: name }, (isActive) => {
      const failures = [...files.failures];
      files.failures.clear();
      files.write(valuesFile, files.read(valuesFile).replace(lineOfValue(at, !isActive), lineOfValue(at, isActive)));
      for (const [path, code] of failures) files.failures.set(path, code);
    }),
  ),
} satisfies Record<string, Act>;

const disturbances = {
  'join-as-sender': (world, { on }) => world.join(on, true),
  join: (world, { on }) => world.join(on, false),
  leave: onHost((machine, { departed, fleet }) => {
    departed.add(machine.name);
    machine.node.leave();
    fleet.after('5s', () => machine.cutPower());
  }),
  'cut-power': onHost((machine) => {
    machine.cutPower();
    return () => machine.boot();
  }),
  kill: onHost(({ node }) => {
    node.crash();
    return () => node.start();
  }),
  restart: onHost(({ node }) => node.restart()),
  'drop-outgoing': cut('from'),
  'drop-incoming': cut('to'),
  'move-clock': onHost((machine, _world, { by = 0 }) => {
    machine.clockOffsetMs = 1_000 * by;
    return () => (machine.clockOffsetMs = 0);
  }),
  // The certificates end by themselves (world.ts). The owner then invites each host again, which restarts its node.
  'end-certificate': (world, { on }) => {
    const machines = world.members.filter(({ name }) => on === 'all' || on === name);
    return () => {
      for (const { node, fleet } of machines) {
        node.certificate = { ...node.certificate, notAfterMs: node.certificate.notAfterMs + toMs('3650d') };
        fleet.after(1, () => node.restart());
      }
    };
  },
  'forbid-file': forbid(valuesFile),
  'forbid-folder': forbid(textFileFolder),
  'break-receiver': ({ fleet }, { on }) => addFor(fleet.receivers.failing, on),
  'block-path': ({ fleet }, { on }) => addFor(fleet.receivers.blockedPaths, on),
} satisfies Record<string, Act>;

const ownersActs = {
  silence: set('silence'),
  'cancel-silence': set('cancellation'),
  acknowledge: set('acknowledgement'),
  'add-check': set('check'),
};

export type ActName = keyof typeof faults | keyof typeof disturbances | keyof typeof ownersActs;

export const acts: Readonly<Record<ActName, Act>> = { ...faults, ...disturbances, ...ownersActs };
