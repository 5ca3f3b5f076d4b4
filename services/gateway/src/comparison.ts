/**
 * Compares the view that is shown by default with the views of other targets. The nodes compare their views too, but in
 * a partition each side agrees within itself: only the gateway may reach both.
 */
import {
  compareNames,
  compileValidator,
  type Disagreement,
  type NodeSummary,
  type NodesResponse,
  paths,
  schemas,
} from '@starling/contract';
import type { GatewayPlugIn } from '@starling/http';
import { gatewayLimits } from './gateway-limits.ts';
import { sampleOf } from './sample-of.ts';
import { sidesOf } from './sides.ts';
import type { Target } from './target.ts';

export interface ComparisonOptions {
  readonly targets: { readonly all: readonly Target[] };
  /** The target that is shown by default. */
  readonly shown: () => Target;
  /** Nothing is compared while nobody watches. */
  readonly isWatched: () => boolean;
  readonly plugIn?: GatewayPlugIn | undefined;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  readonly onChanged: (disagreement: Disagreement | null) => void;
}

type ComparedNode = Pick<NodeSummary, 'id' | 'name' | 'state' | 'stateSinceSeconds'>;

/** The most sides of a partition that are described. */
const maxSides = 4;

export class Comparison {
  readonly #options: ComparisonOptions;
  readonly #isNodesResponse: (answer: unknown) => boolean;
  #disagreement: Disagreement | null = null;
  /** The targets whose nodes were compared last. */
  #own: Target | null = null;
  #other: Target | null = null;
  /** When the nodes may be compared again, on the clock of `performance.now()`. */
  #dueMs = 0;
  #requested: Promise<Disagreement | null> | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(options: ComparisonOptions) {
    this.#options = options;
    this.#isNodesResponse = compileValidator((options.plugIn?.api.schemas ?? schemas).nodesResponse);
    this.#schedule();
  }

  get disagreement(): Disagreement | null {
    return this.#disagreement;
  }

  /** Compares the views now, for a client without a stream. Requests that overlap share one comparison. */
  request(): Promise<Disagreement | null> {
    return (this.#requested ??= this.#compareOnce().finally(() => (this.#requested = null)));
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  #schedule(): void {
    if (this.#isStopped) return;
    this.#timer = setTimeout(
      () => void this.#compare().finally(() => this.#schedule()),
      gatewayLimits.compareIntervalMs,
    ).unref();
  }

  async #compare(): Promise<void> {
    const { targets, shown, isWatched, random } = this.#options;
    if (!isWatched()) return this.#report(null, null);
    const own = shown();
    const others = targets.all.filter((target) => target !== own && target !== this.#other);
    const asked = sampleOf(others, gatewayLimits.maxAskedTargets, random);
    // The known one first, so that the page keeps naming the same two nodes.
    if (this.#other !== null && this.#other !== own && targets.all.includes(this.#other)) asked.unshift(this.#other);
    const [ownDigest, ...digests] = await Promise.all([own, ...asked].map(digestOf));
    // The known one may miss one answer, so that the message does not blink.
    const other = asked.find(
      (target, i) => digests[i] !== ownDigest && (digests[i] !== null || target === this.#other),
    );
    if (typeof ownDigest !== 'string' || other === undefined) return this.#report(null, null);
    if (own === this.#own && performance.now() < this.#dueMs) return;
    this.#own = own;
    const { disagreement, nodeCount } = await this.#compareViews([
      own,
      other,
      ...targetsWithNewDigest(asked, digests, [ownDigest, digests[asked.indexOf(other)]]),
    ]);
    if (nodeCount === null) return this.#report(null, null);
    this.#dueMs = performance.now() + gatewayLimits.compareNodesIntervalMs * Math.max(1, nodeCount / 1_000);
    this.#report(other, disagreement);
  }

  async #compareOnce(): Promise<Disagreement | null> {
    const { targets, shown, random } = this.#options;
    const own = shown();
    const others = targets.all.filter((target) => target !== own);
    const asked = sampleOf(others, gatewayLimits.maxConnectionTargets, random);
    const [ownDigest, ...digests] = await Promise.all([own, ...asked].map(digestOf));
    const differing = targetsWithNewDigest(asked, digests, [ownDigest]);
    return differing.length === 0 ? null : (await this.#compareViews([own, ...differing])).disagreement;
  }

  /** Compares the view of the first target with the other views. `nodeCount` is null if there are no two views to compare. */
  async #compareViews(
    targets: readonly Target[],
  ): Promise<{ readonly disagreement: Disagreement | null; readonly nodeCount: number | null }> {
    const [own, ...answers] = await Promise.all(targets.slice(0, maxSides).map((target) => this.#viewOf(target)));
    const others = answers.filter((view) => view !== null);
    if (!own || others.length === 0) return { disagreement: null, nodeCount: null };
    const describeSide = this.#options.plugIn?.describeSide ?? (() => ({}));
    const found = others.map((other) => disagreementOf(own, other)).find((disagreement) => disagreement !== null);
    return {
      disagreement: found ? { ...found, sides: sidesOf([own, ...others], describeSide) } : null,
      nodeCount: own.nodes.length,
    };
  }

  async #viewOf(target: Target): Promise<(NodesResponse & { readonly name: string }) | null> {
    const answer = await target.read(paths.nodes);
    return this.#isNodesResponse(answer) ? { ...(answer as NodesResponse), name: target.name } : null;
  }

  #report(other: Target | null, disagreement: Disagreement | null): void {
    const hasChanged = disagreement !== null || this.#disagreement !== null;
    this.#other = other;
    this.#disagreement = disagreement;
    if (hasChanged && !this.#isStopped) this.#options.onChanged(disagreement);
  }
}

/** Returns one target for each digest that is not among the known digests. `digests` has the order of `targets`. */
function targetsWithNewDigest(
  targets: readonly Target[],
  digests: readonly (string | null)[],
  known: readonly (string | null | undefined)[],
): Target[] {
  const isNew = (digest: string | null = null, i: number): boolean =>
    digest !== null && !known.includes(digest) && digests.indexOf(digest) === i;
  return targets.filter((_, i) => isNew(digests[i], i));
}

async function digestOf(target: Target): Promise<string | null> {
  const self = await target.readSelf();
  if (self === null) return null;
  // Nodes without peers consider nobody failed, so their digests are equal although each node is a side of its own.
  return self.asOf.cutOffSince === undefined ? self.node.view : `cut off ${self.asOf.node}`;
}

interface ComparedView {
  /** The name of the target. */
  readonly name: string;
  readonly asOf: { readonly time: string };
  readonly nodes: readonly ComparedNode[];
}

/** The nodes that one of them sees and the other does not; null if there are none, or only for a moment. */
export function disagreementOf(own: ComparedView, other: ComparedView): Disagreement | null {
  const theirs = new Map(other.nodes.map((node) => [node.id, node]));
  const known = new Set(own.nodes.map(({ id }) => id));
  const pairs = [
    ...own.nodes.map((node) => [node, theirs.get(node.id)] as const),
    ...other.nodes.filter(({ id }) => !known.has(id)).map((node) => [undefined, node] as const),
  ];
  const groups = new Map<string, Disagreement['differences'][number]>();
  let [total, longestSeconds] = [0, 0];
  for (const [ours, their] of pairs) {
    if (isPresent(ours) === isPresent(their)) continue;
    const seconds = Math.min(...[ours, their].flatMap((node) => (node === undefined ? [] : [node.stateSinceSeconds])));
    if (seconds * 1_000 < gatewayLimits.minDisagreementMs) continue;
    total += 1;
    longestSeconds = Math.max(longestSeconds, seconds);
    const shownState = ours?.state ?? 'unknown';
    const otherState = their?.state ?? 'unknown';
    const { names = [] } = groups.get(`${shownState} ${otherState}`) ?? {};
    names.push((ours ?? their)?.name ?? '');
    groups.set(`${shownState} ${otherState}`, { shownState, otherState, count: names.length, names });
  }
  if (total === 0) return null;
  const differences = [...groups.values()].map((group) => ({
    ...group,
    names: group.names
      .map((name) => ({ name }))
      .sort(compareNames)
      .slice(0, schemas.disagreement.properties.differences.items.properties.names.maxItems)
      .map(({ name }) => name),
  }));
  const since = new Date(Date.parse(own.asOf.time) - longestSeconds * 1_000).toISOString();
  return { shown: own.name, other: other.name, since, total, differences };
}

/** The digests of the nodes contain the same ones. */
function isPresent(node: ComparedNode | undefined): boolean {
  return node?.state === 'alive' || node?.state === 'suspect';
}
