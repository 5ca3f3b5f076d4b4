/** The one definition of a zone for findings, messages, the terminal and the web UI (PROTOCOL 6.10). */

type Labels = Readonly<Record<string, string>>;

/** The labels that name the zone of a node. The first label with a value counts. */
export const zoneLabels = ['topology.kubernetes.io/zone', 'zone'] as const;

/** Returns the zone of a node with these labels, or null if the node has no zone. */
export function zoneOf(labels: Labels): string | null {
  return labels[zoneLabels[0]] || labels[zoneLabels[1]] || null;
}

/** Returns the labels with the zone under the key `zone` alone, so that nodes group alike whichever label names the zone. */
export function withPlainZoneLabel(labels: Labels): Labels {
  const { [zoneLabels[0]]: zone, ...others } = labels;
  return zone ? { ...others, zone } : labels;
}

/** Returns `zone b` for the zone `b`, and `zone-b` for the zone `zone-b`. */
export function describeZone(zone: string): string {
  return /^zone\b/i.test(zone) ? zone : `zone ${zone}`;
}
