/**
 * Keeps two senders from taking different channels for one receiver because their checksums are equal (PROTOCOL 4.10).
 *
 * A checksum has only 8 bits, so that it confirms no guessed address. A sender therefore compares its address with the
 * address of the sender that has the same checksum and the next lower id (address-comparison.ts). If the addresses
 * differ, the sender raises its checksum by one, and compares again there. All senders of one address thus arrive at one
 * checksum, which senders of release 0.10.0 understand too.
 *
 * When in doubt, the addresses count as different, because a repeated message does less harm than a lost message.
 *
 * @clause 4.10 Conflicts of checksums
 * A sender compares each unnamed address with the destination of the same server and checksum that the sender with the
 * next lower id has. If the addresses differ, it raises its checksum modulo 256 to the next value that none of its own
 * destinations has, and compares again. It skips an absent sender that it has not compared with, and up to two senders
 * that do not understand the question. If it skips all senders of a checksum that it has left, it does not return to
 * that checksum. The address of a running sender that has left five questions unanswered counts as different until an
 * answer.
 */
import type { NodeStatus } from '@starling/contract';
import { BoundedMap, type EngineEvent, type NodeId, type QuestionId, TokenBucket } from '@starling/gossip';
import type { KnownNetwork } from '@starling/telemetry/feature';
import type { Needs } from '../../core/feature/needs.ts';
import { receiptLimits, receiptsKind } from '../common/receipts-record.ts';
import {
  answerComparison,
  type Comparison,
  decodeComparisonQuestion,
  startComparison,
  type Verdict,
} from './address-comparison.ts';
import { serverOf, type Sink } from './addresses.ts';
import { addresseesOf } from './recipients.ts';
import type { StoredState } from './stored-state.ts';

interface Context extends Needs<'clock' | 'questions'> {
  readonly self: { readonly id: NodeId };
  readonly network: Pick<KnownNetwork, 'asOf' | 'statuses' | 'record' | 'onRecord'>;
}

interface OwnSink extends Sink {
  checksum: number;
  readonly configuredChecksum: number;
}

/** An unnamed destination of a sender with a lower id. */
interface OtherSink extends Pick<Sink, 'name' | 'checksum'> {
  readonly sender: NodeStatus;
}

/** The state of the comparison of one own address with one other address. */
interface Inquiry {
  verdict?: Verdict | undefined;
  attempts: number;
  retryAtMs: number;
}

const timeoutMs = 4_000;
const retryMs = { first: 5_000, longest: 300_000 } as const;
/** A sender of release 0.10.0 cannot compare, so the next senders are asked in its place, up to this number. */
const maxAskedSenders = 3;
/** With this question, a running sender has left five questions unanswered for 155 s. Its address then counts as different. */
const doubtfulAttempt = 6;
/** Each answer lets the asker test one guessed address. An honest sender asks once per address after each start. */
const answerRate = { perSecond: 1 / 60, burst: 32 } as const;
const maxInquiries = 1_024;
/** The questions about series have the positive tickets below this number, and the handover has the negative tickets. */
const firstTicket = 2 ** 48;
const checksumCount = receiptLimits.maxChecksum + 1;

export class ChecksumConflicts {
  /** The destinations of this sender, each with its present checksum. */
  readonly sinks: readonly OwnSink[];
  readonly #context: Context;
  readonly #inquiries = new BoundedMap<string, Inquiry>(maxInquiries);
  readonly #open = new Map<number, { readonly inquiry: Inquiry; readonly comparison: Comparison }>();
  readonly #answerBudgets = new BoundedMap<NodeId, TokenBucket>(maxInquiries);
  #nextTicket = firstTicket;
  #isDue = true;

  constructor(context: Context, sinks: readonly Sink[], { checksums = {}, configuredChecksums = {} }: StoredState) {
    this.#context = context;
    this.sinks = sinks.map((sink) => {
      const { name, checksum: configuredChecksum = 0 } = sink;
      const raised = configuredChecksums[name] === configuredChecksum ? checksums[name] : undefined;
      return { ...sink, configuredChecksum, checksum: raised ?? configuredChecksum };
    });
    context.network.onRecord(receiptsKind, () => (this.#isDue = true));
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'question-received') this.#answer(event.question, event.payload);
    if (event.type === 'member-changed') this.#isDue = true;
    if (event.type === 'question-ended') this.#open.delete(event.ticket);
    if (event.type !== 'answer-received') return;
    const open = this.#open.get(event.ticket);
    if (open !== undefined) open.inquiry.verdict ??= open.comparison.verdictOf(event.payload);
  }

  /** Asks the questions that are due, and returns true if a checksum has changed. Call this method every few seconds. */
  update(): boolean {
    const unnamed = this.sinks.filter(({ isNamed }) => isNamed !== true);
    if (!this.#isDue || unnamed.length === 0 || this.#context.network.asOf().catchingUpSince !== undefined)
      return false;
    this.#isDue = false;
    const others = this.#sinksOfLowerSenders();
    let hasChanged = false;
    for (const sink of unnamed) {
      const checksum = this.#findChecksum(
        sink,
        others.filter((other) => serverOf(other) === serverOf(sink)),
      );
      hasChanged ||= checksum !== undefined && checksum !== sink.checksum;
      sink.checksum = checksum ?? sink.checksum;
    }
    return hasChanged;
  }

  /** The destinations of the nearest sender come first. */
  #sinksOfLowerSenders(): OtherSink[] {
    const { network, self } = this.#context;
    const lower = network.statuses().filter(({ id }) => id < self.id);
    return lower
      .sort((a, b) => (a.id < b.id ? 1 : -1))
      .flatMap((sender) => {
        const record = network.record(receiptsKind, sender.id);
        const sinks = record === undefined ? [] : addresseesOf(record);
        return sinks.flatMap(({ name, checksum, isNamed }) => (isNamed === true ? [] : { name, checksum, sender }));
      });
  }

