/** The parts from which every sentence about a finding is put together. ../statement.ts joins them. */
import { object } from '@starling/contract/parts';

const words = (description: string) => ({ type: 'string', description }) as const;

export const statement = object(
  {
    subject: words('What has the problem, such as `redis on db-1`'),
    present: words('Follows the subject while the problem lasts, such as `is down`. Both together are the title'),
    past: words('Follows the subject once the problem is over, such as `was down`'),
    lasting: words(
      'Follows the subject before a duration, such as `has been down`; absent unless the problem is a state',
    ),
    state: words('The state without a verb, such as `down`; absent unless the problem is a state'),
    end: words('Follows the subject at the end of the problem, such as `runs again`'),
    reason: words('Follows after "because" in both tenses, such as `its certificate expired`'),
    figures: words('Measured values, which follow in brackets in both tenses, such as `97.1 % in use`'),
    qualifier: words('Follows after a comma in both tenses, such as `perhaps on purpose`'),
    detail: words('Follows after a colon while the problem lasts, such as `port 6379 has stopped listening`'),
    pastDetail: words('Follows after a colon once the problem is over, such as `port 6379 was closed`'),
    remark: words('Follows after a semicolon while the problem lasts, such as `the other machines can`'),
    timing: {
      type: 'string',
      enum: ['moment', 'outlook'],
      description: '`moment` for an event such as a kill, `outlook` for a forecast or a deadline; absent for a period',
    },
    isPlural: { type: 'boolean', description: 'True if the subject is plural; otherwise absent' },
  },
  ['lasting', 'state', 'reason', 'figures', 'qualifier', 'detail', 'pastDetail', 'remark', 'timing', 'isPlural'],
);
