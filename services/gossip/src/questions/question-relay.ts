/**
 * Carries questions to the members, and their answers back (PROTOCOL 7.7 to 7.11).
 *
 * A question floods the links between nodes that have announced `asks`, and so finds its way around the others. Each
 * node remembers the peer that delivered the question first, and sends every answer to that peer. No node learns an address,
 * opens a connection or stores an answer. Each relay verifies both signatures, so a member can spend only its own quota.
 */
import { equalBytes, fromHex, type NodeId, toHex } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import type { Answer, Question } from '../format/message.ts';
import { signingInputOfExchange } from '../format/exchange.ts';
import type { QuestionId } from '../input.ts';
import { isProgramCertificate } from '../format/spiffe-id.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { PeerConnection } from '../state/peers.ts';
import { TokenBucket } from '../state/token-bucket.ts';
import { AskerQuota } from './asker-quota.ts';
import { approximateBytes, type BackgroundQueue } from './background-queue.ts';

export interface QuestionRelayListener {
  /** A verified answer to a question of this node has arrived. */
  onAnswer(number: number, origin: NodeId, payload: Uint8Array): void;
  onViolation(peer: PeerConnection, reason: string): void;
}

/** The way back of one question. */
interface Route {
  /** Null for a question of this node. */
  readonly back: { readonly peer: PeerConnection; readonly quota: AskerQuota } | null;
  /** The hexadecimal prefixes of the asked members; empty if all are asked. */
  readonly asked: ReadonlySet<string>;
  readonly answered: Set<NodeId>;
  readonly untilMs: number;
}

const prefixDigits = 16;
const unsigned = new Uint8Array(0);

export class QuestionRelay {
  readonly #context: Context;
  readonly #queue: BackgroundQueue;
  readonly #listener: QuestionRelayListener;
  /** Oldest first. The rate limits of questions bound its size. */
  readonly #routes = new Map<string, Route>();
  readonly #quotas = new WeakMap<Origin, AskerQuota>();
  /** The questions that are being verified, so that their copies from other peers cost no verification. */
  readonly #verifying = new Map<string, { readonly signed: Uint8Array; readonly signature: Uint8Array }>();
  readonly #allQuestions = new TokenBucket(limits.maxRelayedQuestionsPerSecond, limits.maxRelayedQuestionBurst, 0);

  constructor(context: Context, queue: BackgroundQueue, listener: QuestionRelayListener) {
    this.#context = context;
    this.#queue = queue;
    this.#listener = listener;
  }

  /** Signs and sends a question of this node. An empty list asks all members. */
  ask(number: number, asked: readonly Uint8Array[], payload: Uint8Array): void {
    const { selfBytes: asker, incarnation } = this.#context;
    const question: Question = { type: 'question', asker, incarnation, number, asked, payload, signature: unsigned };
    this.#sign(question, (signed) => this.#spread(signed, null));
  }

