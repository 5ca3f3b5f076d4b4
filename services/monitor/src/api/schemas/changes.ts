/** Changes of machines, such as upgrades and restarts, and the marks that people add. */
import { nodeId, object } from '@starling/contract/parts';

export const change = object(
  {
    type: {
      type: 'string',
      description:
        'Such as `kernel`, `upgraded`, `restarted`, `rollout` or `mark` (docs/monitor/incidents.md). Later releases may add types',
    },
    subject: {
      type: 'string',
      description: 'What changed, such as `nginx.service`, or the text of a mark; empty if the machine hides the name',
    },
    detail: { type: 'string', description: 'Such as the new version of a package; may be empty' },
    text: { type: 'string', description: 'The change for people, such as `postgresql-16 was upgraded`' },
    time: { type: 'string', format: 'date-time', description: 'By the clock of the answering node' },
    node: {
      type: 'string',
      description: 'Id of the node whose machine changed; empty for a mark of the whole network',
    },
    name: { type: 'string', description: 'Name of that node; empty for a mark of the whole network' },
    signer: { ...nodeId, description: 'The node whose signed journal contains the change' },
    owners: {
      type: 'array',
      items: { type: 'string' },
      description:
        'The subjects of `/v1/graph` to which the change belongs, such as the containers that mount a file, or `namespace//NAME`. Absent if the change can concern every service of its machine',
    },
    rank: { type: 'integer', description: 'Among the changes of a finding: 1 for the most telling change, and so on' },
    isAfterLastGoodProbe: {
      type: 'boolean',
      description:
        'Among the changes of a finding: true if no probe has passed since the change took effect. Absent if no probe watches the incident',
    },
    wayBack: {
      ...object(
        {
          text: { type: 'string', description: 'Such as `bring blog/web back to revision 3`' },
          command: {
            type: 'string',
            description:
              'Such as `kubectl -n blog rollout undo deployment/web --to-revision 3`. Starling never runs the command',
          },
          note: {
            type: 'string',
            description: 'What to know before running the command, such as the time of the last good probe',
          },
          isHistory: {
            type: 'boolean',
            description: 'True if no state is known to have worked, so that the command only lists the earlier states',
          },
        },
        ['command', 'note', 'isHistory'],
      ),
      description:
        'Among the changes of a finding: how to return to a state under which a probe has passed; absent if that cannot help',
    },
  },
  ['owners', 'rank', 'isAfterLastGoodProbe', 'wayBack'],
);

export const sharedFact = object({
  type: { type: 'string', description: 'The type of a change, or `trait`' },
  subject: { type: 'string', description: 'The subject of the change, or the trait, such as `kernel 6.8.0-52`' },
  machines: { type: 'integer', description: 'The number of machines that have a finding of this cause' },
  text: { type: 'string', description: 'Such as `all 3, and no other machine, run kernel 6.8.0-52`' },
});
