/** Gives the series of programs, text files and exporters their names and labels on a page for Prometheus. */
import { type FlatSeries, isDistribution } from '@starling/gossip';
import { type Families, type Family, partSuffixes } from './families.ts';
import { familyName, formatLabels, isTakenName, type Labels, toLabels } from './prometheus-names.ts';

export interface UserSeries extends Pick<FlatSeries, 'name' | 'labels' | 'type' | 'value'> {
  readonly family: FlatSeries['family'] & { readonly help?: string | undefined };
  readonly timestampMs?: number;
}

/** The member to which series belong. */
export interface Owner {
  /** The formatted labels that each series gets. */
  readonly labels: string;
  /** The labels for a series that names a Kubernetes cluster itself. */
  readonly labelsWithoutCluster: string;
  /** A series' own label with one of these names gets the prefix `exported_`. */
  readonly takenLabels: readonly string[];
  /** The other families of the page. A series with such a name gets the prefix `exported_`. */
  readonly takenFamilies: ReadonlySet<string>;
}

/** The Prometheus form of `k8s.cluster.name`. Many installations already give the label `cluster` another meaning. */
export const clusterLabel = 'k8s_cluster_name';

export function addUserSeries(families: Families, all: Iterable<UserSeries>, owner: Owner): void {
  const seen = new Set<string>();
  let last: { readonly given: UserSeries['family']; readonly name: string; family?: Family } | undefined;
  for (const series of all) {
    const { family: given, value, timestampMs } = series;
    // Most series follow a series of their own family.
    if (last?.given !== given) last = { given, name: nameOnPage(series, owner.takenFamilies) };
    const suffix = isDistribution(given) ? series.name.slice(given.name.length) : '';
    const own: Labels = toLabels(series.labels, owner.takenLabels);
    const labels = formatLabels(own);
    // Different names, such as `a.b` and `a_b`, may become one name. Two equal series would make Prometheus reject a scrape.
    const key = `${last.name}${suffix}{${labels}`;
    if (seen.has(key)) continue;
    seen.add(key);
    last.family ??= families.open({ name: last.name, type: given.type, help: given.help });
    const member = Object.hasOwn(own, clusterLabel) ? owner.labelsWithoutCluster : owner.labels;
    families.add(last.family, { member, labels, value, suffix, timestampMs });
  }
}

function nameOnPage({ family, type }: UserSeries, takenFamilies: ReadonlySet<string>): string {
  const hasParts = isDistribution(family);
  const name = familyName({ name: family.name, unit: '', type: hasParts ? 'gauge' : type });
  const isTaken = (hasParts ? partSuffixes : ['']).some((suffix) => isTakenName(name + suffix, takenFamilies));
  return isTaken ? `exported_${name}` : name;
}
