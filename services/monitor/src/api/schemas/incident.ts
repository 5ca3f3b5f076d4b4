/** An incident is a finding with a start and an end. The field `finding` has the finding at its worst. */
import { object } from '@starling/contract/parts';
import { acknowledgement, finding } from './finding.ts';

export const incident = object(
  {
    id: { type: 'string', description: 'Never changes. Other nodes that know the incident also accept this id' },
    incidentId: {
      type: 'string',
      description: 'The id in messages, which the entries of a cause and its victims share',
    },
    title: {
      type: 'string',
      description: 'The title that was last sent, or else the title with the widest harm',
    },
    start: { type: 'string', format: 'date-time', description: 'By the clock of the answering node' },
    end: { type: ['string', 'null'], format: 'date-time', description: 'Null while the incident is open' },
    durationSeconds: { type: 'number', description: 'Until the end, or until now' },
    outcome: {
      type: 'string',
      enum: ['open', 'resolved', 'replaced', 'removed', 'withdrawn', 'unknown'],
      description:
        '`replaced`: another finding took over. `removed`: the node is no longer expected. `withdrawn`: the rule was changed or the series is gone, without a good value. `unknown`: neither the answering node nor its peers saw the end, and `end` is the last sighting',
    },
    worstValue: {
      type: ['number', 'null'],
      description: 'The worst measured value, in the unit of its metric; null if the cause has no value',
    },
    source: {
      type: 'string',
      enum: ['observed', 'recorded'],
      description:
        '`recorded`: the answering node did not see the incident, and has it from its peers or from a signed history',
    },
    finding,
    acknowledgements: {
      type: 'array',
      items: acknowledgement,
      description: 'Those that the answering node saw, oldest first',
    },
  },
  ['acknowledgements'],
);
