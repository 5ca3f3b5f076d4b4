/** The kinds of findings that announce a silence for all nodes, and a new mute. */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const silenceKinds: FindingKinds = {
  'mute-added': {
    class: 'monitoring',
    phrases: ['has a new mute', 'have new mutes'],
    meaning:
      'Somebody has added or changed a mute in the last hour. The findings that it covers send no message any more.',
    advice: 'If nobody intended that, run `starling mute remove` with its name, and `starling sign-out`.',
    isEvent: true,
  },
  'silenced-everywhere': {
    class: 'monitoring',
    phrases: ['has a rule that is silenced on all machines', 'have rules that are silenced on all machines'],
    meaning: 'Silences cover all machines or all namespaces, so nobody is notified of this rule anywhere.',
    advice:
      'If nobody intended that, run `starling silence cancel` with the id, and check the member that asked for it.',
  },
};
