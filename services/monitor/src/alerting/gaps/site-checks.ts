/** Relates the declared sites to the checks of the policy: a check closes a gap of its site, and a public name should have one. */
import { type GapInfo, gapReasonOf } from '@starling/monitor/api';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import { isDomainName, isPublicDomainName } from '../../records/entrances/public-name.ts';
import type { Gap } from './gap.ts';

type ProposedCheck = NonNullable<GapInfo['check']>;

/** With its suffix, the name of a proposed check has at most 63 characters. */
const maxNameLength = 56;

export class SiteChecks {
  readonly #checkedHosts: readonly string[];
  readonly #entrances: readonly AgreedEntrance[];
  readonly #isRequestedOutside: (entrance: AgreedEntrance) => boolean;

  constructor(
    checks: readonly { readonly url: string }[],
    entrances: readonly AgreedEntrance[],
    isRequestedOutside: (entrance: AgreedEntrance) => boolean,
  ) {
    const urls = checks.filter(({ url }) => /^https?:/i.test(url) && URL.canParse(url));
    this.#checkedHosts = urls.map(({ url }) => new URL(url).hostname);
    this.#entrances = entrances;
    this.#isRequestedOutside = isRequestedOutside;
  }

  /** Returns the gap as accepted if a check covers its site, and otherwise with the check that would cover the site. */
  applyTo(gap: Gap): Gap {
    if (gap.state !== 'open' || gapReasonOf(gap.reason).isClosedByCheck !== true) return gap;
    const host = hostOf(gap.subject);
    if (this.#isChecked(host))
      return { ...gap, state: 'accepted', remedy: 'Only the checks of the policy watch this. Give each site a check.' };
    // The request of a plain check could start a job on a site that only its own machine may call.
    return isDomainName(host) && gap.reason !== 'site-local-site' ? { ...gap, check: this.#propose(host) } : gap;
  }

  /** Returns a check for each public name that only the probes inside the network request. */
  get advice(): ProposedCheck[] {
    const unchecked = this.#entrances.filter((entrance) => entrance.hasWorked && !this.#isRequestedOutside(entrance));
    const hosts = new Set(unchecked.map(({ facts }) => hostOf(facts.name)));
    return [...hosts]
      .filter((host) => isPublicDomainName(host) && !this.#isChecked(host))
      .map((host) => this.#propose(host));
  }

  /** Only the owner knows the names behind a pattern, a port or a router, so any check of a site counts for such a subject. */
  #isChecked(host: string): boolean {
    if (isDomainName(host)) return this.#checkedHosts.includes(host);
    return this.#checkedHosts.some((checked) => !host.startsWith('*.') || checked.endsWith(host.slice(1)));
  }

  #propose(host: string): ProposedCheck {
    const facts = this.#entrances.find((entrance) => hostOf(entrance.facts.name) === host)?.facts;
    const url = `${facts?.usesTls === false ? 'http' : 'https'}://${facts?.name ?? host}`;
    return { name: `${host.slice(0, maxNameLength)}-public`, url };
  }
}

/** The name of a site is its host name or its machine and port, followed by a path. */
function hostOf(siteName: string): string {
  return siteName.replace(/\/.*/, '').toLowerCase();
}
