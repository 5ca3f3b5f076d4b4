/** docs/reference/no-message.md, from the table of the reasons why a finding sends no message. */
import { type QuietReason, quietReasons } from '@starling/monitor/api';
import { code, page, table } from './markdown.ts';

const sections: Readonly<Record<QuietReason['class'], readonly [title: string, introduction: string]>> = {
  unwatched: ['Switched off or not watched', 'Harm sends no message for as long as one of these reasons holds.'],
  waiting: [
    'Waiting',
    'If the fault outlasts the wait and no other reason holds, a message follows. The times hold for the default settings.',
  ],
  told: ['Reported in another way', 'Another finding or an earlier message tells of the fault.'],
  harmless: ['Harmless', 'Starling sees no harm, or a healthy system looks the same.'],
};

const introduction = `Run \`starling status\`, or \`starling incidents\` for a fault that is over. A note is a finding that sends no message,
and names its reason:

      note      redis on db-1 was stopped
                No message (stopped on request): ${quietReasons.get('stopped-on-request')?.sentence}

\`starling status db-1\` and the incident's report add the remedy. The web UI shows the reason beside the note, and the API
has its name in \`quietReasons\`. A note is still named in a message if it causes harm that alerts.

If the finding is no note, or is not listed, look for your case here:

${table(
  ['What you see', 'Why', 'What to do'],
  [
    [
      'No finding',
      'The fault is too new, or nothing watches it.',
      '[`starling doctor`](../operate/doctor.md) lists what is not watched. [Add a check](../detect/services.md) or [a rule](../alert/rules.md).',
    ],
    [
      '"silenced until"',
      'A [silence or a weekly window](../alert/silences.md) covers the finding or its cause.',
      '`starling silence list` names the silence. What is still wrong at its end is announced.',
    ],
    [
      '"muted for good"',
      'A [mute](../alert/stop-messages.md#mute-a-finding-for-good) of the policy covers the finding.',
      'Run `starling mute remove NAME`.',
    ],
    [
      '"Acknowledged by"',
      'An [acknowledgement](../alert/stop-messages.md#acknowledge-an-incident) stops the reminders, but not new harm or the end.',
      'Withdraw it with `starling ack ID --withdraw`.',
    ],
    [
      'The finding is listed under "Affected"',
      'One outage sends one message, which is about [the whole incident](../investigate/incidents.md).',
      'Look for the message about the incident.',
    ],
    [
      'The finding is new, or comes and goes',
      'A message [waits briefly](../alert/notifications.md#when-a-message-is-sent) for its cause, and longer if the problem flaps.',
      'Wait for the message.',
    ],
    [
      'Another receiver got the message',
      "The receiver's [route](../alert/routes.md) does not match the incident.",
      '`starling notify test --dry-run` shows who gets what.',
    ],
    [
      'No receiver gets anything',
      'No running node has a receiver, or [deliveries fail](../alert/delivery.md).',
      'Run `starling notify test`, and look for the findings `no-sender` and `notifications-failing`.',
    ],
  ],
)}`;

export function noMessagePage(): string {
  const parts = Object.entries(sections).flatMap(([name, [title, text]]) => {
    const rows = [...quietReasons]
      .filter(([, reason]) => reason.class === name)
      .map(([key, reason]) => [code(key), reason.sentence, ...longestWaitOf(reason), reason.remedy]);
    const head = ['Reason', 'Why', ...(name === 'waiting' ? ['At most'] : []), 'What to do'];
    return [`## ${title}`, text, table(head, rows)];
  });
  return page('Why did I get no message?', [introduction, ...parts].join('\n\n'));
}

function longestWaitOf(reason: QuietReason): string[] {
  if (reason.class !== 'waiting') return [];
  return [reason.maxMs % 60_000 === 0 ? `${reason.maxMs / 60_000} min` : `${reason.maxMs / 1_000} s`];
}
