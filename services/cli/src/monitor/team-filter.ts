/** The flags with which a command shows only what concerns one team of a Kubernetes cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from '@starling/contract';
import { allWorkloadsOf, type OwnerFilter, type WorkloadsResponse } from '@starling/monitor/api';
import { suggestName } from '@starling/runtime';
import { CommandError, UsageError } from '../usage.ts';
import type { MonitorClient } from './monitor-client.ts';

export const teamFlags = {
  namespace: { value: 'name', help: 'only this Kubernetes namespace' },
  selector: { value: 'key=value', help: 'only the Kubernetes namespaces and workloads with this label' },
} as const;

type TeamFlags = Partial<Record<keyof typeof teamFlags, string | undefined>>;
type Labels = readonly (readonly [key: string, value: string])[];

export interface Team {
  /** Such as `the namespace shop`. */
  readonly text: string;
  readonly isOwn: OwnerFilter;
  /** The team's workloads; null if the node cannot list them. */
  readonly workloads: ReturnType<typeof allWorkloadsOf> | null;
}

const listingWait = { tries: 30, pauseMs: 500 } as const;

/**
 * Returns the `label` of a silence that selects the team, or undefined without the flags.
 * @throws UsageError
 */
export function silenceLabelOf(flags: TeamFlags): string | undefined {
  const labels = readLabels(flags).map(([key, value]) => `labels.${key}=${value}`);
  return [...(flags.namespace === undefined ? [] : [`namespace=${flags.namespace}`]), ...labels].join(',') || undefined;
}

/**
 * Returns null without the flags. A namespace without a workload gets a warning on stderr, since a typo must not look healthy.
 * @throws UsageError, CommandError
 */
export async function findTeam(api: Pick<MonitorClient, 'ask'>, flags: TeamFlags): Promise<Team | null> {
  const { namespace, selector } = flags;
  const labels = readLabels(flags);
  if (namespace === undefined && selector === undefined) return null;
  const listing = await awaitListing(api, selector === undefined ? undefined : 'true');
  if (listing.state === 'off')
    throw new CommandError('This node watches no Kubernetes workloads. Name a node of the cluster with --from.');
  if (listing.state !== 'listed' && selector !== undefined)
    throw new CommandError('The labels are unknown, because the node cannot list the workloads. Use --namespace.');
  const all = allWorkloadsOf(listing);
  const hasLabels = (own: Readonly<Record<string, string>> = {}): boolean =>
    labels.every(([key, value]) => own[key] === value);
  const labelsOf = new Map(all.map((workload) => [`${workload.namespace}/${workload.name}`, workload.labels]));
  const ofNamespaces = new Map(listing.namespaces?.map(({ name, labels: own }) => [name, own]));
  const isOwn: OwnerFilter = (owner) =>
    owner.namespace === (namespace ?? owner.namespace) &&
    hasLabels({ ...ofNamespaces.get(owner.namespace), ...labelsOf.get(`${owner.namespace}/${owner.workload}`) });
  const workloads = all.filter((workload) => isOwn({ namespace: workload.namespace, workload: workload.name }));
  const text = [namespace && `the namespace ${namespace}`, selector && `the label ${selector}`]
    .filter(Boolean)
    .join(' with ');
  if (listing.state === 'listed' && workloads.length === 0) {
    const advice = selector === undefined ? suggestName(namespace ?? '', new Set(all.map((one) => one.namespace))) : '';
    process.stderr.write(`${printable(`No watched workload has ${text}${advice || '.'}`)}\n`);
  }
  return { text: printable(text), isOwn, workloads: listing.state === 'listed' ? workloads : null };
}

/** A node begins to watch the workloads when it is first asked for them. */
async function awaitListing(api: Pick<MonitorClient, 'ask'>, labels: 'true' | undefined): Promise<WorkloadsResponse> {
  for (let tries = 1; ; tries++) {
    const listing = await api.ask('listWorkloads', { labels });
    if (listing.state !== 'waiting' || tries === listingWait.tries) return listing;
    await sleep(listingWait.pauseMs);
  }
}

function readLabels({ namespace, selector }: TeamFlags): Labels {
  if (namespace !== undefined && !/^[a-z0-9-]{1,63}$/.test(namespace))
    throw new UsageError(`--namespace needs the name of one namespace, such as shop, not "${printable(namespace)}".`);
  return (selector?.split(',') ?? []).map((label) => {
    const [, key, value] = /^ *([\w./-]+)==?([\w.-]+) *$/.exec(label) ?? [];
    if (key === undefined || value === undefined)
      throw new UsageError(`--selector needs labels such as team=pay,tier=web, not "${printable(selector ?? '')}".`);
    return [key, value];
  });
}
