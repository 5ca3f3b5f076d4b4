/**
 * Lets incidents and the past of sites and workloads outlast the machines (PROTOCOL 7.13).
 *
 * Every node derives that past from the gossip, and stores it as the state of a feature. So the loss of a machine loses
 * nothing, and needs no drain. Only a node that is new or was away lacks a part. Whenever a node finds its first peer or
 * returns from a long stall, it therefore fetches the copies of a few peers, and each feature merges these copies into its state.
 * Some states are also fetched when a split has healed. Nothing is sent at other times.
 */
import type { EngineEvent, NodeId } from '@starling/gossip';
import type { Task } from '@starling/runtime';
import type { FeatureContext, NoSettings, Provider } from '../feature/feature.ts';
import type { Needs } from '../feature/needs.ts';
import { formatState, type Heir, parseState, type StateDeclaration } from '../feature/state.ts';
import {
  decodePage,
  decodePageQuestion,
  encodePageQuestion,
  encodePages,
  noCopyAnswer,
  type Page,
  type PageQuestion,
  textOfPages,
} from './handover-payloads.ts';

export interface HandoverOptions extends Needs<'questions'> {
  readonly scheduler: Pick<FeatureContext['scheduler'], 'after'>;
  readonly isFirstRun: boolean;
  readonly log: Pick<FeatureContext['log'], 'warn'>;
}

interface SharedState {
  readonly declaration: StateDeclaration<unknown, unknown>;
  readonly heir: Heir<unknown>;
  /** True once this node has had the chance to learn the past, so that a lacking entry counts against that entry. */
  isSettled: boolean;
  /** The answers for the pages of this node's copy, while peers fetch that copy. */
  answers: Promise<readonly Uint8Array[]> | null;
}

type PageOfPeer = readonly [NodeId, Page];
/** A node fetches copies after it has found its first peer, and after a split has healed. */
type Occasion = 'join' | 'split';

/** The pause before each round. The later rounds make up for lost answers, and for first peers that were new themselves. */
const roundPausesMs = [2_000, 20_000, 120_000] as const;
const askedPeers = 6;
const maxCopies = 3;
/** Members that return within this time of the first member share its rounds. */
const sameSplitMs = 60_000;
const timeoutMs = 4_000;
/** A copy stays the same for this long, so that its pages fit together, and many questions cost one compression. */
const copyLifetimeMs = 15_000;

/** Gives a state a name that only the nodes of one cluster know, so that a peer in another cluster offers no copy. */
export function ofCluster<Value, Stored>(
  declaration: StateDeclaration<Value, Stored>,
  scope: string,
): StateDeclaration<Value, Stored> {
  return { ...declaration, name: `${declaration.name} ${scope}` };
}

export const handoverFeature: Provider<NoSettings, Needs<'questions'>, Needs<'handOver' | 'askPeersAgain'>> = {
  fallbacks: { handOver: () => undefined, askPeersAgain: () => undefined },
  start: (context) => {
    const handover = new Handover({ ...context, isFirstRun: context.self.isFirstRun === true });
    return {
      offers: {
        handOver: (declaration, heir) => handover.add(declaration, heir),
        askPeersAgain: () => handover.askAgain(),
      },
      onEvent: (event) => handover.onEvent(event),
      stop: () => handover.stop(),
    };
  },
};

export class Handover {
  readonly #options: HandoverOptions;
  readonly #states = new Map<string, SharedState>();
  readonly #peersByConnection = new Map<unknown, NodeId>();
  readonly #open = new Map<number, { readonly pages: Map<NodeId, Page>; readonly onEnded: () => void }>();
  /** These tickets are negative, because the questions about series use the positive tickets. */
  #lastTicket = 0;
  readonly #nextRounds = new Map<Occasion, Task>();
  #isSplitHealing = false;
  /** The incarnation of each failed member. A member that returns with that incarnation was behind a cut. */
  readonly #failedMembers = new Map<NodeId, number>();
  #isStopped = false;

  constructor(options: HandoverOptions) {
    this.#options = options;
  }

