/** `starling ack`: says that somebody works on an incident. */
import { printable } from '@starling/contract';
import { describeFinding } from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const ackCommand = defineCommand({
  name: 'ack',
  group: 'Every day',
  summary: 'acknowledge an incident, which stops its reminders',
  details: 'Its receivers get one message. They still get its end, a new cause, new harm and a relapse.',
  examples: ['ack db-1 --comment "Kim is restoring the backup"', 'ack 3fa2c41d-1798272000'],
  arguments: { name: { help: 'the id of an open incident, or the name of its machine or check', required: true } },
  flags: {
    comment: { value: 'text', help: 'for the other people on call; by default the present comment stays' },
    withdraw: { help: 'take the acknowledgement back' },
    ...jsonFlag,
    ...queryFlags,
  },
  async run({ name, comment, withdraw, json, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    const answer = await (withdraw
      ? api.ask('withdrawAcknowledgement', { name })
      : api.ask('acknowledge', { name, comment }));
    const result = withdraw ? 'No longer acknowledged' : 'Acknowledged';
    const lines = answer.causes.map((cause) => `${result}: ${printable(describeFinding(cause))}\n`);
    printResult(json, answer, lines.join(''));
    return commandExitCodes.done;
  },
});
