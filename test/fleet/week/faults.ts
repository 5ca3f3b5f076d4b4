/** Faults that the generator plants among ordinary administration. Each one must cause exactly one message. */
import type { Fleet } from '../rig/fleet.ts';

export interface Fault {
  /** The machines on which no act runs meanwhile, because an act would repair the fault or add to it. */
  readonly spares: readonly string[];
  readonly plant: (fleet: Fleet) => unknown;
  /** The first line of the message. */
  readonly message: RegExp;
}

const shopMachines = ['lb-1', 'app-1', 'app-2', 'db-1'];

export const faults: Readonly<Record<string, Fault>> = {
  'a sender does not return from a shutdown': {
    spares: ['ops-1'],
    plant: (fleet) => fleet.machine('ops-1').shutDown(),
    message: /ops-1 shut down at .*; it has not returned/,
  },
  'a service without a check loses its port': {
    spares: ['ops-1'],
    plant: (fleet) => fleet.machine('ops-1').service('mailer').listeners.clear(),
    message: /mailer on ops-1 is down: port 2525 has stopped listening/,
  },
  'a service keeps crashing': {
    spares: ['ops-1'],
    plant: (fleet) => Object.assign(fleet.machine('ops-1').service('mailer'), { crashesAfter: '2s' }).kill(),
    message: /mailer on ops-1 keeps restarting/,
  },
  'a service is killed at its memory limit': {
    spares: ['ops-1'],
    plant: (fleet) =>
      fleet
        .machine('ops-1')
        .service('reports')
        .killAtMemoryLimit(2 ** 30),
    message: /reports on ops-1 was killed for lack of memory \(memory limit 1 GiB\)/,
  },
  'a service hangs': {
    spares: ['search-1'],
    plant: (fleet) => (fleet.machine('search-1').service('search').isHung = true),
    message: /search is down/,
  },
  'a disk is full': {
    spares: ['app-1'],
    plant: (fleet) => {
      const disk = fleet.machine('app-1').mount('/srv');
      disk.usedBytes = disk.sizeBytes;
    },
    message: /\/srv on app-1 is (?:nearly )?full/,
  },
  'a disk is unmounted': {
    spares: ['search-1'],
    plant: (fleet) => (fleet.machine('search-1').mount('/srv').isMounted = false),
    message: /\/srv on search-1 is no longer mounted/,
  },
  'the database loses power': {
    spares: shopMachines,
    plant: (fleet) => fleet.machine('db-1').cutPower(),
    message: /db-1 is missing/,
  },
  'the database is killed': {
    spares: shopMachines,
    plant: (fleet) => fleet.machine('db-1').service('redis-server').kill(),
    message: /redis-server on db-1/,
  },
};
