/** Gives each entrance the form of a check, so that it gets the same probes, votes, verdicts and history. */
import { createHash } from 'node:crypto';
import type { NodeId } from '@starling/gossip/format';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import type { Entrance } from '../../records/entrances/record.ts';
import type { Assignment } from '../checks/assignment.ts';
import { entranceTimeoutMs } from './entrance-request.ts';

export const entranceIntervalMs = 60_000;
/** Nobody has asked for this check, so a restart, a redeployment or a backup of one minute must stay silent. */
export const allowedOutageMs = 70_000;

/**
 * A site is slow if visitors wait 2 s longer than usual, and half as long again. The median needs about 40 s to follow, so a
 * site must be slow for three minutes in all.
 */
const siteLimits: ServiceCheck['limits'] = {
  slowMsFor: (usualMs) => Math.max(usualMs + 2_000, 1.5 * usualMs),
  slowForMs: 140_000,
};
/** The first name of a site tells whether the site is slow or unreliable. */
export const variantLimits: ServiceCheck['limits'] = {
  slowMs: Number.POSITIVE_INFINITY,
  unreliableShare: Number.POSITIVE_INFINITY,
};

/** The target of the check only describes the entrance. The prober takes the address from its own declaration. */
export function checkOfEntrance(
  { name, usesTls, port }: Pick<Entrance, 'name' | 'usesTls' | 'port'>,
  isOfCluster: boolean,
): ServiceCheck {
  const protocol = usesTls ? 'https' : 'http';
  return {
    name,
    id: createHash('sha256').update(`entrance ${name}`).digest().readUInt32BE(0),
    url: `${protocol}://${name}`,
    target: { protocol, host: '', port, path: '' },
    statuses: null,
    contains: null,
    followsRedirects: false,
    timeoutMs: entranceTimeoutMs,
    intervalMs: entranceIntervalMs,
    hasOwnInterval: false,
    allowedOutageMs,
    on: {},
    isOnEachNode: !isOfCluster,
    machine: null,
    severity: 'critical',
    limits: siteLimits,
    needs: [],
  };
}

type AssignedCheck = readonly [ServiceCheck, { readonly regular: readonly NodeId[] }];

const assignedChecks = new WeakMap<AgreedEntrance, AssignedCheck>();
const assignments = new WeakMap<readonly AgreedEntrance[], Assignment>();

/** Returns the checks of the entrances. The probers of an entrance are the nodes that list it. */
export function assignmentOfEntrances(entrances: readonly AgreedEntrance[]): Assignment {
  const assignment = assignments.get(entrances) ?? new Map(entrances.map(assignedCheckOf));
  assignments.set(entrances, assignment);
  return assignment;
}

function assignedCheckOf(entrance: AgreedEntrance): AssignedCheck {
  const assigned = assignedChecks.get(entrance) ?? [
    { ...checkOfEntrance(entrance.facts, entrance.isOfCluster), name: entrance.name, entrance },
    { regular: [...entrance.probers.keys()] },
  ];
  assignedChecks.set(entrance, assigned);
  return assigned;
}