  /** Returns the first checksum that no other address has, or undefined while an answer is awaited. */
  #findChecksum(sink: OwnSink, others: readonly OtherSink[]): number | undefined {
    const siblings = this.sinks.filter((own) => own !== sink && serverOf(own) === serverOf(sink));
    const raisedBy = (sink.checksum - sink.configuredChecksum + checksumCount) % checksumCount;
    for (let step = 0; step < checksumCount; step++) {
      const checksum = (sink.configuredChecksum + step) % checksumCount;
      if (siblings.some((own) => own.checksum === checksum || own.configuredChecksum === checksum)) continue;
      const holders = others.filter((other) => other.checksum === checksum);
      if (holders.length === 0) return checksum;
      const verdict = this.#compare(sink, holders);
      if (verdict === undefined) return undefined;
      // A sender that has left a checksum returns to its holders only if they prove to have the same address.
      if (verdict === 'equal' || (verdict === 'unable' && step >= raisedBy)) return checksum;
    }
    return sink.checksum;
  }

  /** Returns the verdict of the nearest holder of a checksum that can compare, or undefined while its answer is awaited. */
  #compare(sink: OwnSink, holders: readonly OtherSink[]): Verdict | undefined {
    let unableCount = 0;
    for (const holder of holders) {
      const key = JSON.stringify([sink.name, holder.name, holder.sender.id, holder.sender.incarnation]);
      const inquiry = this.#inquiries.get(key) ?? { attempts: 0, retryAtMs: Number.NEGATIVE_INFINITY };
      // The verdict about an absent sender stays, so that an outage changes no checksum.
      if (inquiry.verdict === undefined && holder.sender.state !== 'alive') continue;
      this.#inquiries.set(key, inquiry);
      if (inquiry.verdict === undefined) {
        this.#isDue = true;
        this.#ask(inquiry, sink, holder);
        return inquiry.attempts >= doubtfulAttempt ? 'different' : undefined;
      }
      if (inquiry.verdict !== 'unable') return inquiry.verdict;
      if (++unableCount === maxAskedSenders) break;
    }
    return 'unable';
  }

  #ask(inquiry: Inquiry, sink: Sink, { name, sender }: OtherSink): void {
    const { clock, questions } = this.#context;
    const nowMs = clock.now().monotonicMs;
    if (nowMs < inquiry.retryAtMs) return;
    inquiry.retryAtMs = nowMs + Math.min(retryMs.longest, retryMs.first * 2 ** inquiry.attempts++);
    const comparison = startComparison(sink.url(), name);
    const ticket = this.#nextTicket++;
    this.#open.set(ticket, { inquiry, comparison });
    questions.ask({ ticket, nodes: [sender.id], payload: comparison.question, timeoutMs });
  }

  /** Each answer tests one address, so only a member that has published a destination on the same server gets an answer. */
  #answer(id: QuestionId, payload: Uint8Array): void {
    const { clock, network, questions } = this.#context;
    const question = decodeComparisonQuestion(payload);
    const sink = this.sinks.find(({ name }) => name.slice(0, receiptLimits.maxSinkNameBytes) === question?.name);
    if (question === null || sink === undefined || sink.isNamed === true) return;
    if (network.record(receiptsKind, id.asker)?.sinks.some((other) => serverOf(other) === serverOf(sink)) !== true)
      return;
    const nowMs = clock.now().monotonicMs;
    const budget = this.#answerBudgets.get(id.asker) ?? new TokenBucket(answerRate.perSecond, answerRate.burst, nowMs);
    this.#answerBudgets.set(id.asker, budget);
    if (!budget.tryTake(1, nowMs)) return;
    const answer = answerComparison(question, sink.url());
    if (answer !== null) questions.answer(id, answer);
  }
}
