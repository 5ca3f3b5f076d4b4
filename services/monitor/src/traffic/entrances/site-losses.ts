/**
 * Gives each site that is not watched its start, and notices which of these sites were watched before. A site that has left
 * a readable declaration was removed by its owner. A site that is still declared, or that has vanished at the moment when its
 * server's configuration became unreadable, is lost.
 */
import { gapReasonOf } from '@starling/monitor/api';
import { lossDelayMs } from '@starling/telemetry/records';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { DeclaredSites } from '../../records/entrances/declaration.ts';
import type { Entrance, UnwatchedSite } from '../../records/entrances/record.ts';

type Site = Pick<Entrance, 'name' | 'declaredBy'>;
/** One object stands for one loss from its start to its end, so that its timer finds it after a change of the reason. */
type LostSite = { -readonly [Name in keyof UnwatchedSite]: UnwatchedSite[Name] };
type Surroundings = Pick<FeatureContext, 'clock' | 'scheduler'>;

export class SiteLosses {
  readonly #surroundings: Surroundings;
  readonly #onConfirmed: () => void;
  /** The sites that were watched and no longer are, by name. */
  readonly #lost = new Map<string, LostSite>();
  #startsMs: ReadonlyMap<string, number | undefined>;
  /** The servers whose configuration was not read whole at the last update. */
  #unreadServers: ReadonlySet<string>;

  /** @param saved the sites that were not watched when the node last stopped */
  constructor(surroundings: Surroundings, saved: readonly UnwatchedSite[], onConfirmed: () => void) {
    this.#surroundings = surroundings;
    this.#onConfirmed = onConfirmed;
    this.#startsMs = new Map(saved.map((site) => [keyOf(site), site.sinceMs]));
    this.#unreadServers = unreadServersOf(saved);
    for (const site of saved) if (site.loss !== undefined) this.#lost.set(site.name, { ...site });
    this.#confirmLater([...this.#lost.values()].filter(({ loss }) => loss === 'pending'));
  }

  /** @param watched the sites that had worked and were requested until now */
  update(watched: readonly Site[], { declarations, unwatched }: DeclaredSites): void {
    const declared = new Set(declarations.map(({ name }) => name));
    const reasons = new Map(unwatched.map(({ name, reason }) => [name, reason]));
    const unreadServers = unreadServersOf(unwatched);
    const lossReasonOf = ({ name, declaredBy }: Site, mayBeHidden: boolean): UnwatchedSite['reason'] | undefined => {
      const reason = reasons.get(name) ?? (mayBeHidden && unreadServers.has(declaredBy) ? 'unreadable' : undefined);
      return declared.has(name) || reason === undefined || gapReasonOf(`site-${reason}`).class !== 'fault'
        ? undefined
        : reason;
    };
    for (const [name, site] of this.#lost) {
      const reason = lossReasonOf(site, true);
      if (reason === undefined) this.#lost.delete(name);
      else site.reason = reason;
    }
    const begun = watched.flatMap(({ name, declaredBy }): UnwatchedSite | [] => {
      // Many configurations are never read whole, and their owners delete sites too.
      const reason = lossReasonOf({ name, declaredBy }, !this.#unreadServers.has(declaredBy));
      return reason === undefined || this.#lost.has(name) ? [] : { name, declaredBy, reason, loss: 'pending' };
    });
    for (const site of begun) this.#lost.set(site.name, site);
    this.#confirmLater(begun);
    this.#unreadServers = unreadServers;
  }

  /** Returns the given sites with their starts. The lost sites come first, so that a full list cannot end their warning. */
  annotate(unwatched: readonly UnwatchedSite[]): UnwatchedSite[] {
    const nowMs = Math.round(this.#surroundings.clock.now().wallMs);
    const sites = [...this.#lost.values(), ...unwatched.filter(({ name }) => !this.#lost.has(name))].map((site) => ({
      ...site,
      sinceMs: this.#startsMs.get(keyOf(site)) ?? nowMs,
    }));
    this.#startsMs = new Map(sites.map((site) => [keyOf(site), site.sinceMs]));
    return sites;
  }

  #confirmLater(sites: readonly LostSite[]): void {
    if (sites.length === 0) return;
    this.#surroundings.scheduler.after(lossDelayMs, () => {
      // A site that has returned and was lost again has another object, with a timer of its own.
      for (const site of sites) site.loss = 'confirmed';
      this.#onConfirmed();
    });
  }
}

function keyOf({ name, declaredBy }: Site): string {
  return `${name} ${declaredBy}`;
}

function unreadServersOf(unwatched: readonly UnwatchedSite[]): ReadonlySet<string> {
  return new Set(unwatched.flatMap(({ reason, declaredBy }) => (reason === 'unreadable' ? declaredBy : [])));
}
