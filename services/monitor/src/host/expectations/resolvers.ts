/**
 * Probes the name servers of /etc/resolv.conf. Name servers that stop answering are an absence in the ledger. Name
 * servers that lose queries, are slow, or resolve only internal names are published as `ResolverHealth`.
 */
import type { Task } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { NodeServices } from '../../core/feature/needs.ts';
import { scanJitterMs } from '../../machine/machine.ts';
import { ifUnread } from '@starling/telemetry/machine';
import { type DnsResult, dnsRetryMs } from '../../platform/probes/dns.ts';
import { parseResolvConf } from '../../platform/probes/resolv-conf.ts';
import { Sustained } from '../../platform/sustained.ts';
import { Attempts, raisedIntervalMs } from '../../core/verdicts/attempts.ts';
import { OwnDelay } from '../../core/verdicts/own-delay.ts';
import { goodQuality, hasLevelChanged } from '../../core/verdicts/quality.ts';
import { earnMs, type Entry, type Sighting } from './ledger.ts';
import type { Observer } from './observer.ts';
import { type ResolverHealth, resolverHealthKind } from './resolver-health.ts';

export interface ResolverContext extends Pick<FeatureContext, 'machine' | 'clock' | 'scheduler' | 'publish'> {
  readonly probes: Pick<NodeServices['probes'], 'queryDns'>;
}

/**
 * The names that test DNS. They have different operators and top-level domains, so that the failure of one foreign
 * domain is no finding. The answer "no such name" counts as success, so the test also passes without internet access.
 */
const publicNames = ['example.com', 'a.root-servers.net'];
/** How long the second name takes the place of a first name that has failed. */
const secondNameMs = 3_600_000;
const probeIntervalMs = 60_000;
const retryIntervalMs = 15_000;
const publicFailureDelays = { forMs: 60_000 } as const;
/**
 * The display name for DNS servers that answer but do not resolve public host names, as in a network without internet
 * access. Such servers count as faulty only if they stop answering.
 */
const internalResolvers = 'internal resolvers';

interface Answer {
  /** Which names the name servers resolve. */
  readonly reach: 'public' | 'internal' | 'none';
  /** Why the first name failed; empty if the name was resolved. */
  readonly reason: string;
  /** True if a name server has refused the first name. */
  readonly isRefused?: boolean;
  /** True if the name server that answered needed the repetition of the query. */
  readonly isLate?: boolean;
}

export class ResolverObserver implements Observer {
  readonly kind = 'dns';
  /** Set `ownDelay.isOverloaded` with each measurement of the machine. */
  readonly ownDelay: OwnDelay;
  readonly #context: ResolverContext;
  readonly #attempts = new Attempts();
  readonly #publicFailure = new Sustained();
  /** Until this time the second name is asked first. Resolvers cache that name for days, so it hides a lost upstream. */
  #prefersSecondNameUntilMs = Number.NEGATIVE_INFINITY;
  #answer: Answer = { reach: 'public', reason: '' };
  #expectsPublicNames = false;
  #published: ResolverHealth = { quality: goodQuality, publicFailure: null };
  #nextProbeMs = Number.NEGATIVE_INFINITY;
  #extraProbe: Task | undefined;

  constructor(context: ResolverContext) {
    this.#context = context;
    this.ownDelay = new OwnDelay(context);
  }

