/** The kinds of findings which say that notifications cannot be delivered. */
import { unableTo } from '@starling/monitor/api';
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const notificationKinds: FindingKinds = {
  'notifications-failing': {
    class: 'monitoring',
    phrases: ['cannot send notifications', 'cannot send notifications'],
    meaning: 'A node cannot deliver notifications to one of its receivers.',
    advice: 'The finding gives the reason. Correct the address or the network path, then run `starling notify test`.',
    rule: {
      metric: 'starling.notifications.failing',
      above: 0,
      text: 'Notifications to {sink} fail: {reason}',
    },
    says: ({ machine, sink, reason = '' }) => ({
      subject: machine,
      ...unableTo(`send notifications to ${sink}`),
      detail: reason,
      remark: 'correct the address or the network path, and try it with "starling notify test"',
    }),
  },
  'no-sender': {
    class: 'monitoring',
    phrases: ['cannot notify anybody', 'cannot notify anybody'],
    meaning:
      'Every node that sends notifications is absent or has lost its receivers, so nobody is notified. The finding comes before all others, and outlasts restarts.',
    advice:
      'Start one of those nodes, invite a host with `--sender`, or set `STARLING_NOTIFY` on another node. If you want no notifications, run `starling mute --rule no-sender`.',
  },
  'too-few-senders': {
    class: 'monitoring',
    phrases: ['has only one sender left', 'have only one sender left'],
    meaning:
      'The network had several senders of notifications, and only one is left, although other machines run. A sender is lost when it has left or was forgotten, has been missing for an hour, has been shut down for a day, or has run without receivers for five minutes.',
    advice:
      'Invite another host with `--sender`, or set `STARLING_NOTIFY` on it. If one sender is enough, run `starling mute --rule too-few-senders`.',
  },
  'receiver-lost': {
    class: 'monitoring',
    phrases: ['has lost a receiver', 'have lost receivers'],
    meaning: 'Every sender that had the address of a receiver is lost, and the remaining senders have other receivers.',
    advice:
      'Add the address to `STARLING_NOTIFY` on a running machine. If the receiver is no longer needed, run `starling mute --rule receiver-lost:NAME`.',
  },
};
