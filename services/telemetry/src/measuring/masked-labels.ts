/**
 * A label with a private part is published as its masked text and a tag, such as `ADDRESS:80 (5f0c21ab)`.
 * The tag is a hash of the label with a secret of the node. So a label keeps its series across restarts, different labels
 * never share a line of a chart, and no member can find a label by trying all addresses.
 */

/**
 * The labels of a series hold under this key what the source wrote; for a container or pod, without IP addresses. Only
 * the node's own rules read these texts. The key is a symbol, so that no encoder can publish or store them.
 */
export const writtenLabels: unique symbol = Symbol('written labels');

type Labels = Readonly<Record<string, string>>;
export type MaskedLabels = Labels & { readonly [writtenLabels]?: Labels };

/** Returns undefined if no label is masked, or if the labels come from a stored file. */
export function writtenLabelsOf(labels: MaskedLabels): Labels | undefined {
  return labels[writtenLabels];
}

/** Returns the labels of a text file or an exporter as they may be published. Without a private part, they are the same object. */
export function maskLabels(labels: Labels, mask: (name: string, value: string) => string): MaskedLabels {
  const pairs = Object.entries(labels);
  if (pairs.every(([name, value]) => mask(name, value) === value)) return labels;
  return { ...Object.fromEntries(pairs.map(([name, value]) => [name, mask(name, value)])), [writtenLabels]: labels };
}
