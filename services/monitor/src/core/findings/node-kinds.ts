/** The kinds of findings that the node process raises itself, outside of any feature. */
import { unableTo } from '@starling/monitor/api';
import type { FindingKinds } from './finding-kind.ts';

export const nodeKinds: FindingKinds = {
  'feature-failed': {
    class: 'monitoring',
    phrases: ['has an internal error', 'have internal errors'],
    meaning: 'A part of Starling threw an error. The node keeps running, but findings of that part may be missing.',
    advice: 'The log of the node has the stack trace. Please report the error as a bug.',
  },
  'state-unsaved': {
    class: 'monitoring',
    about: ['limit'],
    isFaultMetric: true,
    phrases: ['cannot save its state', 'cannot save their state'],
    meaning:
      'A node cannot write files of its data directory, or a write has hung for a minute. The node tries again each minute. A restart would lose what is not saved.',
    advice:
      'Free room on the disk of `STARLING_DATA_DIR`, correct its rights, or check why the disk does not answer. The log of the node has the error.',
    rule: { metric: 'starling.state.unsaved', above: 0, text: 'The node cannot save its state: {reason}' },
    says: ({ machine, reason = '' }) => ({
      subject: `Starling on ${machine}`,
      ...unableTo('save its state'),
      detail: reason,
    }),
  },
};
