/** The finding that tells of a loss of sight. */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const coverageKinds: FindingKinds = {
  'no-longer-watched': {
    class: 'monitoring',
    phrases: ['has a new blind spot', 'have new blind spots'],
    meaning:
      'A site or a source was watched, has not been watched for 5 minutes, and nothing shows that its owner has removed it. Its faults now send no message. Losses that have one reason and begin on one day (UTC) are one finding.',
    advice: '`starling doctor` lists each loss with its remedy.',
  },
};
