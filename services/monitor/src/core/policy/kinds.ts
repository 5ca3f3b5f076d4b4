import type { FindingKinds } from '../findings/finding-kind.ts';

export const policyKinds: FindingKinds = {
  'policy-invalid': {
    class: 'monitoring',
    phrases: ['cannot be applied in full', 'cannot be applied in full'],
    meaning:
      'Nodes cannot read the newest policy, or some of its items. The policy file has an error, or the policy uses a field of a later release.',
    advice: 'Correct the line that the finding names, or upgrade the nodes. `starling policy` shows what is in force.',
  },
  'policy-lapsed': {
    class: 'monitoring',
    phrases: ['is signed by a removed key', 'are signed by removed keys'],
    meaning:
      'The operator key that signed the policy was removed, as with a new authority. Nodes that have the policy keep applying its rules and checks, but pass it to no other node. Its sections `mutes`, `windows`, `routes` and `missing` have ended.',
    advice:
      'Save the text with `starling policy`, read it, and sign it with `starling apply`. If the key was stolen, apply your own copy instead.',
  },
  'policy-edit-lost': {
    class: 'monitoring',
    phrases: ['has lost an edit', 'have lost edits'],
    meaning:
      'Two edits of the policy were made without knowledge of each other, as on the two sides of a partition. Only the later edit is in force.',
    advice:
      'Repeat the lost edit. `starling policy --lost --from NAME` prints the lost text from a machine that the finding names.',
    isEvent: true,
  },
  'setting-lapsed': {
    class: 'monitoring',
    phrases: ['has lapsed', 'have lapsed'],
    meaning:
      'The operator key that signed revocations, seeds or the address of the web UI was removed in the last day, so that setting no longer counts. Or the list of silences was full, and has dropped a silence or an acknowledgement. Or a host has lost a rule or a check by a new name or a reinstallation.',
    advice:
      'If you still need the setting, repeat `starling revoke`, `starling seeds` or `starling page`. A revocation is needless once its root is no longer trusted. If the list of silences is full, use one silence for a label instead of many for machines. For a lost rule, correct its `on`, or the labels and the rules file of the host.',
    isEvent: true,
  },
  'policy-doubtful': {
    class: 'monitoring',
    phrases: ['has an item that does nothing', 'has items that do nothing'],
    meaning:
      'The policy is valid, but a name in it refers to nothing, or an incident would reach nobody. A route that cannot match is a warning, and any other doubt is a note.',
    advice: 'Correct the item that the finding names. `starling apply <file> --dry-run` lists all doubts.',
  },
};