  /** Signs and sends the answer of this node, unless the question has expired or has its answer. */
  answer(id: QuestionId, payload: Uint8Array): void {
    const { config, selfBytes: origin } = this.#context;
    const route = this.#routeOf(id);
    const asker = fromHex(id.asker);
    if (asker === null || route === undefined || !awaits(route, config.self)) return;
    if (payload.length > limits.maxAnswerBytes) return this.#context.reportLimitReached('maxAnswerBytes');
    if ((route.back?.quota.answerBytes.available(this.#context.nowMs) ?? 0) < payload.length)
      return this.#context.reportLimitReached('maxAnswerBytesPerSecond');
    route.answered.add(config.self);
    const answer: Answer = { ...id, type: 'answer', origin, asker, payload, signature: unsigned };
    this.#sign(answer, (signed) => this.#sendBack(route, signed));
  }

  onQuestion(peer: PeerConnection, question: Question): void {
    const { origins, presentCount, config } = this.#context;
    const asker = origins.find(question.asker, 0);
    if (asker?.isPresent !== true || asker.isSelf || question.incarnation < asker.incarnation) return;
    // The margin allows for an asker that knows fewer members than this node.
    if (question.asked.length === 0 && presentCount > 2 * limits.maxAskedNodes) return;
    const quota = this.#quotaOf(asker);
    if (!this.#mayAdmit(question, quota)) return;
    const signed = signingInputOfExchange(config.clusterTag, question);
    const key = keyOf(idOf(question));
    const other = this.#verifying.get(key);
    if (other !== undefined && equalBytes(other.signed, signed) && equalBytes(other.signature, question.signature))
      return;
    this.#verifying.set(key, { signed, signature: question.signature });
    this.#verify(peer, question, signed, (isValid) => {
      this.#verifying.delete(key);
      if (isValid && this.#mayAdmit(question, quota)) this.#admit(question, { peer, quota });
    });
  }

  onAnswer(peer: PeerConnection, answer: Answer): void {
    const origin = this.#context.origins.find(answer.origin, 0);
    const route = this.#routeOf(idOf(answer));
    if (origin?.isPresent !== true || route === undefined || !awaits(route, origin.id)) return;
    // A program has no history to tell, and must not invent the past of a new node (PROTOCOL 3.8).
    if (answer.payload.length > 0 && isProgramCertificate(origin.credential.facts)) return;
    // Otherwise one greedy asker could make a relay verify the answers of all its peers, only to drop them.
    if (route.back !== null && route.back.quota.answerBytes.available(this.#context.nowMs) < approximateBytes(answer))
      return this.#context.reportLimitReached('maxAnswerBytesPerSecond');
    this.#verify(peer, answer, signingInputOfExchange(this.#context.config.clusterTag, answer), (isValid) => {
      if (!isValid || !awaits(route, origin.id)) return;
      route.answered.add(origin.id);
      if (route.back === null) this.#listener.onAnswer(answer.number, origin.id, answer.payload);
      else this.#sendBack(route, answer);
    });
  }

  #quotaOf(asker: Origin): AskerQuota {
    const quota = this.#quotas.get(asker) ?? new AskerQuota(this.#context.nowMs);
    this.#quotas.set(asker, quota);
    return quota;
  }

  #mayAdmit(question: Question, quota: AskerQuota): boolean {
    const { nowMs } = this.#context;
    if (!quota.isNew(question)) return false;
    if (quota.questions.available(nowMs) < 1) this.#context.reportLimitReached('maxQuestionsPerSecond');
    else if (this.#allQuestions.available(nowMs) < 1) this.#context.reportLimitReached('maxRelayedQuestionsPerSecond');
    else return true;
    return false;
  }

  #admit(question: Question, back: NonNullable<Route['back']>): void {
    const { nowMs, config } = this.#context;
    back.quota.markSeen(question);
    back.quota.questions.spend(1, nowMs);
    this.#allQuestions.spend(1, nowMs);
    if (awaits(this.#spread(question, back), config.self))
      this.#context.emit({ type: 'question-received', question: idOf(question), payload: question.payload });
  }

  /** Remembers the way back, and sends the question on. If all asked members are peers, no other peer gets it. */
  #spread(question: Question, back: Route['back']): Route {
    const { nowMs, peers, capabilities, config } = this.#context;
    for (const [key, { untilMs }] of this.#routes) if (untilMs <= nowMs) this.#routes.delete(key);
    const asked = new Set(question.asked.map((prefix) => toHex(prefix)));
    const route = { back, asked, answered: new Set<NodeId>(), untilMs: nowMs + limits.questionLifetimeMs };
    this.#routes.set(keyOf(idOf(question)), route);
    const capable = peers.connected().filter((peer) => capabilities.peerHas(peer, protocolCapabilities.asks));
    const askedPeers = capable.filter(({ id }) => asked.has((id ?? '').slice(0, prefixDigits)));
    const isSelfAsked = asked.has(config.self.slice(0, prefixDigits));
    const areAllNear = asked.size > 0 && askedPeers.length + Number(isSelfAsked) >= asked.size;
    const asker = toHex(question.asker);
    for (const peer of areAllNear ? askedPeers : capable)
      if (peer !== back?.peer && peer.id !== asker) this.#queue.add(peer, question);
    return route;
  }

  #sendBack({ back }: Route, answer: Answer): void {
    if (back === null) return;
    if (back.quota.answerBytes.tryTake(approximateBytes(answer), this.#context.nowMs))
      this.#queue.add(back.peer, answer);
    else this.#context.reportLimitReached('maxAnswerBytesPerSecond');
  }

  #routeOf(id: QuestionId): Route | undefined {
    const route = this.#routes.get(keyOf(id));
    return route !== undefined && route.untilMs > this.#context.nowMs ? route : undefined;
  }

  #sign<Signed extends Question | Answer>(message: Signed, onSigned: (signed: Signed) => void): void {
    const { requests, config } = this.#context;
    requests.sign(signingInputOfExchange(config.clusterTag, message), (signature) =>
      onSigned({ ...message, signature }),
    );
  }

  /** An honest peer has verified what it relays, so a false signature is a violation. */
  #verify(
    peer: PeerConnection,
    sent: Question | Answer,
    message: Uint8Array,
    onVerdict: (isValid: boolean) => void,
  ): void {
    const { quota } = peer;
    if (quota.pendingExchanges >= limits.maxPeerPendingExchanges) {
      this.#context.reportLimitReached('maxPeerPendingExchanges');
      return onVerdict(false);
    }
    quota.pendingExchanges += 1;
    const publicKey = sent.type === 'question' ? sent.asker : sent.origin;
    this.#context.requests.verifySignature({ publicKey, message, signature: sent.signature }, (isValid) => {
      quota.pendingExchanges -= 1;
      if (!isValid) this.#listener.onViolation(peer, `false signature of a ${sent.type}`);
      onVerdict(isValid);
    });
  }
}

function idOf({ asker, incarnation, number }: Question | Answer): QuestionId {
  return { asker: toHex(asker), incarnation, number };
}

function keyOf({ asker, incarnation, number }: QuestionId): string {
  return `${asker} ${incarnation} ${number}`;
}

/** Returns true if the member is asked, and has not answered yet. */
function awaits({ asked, answered }: Route, member: NodeId): boolean {
  return !answered.has(member) && (asked.size === 0 || asked.has(member.slice(0, prefixDigits)));
}
