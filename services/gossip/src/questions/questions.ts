/** Connects the parts that ask members and relay their answers (PROTOCOL 7.7 to 7.11). */
import type { Outbox } from '../dissemination/outbox.ts';
import type { Context } from '../state/context.ts';
import { BackgroundQueue } from './background-queue.ts';
import { OwnQuestions } from './own-questions.ts';
import { QuestionRelay, type QuestionRelayListener } from './question-relay.ts';

export class Questions {
  readonly queue: BackgroundQueue;
  readonly relay: QuestionRelay;
  readonly own: OwnQuestions;

  constructor(context: Context, outbox: Outbox, onViolation: QuestionRelayListener['onViolation']) {
    this.queue = new BackgroundQueue(context, outbox);
    this.relay = new QuestionRelay(context, this.queue, {
      onAnswer: (...answer) => this.own.onAnswer(...answer),
      onViolation,
    });
    this.own = new OwnQuestions(context, (...question) => this.relay.ask(...question));
  }
}
