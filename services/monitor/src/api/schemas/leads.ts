/** The harm with which a message begins, and the leads that follow the harm if no cause was witnessed. */
import { object } from '@starling/contract/parts';
import { change } from './changes.ts';
import { statement } from './statement.ts';

export const harm = object(
  {
    key: { type: 'string', description: 'The `key` of the affected finding that is closest to the visitors' },
    node: { type: 'string' },
    name: { type: 'string' },
    text: { type: 'string' },
    statement,
    since: { type: ['string', 'null'], format: 'date-time' },
    link: {
      type: 'string',
      enum: ['cause', 'probable-cause', 'lead'],
      description:
        'What the leading finding is to the harm: a witnessed cause, a witnessed fault whose link to the harm is assumed, or only a lead',
    },
    durationSeconds: { type: 'number', description: 'Only in a notification about the end: how long the harm lasted' },
  },
  ['statement', 'durationSeconds'],
);

export const lead = object(
  {
    type: {
      type: 'string',
      description:
        '`change`, `wait`, `fault`, `errors`, `nearby` or `earlier-change` (docs/monitor/incidents.md). Later releases may add types',
    },
    title: { type: 'string', description: 'Such as `postgresql on db-1 logs new errors`' },
    text: { type: 'string', description: 'The whole observation, with its figures and its quotation' },
    belowTitle: { type: 'string', description: 'What `text` adds to `title`; may be empty. If absent, show `text`' },
    about: { type: 'string', description: 'The subject in the graph; absent for a change' },
    time: { type: 'string', format: 'date-time', description: 'By the clock of the answering node; absent if unknown' },
    wayBack: change.properties.wayBack,
    machine: { type: 'string', description: 'The name of the machine that has changed; otherwise absent' },
  },
  ['belowTitle', 'about', 'time', 'wayBack', 'machine'],
);