  add<Value, Stored>(declaration: StateDeclaration<Value, Stored>, heir: Heir<Value>): void {
    this.#states.set(declaration.name, { declaration, heir, isSettled: !this.#options.isFirstRun, answers: null });
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'peer-up') {
      if (this.#peersByConnection.size === 0) this.#scheduleRound('join', 0);
      this.#peersByConnection.set(event.connection, event.peer);
    }
    if (event.type === 'member-changed') this.#onMemberChanged(event);
    if (event.type === 'member-forgotten') this.#failedMembers.delete(event.origin);
    if (event.type === 'peer-down') this.#peersByConnection.delete(event.connection);
    if (event.type === 'question-ended') this.#open.get(event.ticket)?.onEnded();
    if (event.type === 'answer-received') {
      const page = decodePage(event.payload);
      if (page !== null) this.#open.get(event.ticket)?.pages.set(event.origin, page);
    }
    if (event.type !== 'question-received') return;
    const asked = decodePageQuestion(event.payload);
    if (asked === null) return;
    const { scheduler, questions } = this.#options;
    scheduler.after(0, async () => questions.answer(event.question, await this.#answerTo(asked)));
  }

  askAgain(): void {
    this.#scheduleRound('join', 0);
  }

  stop(): void {
    this.#isStopped = true;
  }

  #onMemberChanged({ origin, state, incarnation }: Extract<EngineEvent, { type: 'member-changed' }>): void {
    const wasBehindCut = state === 'alive' && this.#failedMembers.get(origin) === incarnation;
    if (state === 'failed') this.#failedMembers.set(origin, incarnation);
    else this.#failedMembers.delete(origin);
    if (!wasBehindCut || this.#isSplitHealing) return;
    this.#isSplitHealing = true;
    this.#options.scheduler.after(sameSplitMs, () => (this.#isSplitHealing = false));
    this.#scheduleRound('split', 0);
  }

  async #answerTo({ name, page }: PageQuestion): Promise<Uint8Array> {
    const state = this.#states.get(name);
    if (state?.answers === null) {
      state.answers = this.#pagesOf(state);
      this.#options.scheduler.after(copyLifetimeMs, () => (state.answers = null));
    }
    return (await state?.answers)?.[page] ?? noCopyAnswer;
  }

  async #pagesOf({ declaration, heir, isSettled }: SharedState): Promise<readonly Uint8Array[]> {
    const pages = encodePages(formatState(declaration, await heir.current()), isSettled) ?? [];
    if (pages.length === 0) this.#options.log.warn(`New nodes do not get the ${declaration.content}: too large`);
    return pages;
  }

  #scheduleRound(occasion: Occasion, round: number): void {
    this.#nextRounds.get(occasion)?.cancel();
    const pauseMs = roundPausesMs[round];
    if (pauseMs === undefined) return;
    const task = this.#options.scheduler.after(pauseMs, async () => {
      this.#scheduleRound(occasion, round + 1);
      for (const state of this.#states.values()) {
        const isDue = occasion === 'join' || state.heir.isMergedAfterSplit === true;
        if (isDue && state.heir.isWanted?.() !== false) await this.#inherit(state);
        if (occasion === 'join' && this.#peersByConnection.size > 0) state.heir.onAsked?.();
        state.isSettled ||= occasion === 'join' && round === roundPausesMs.length - 1;
      }
    });
    this.#nextRounds.set(occasion, task);
  }

  async #inherit(state: SharedState): Promise<void> {
    const { declaration, heir } = state;
    const fetched = await this.#fetchCopies(
      declaration.name,
      heir.isMergedAfterSplit === true ? askedPeers : maxCopies,
    );
    const copies: unknown[] = [];
    for (const [peer, pages] of fetched) {
      try {
        copies.push(parseState(declaration, textOfPages(pages, declaration.maxBytes)));
      } catch (error) {
        this.#options.log.warn({ peer, err: error }, `A peer's copy of the ${declaration.content} is unreadable`);
      }
    }
    // A lost page must not leave one peer to be believed alone.
    if (copies.length < (fetched.size > 1 ? 2 : 1) || this.#isStopped) return;
    heir.adopt(copies);
    if (state.isSettled) return;
    state.isSettled = [...fetched.values()].some(([first]) => first.isSettled);
    state.answers = null;
  }

  /** Resolves to the pages of each chosen peer. The copies of new peers count only if no other peer has a copy. */
  async #fetchCopies(name: string, count: number): Promise<Map<NodeId, [Page, ...Page[]]>> {
    // The latest peers are asked, since the first peer of every node is a seed.
    const peers = [...new Set(this.#peersByConnection.values())].slice(-askedPeers);
    const offers = await this.#askEach(peers.slice(0, count), { name, page: 0 });
    const isSettled = ([, page]: PageOfPeer): boolean => page.isSettled;
    if (offers.filter(isSettled).length < count)
      offers.push(...(await this.#askEach(peers.slice(count), { name, page: 0 })));
    const settled = offers.filter(isSettled);
    const chosen = (settled.length > 0 ? settled : offers).slice(0, count);
    const copies = new Map<NodeId, [Page, ...Page[]]>(chosen.map(([peer, first]) => [peer, [first]]));
    for (let page = 1; ; page++) {
      const unfinished = [...copies].flatMap(([peer, pages]) =>
        pages.length === page && page < pages[0].pageCount ? peer : [],
      );
      if (unfinished.length === 0) return copies;
      for (const [peer, next] of await this.#askEach(unfinished, { name, page })) copies.get(peer)?.push(next);
    }
  }

  /** Each peer gets a question of its own, because a peer floods the network with a question that names other nodes too. */
  async #askEach(peers: readonly NodeId[], question: PageQuestion): Promise<PageOfPeer[]> {
    const answers = await Promise.all(peers.map((peer) => this.#ask(peer, question)));
    return answers.flat();
  }

  #ask(peer: NodeId, question: PageQuestion): Promise<PageOfPeer[]> {
    if (this.#isStopped) return Promise.resolve([]);
    const pages = new Map<NodeId, Page>();
    const ticket = --this.#lastTicket;
    return new Promise((resolve) => {
      const onEnded = (): void => {
        this.#open.delete(ticket);
        resolve([...pages]);
      };
      this.#open.set(ticket, { pages, onEnded });
      this.#options.questions.ask({ ticket, nodes: [peer], payload: encodePageQuestion(question), timeoutMs });
    });
  }
}
