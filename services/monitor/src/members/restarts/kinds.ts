/** The kind of finding that reports a node in a crash loop. */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const restartKinds: FindingKinds = {
  'crash-loop': {
    class: 'absence',
    about: ['machine'],
    effect: 'impairs',
    isDiagnosis: true,
    phrases: ['keeps crashing', 'keep crashing'],
    meaning:
      'The Starling process or its machine has crashed several times within minutes. The finding ends when no crash has followed for three times the last interval, from 2 to 15 minutes.',
    advice:
      'Read the end of the log before the last crash. Check the memory limit of the process, and the power of the machine.',
    valueName: 'restarts',
  },
};
