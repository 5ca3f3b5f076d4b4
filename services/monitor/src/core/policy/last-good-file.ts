/** Stores the last valid content of `STARLING_POLICY`, so that a restart with a broken file keeps the rules and checks. */
import { type StateDeclaration, stored } from '@starling/runtime';
import type { FeatureContext } from '../feature/feature.ts';
import { type Policy, readPolicy } from './policy.ts';

export const lastGoodPolicyFile: StateDeclaration<{ readonly text: string }> = {
  name: 'policy-file.json',
  maxBytes: 524_288,
  content: 'last valid policy file',
  schema: stored.object({ text: stored.text }),
};

export interface LastGoodFile {
  /** Resolves to the policy that an earlier process has stored, or to null. */
  load(): Promise<Policy | null>;
  store(policy: Policy): void;
}

export async function openLastGoodFile(context: Pick<FeatureContext, 'state'>): Promise<LastGoodFile> {
  const state = await context.state(lastGoodPolicyFile);
  return {
    load: async () => {
      const read = state.loaded && (await readPolicy(state.loaded.text));
      return read?.ok === true ? read.value : null;
    },
    store: ({ text }) => {
      state.track(() => ({ text }));
      void state.save();
    },
  };
}