  async observe(known: readonly Readonly<Entry>[], nowMs: number): Promise<Sighting[] | null> {
    if (nowMs + scanJitterMs < this.#nextProbeMs) return null;
    this.#expectsPublicNames = known.some(({ name, state }) => name === 'resolvers' && state === 'working');
    const isResolvingExpected = known.some(({ name, state }) => name === 'resolvers' && state !== 'new');
    const { reach, isRefused = false } = await this.#probe();
    const sighting = (name: string, neededMs: number): Sighting => ({ name, earnMs: neededMs, fault: null });
    const isInternal = !isResolvingExpected && (reach === 'internal' || (reach === 'none' && isRefused));
    const isRetry = reach !== 'public' && !isInternal && known.length > 0;
    this.#nextProbeMs = nowMs + (isRetry ? retryIntervalMs : probeIntervalMs);
    if (isInternal) return [sighting(internalResolvers, earnMs.managed)];
    // One more lost query of unreliable name servers does not suggest that they are dead.
    if (reach === 'none') return this.#attempts.quality.unreliable === null ? [] : null;
    // DNS servers that used to refuse public host names may have begun to resolve them. The new item "resolvers" is
    // monitored only after it has worked for a while, so keep the item "internal resolvers" until then.
    const wasInternal = known.some(({ name }) => name === internalResolvers);
    const internal = sighting(internalResolvers, isResolvingExpected ? earnMs.never : earnMs.managed);
    return [sighting('resolvers', earnMs.managed), ...(wasInternal ? [internal] : [])];
  }

  hurry(): void {
    this.#nextProbeMs = Number.NEGATIVE_INFINITY;
  }

  describeAbsence(): string {
    return this.#answer.reason || 'no answer';
  }

  /** Probes more often for a while, because another machine loses queries and may use the same name servers. */
  suspect(): void {
    if (this.#expectsPublicNames && this.#attempts.suspect()) this.#planExtraProbe();
  }

  async #probe(): Promise<Answer> {
    const { clock } = this.#context;
    this.#extraProbe?.cancel();
    const start = clock.now();
    const wasLate = this.#answer.isLate === true;
    const [answer, serviceTimeOf] = await this.ownDelay.during(() => this.#ask());
    this.#answer = answer;
    // An answer to the repeated query shows that the first query was lost. Late answers in a row show slowness instead.
    const hasFailed = answer.reason !== '' || (answer.isLate === true && !wasLate);
    const durationMs = serviceTimeOf(clock.now().monotonicMs - start.monotonicMs);
    this.#attempts.add({ hasFailed, durationMs }, start);
    this.#publicFailure.update(
      this.#expectsPublicNames && answer.reach === 'internal',
      start.wallMs,
      publicFailureDelays,
    );
    this.#publish();
    if (this.#expectsPublicNames) this.#planExtraProbe();
    return answer;
  }

  #planExtraProbe(): void {
    const { clock, scheduler } = this.#context;
    this.#extraProbe?.cancel();
    if (this.#attempts.takeExtraAttempt(clock.now()))
      this.#extraProbe = scheduler.after(raisedIntervalMs, () => this.#probe().catch(ifUnread));
  }

  #publish(): void {
    const { sinceMs, isFiring } = this.#publicFailure;
    const health: ResolverHealth = {
      quality: this.#expectsPublicNames ? this.#attempts.quality : goodQuality,
      publicFailure: sinceMs === null ? null : { isConfirmed: isFiring, sinceMs },
    };
    const before = this.#published;
    const hasPublicChange = before.publicFailure?.isConfirmed !== health.publicFailure?.isConfirmed;
    if (!hasPublicChange && !hasLevelChanged(before.quality, health.quality)) return;
    this.#published = health;
    this.#context.publish(resolverHealthKind, health, { isUrgent: true });
  }

  /** Asks the name servers in turn for one name, as the C library does. If all fail, asks them for the other names. */
  async #ask(): Promise<Answer> {
    const { machine, probes, clock } = this.#context;
    const { servers, searchDomains } = parseResolvConf(machine.read('/etc/resolv.conf'));
    const isSwapped = clock.now().monotonicMs < this.#prefersSecondNameUntilMs;
    const [name = '', otherName = ''] = isSwapped ? [...publicNames].reverse() : publicNames;
    const reasons = new Set<string>();
    let refusals = 0;
    for (const server of servers) {
      const startMs = clock.now().monotonicMs;
      const result = await probes.queryDns({ name, servers: [server] });
      if (result.ok || result.isAnswered)
        return { reach: 'public', reason: '', isLate: clock.now().monotonicMs - startMs >= dnsRetryMs };
      reasons.add(result.reason);
      refusals += Number(result.isRefused === true);
    }
    // Do not name the servers in the error, because addresses must not be revealed to other nodes.
    const reason = reasons.size === 0 ? '/etc/resolv.conf lists no name server' : [...reasons].join(', ');
    const isRefused = refusals > 0;
    if (isRefused && refusals === servers.length && !this.#expectsPublicNames)
      return { reach: 'none', reason, isRefused };
    const isResolved = async (wanted: string | undefined): Promise<boolean> => {
      const queries =
        wanted === undefined ? [] : servers.map((server) => probes.queryDns({ name: wanted, servers: [server] }));
      return (await Promise.all(queries)).some((result: DnsResult) => result.ok || result.isAnswered);
    };
    const [isPublic, isInternal] = await Promise.all([isResolved(otherName), isResolved(searchDomains[0])]);
    if (isPublic) this.#prefersSecondNameUntilMs = isSwapped ? 0 : clock.now().monotonicMs + secondNameMs;
    return { reach: isPublic ? 'public' : isInternal ? 'internal' : 'none', reason, isRefused };
  }
}
