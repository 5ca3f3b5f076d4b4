/** Masks passwords, tokens and addresses in a program's labels, by the rules that also apply to annotated pods. */
import { BoundedMap, signingInput, snapshotLimits } from '@starling/gossip';
import { withTag } from '@starling/runtime';
import { gap, quoteLabel } from '@starling/runtime/masking';
import type { Identity } from '../identity/identity.ts';

export type LabelMask = (name: string, value: string) => string;

/** The time for masking grows faster than the length of a label, so a longer label is masked as a whole. */
const maxExaminedLength = 400;

/** The tags depend on the member's key, so a masked label keeps its series across restarts. */
export function labelMaskOf({ sign }: Pick<Identity, 'sign'>): LabelMask {
  const known = new BoundedMap<string, string>(snapshotLimits.series);
  let secret: Uint8Array | undefined;
  const tagged = (masked: string, value: string): string =>
    withTag(masked, value, (secret ??= sign(signingInput('starling/label/1', new Uint8Array()))));
  return (name, value) => {
    if (value.length > maxExaminedLength) return tagged(gap, value);
    const key = `${name}\0${value}`;
    let published = known.get(key);
    if (published === undefined) {
      const masked = quoteLabel(name, value);
      known.set(key, (published = masked === value ? value : tagged(masked, value)));
    }
    return published;
  };
}
