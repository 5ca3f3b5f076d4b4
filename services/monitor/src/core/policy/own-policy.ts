/**
 * Decides which policy is in force on this node: the policy file if that file has content, and otherwise the signed
 * policy.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Result } from '@starling/gossip/format';
import type { FeatureContext } from '../feature/feature.ts';
import { zoneRulesDigestOf } from '../../platform/time-zones.ts';
import type { LastGoodFile } from './last-good-file.ts';
import { policyVersionOf } from './packing.ts';
import { applyPolicy, hasContent, type Policy, type PolicyInForce, policySections, readPolicy } from './policy.ts';
import { type Loss, type PolicyStatus, policyStatusKind } from './record.ts';

type Source = PolicyInForce['source'];
type Abilities = Pick<PolicyStatus, 'watchesFile' | 'runsChecks' | 'requestsPublicSites'>;

interface Received {
  /** The version of the policy text that was received last, even if that text is invalid. */
  readonly version: string;
  /** The last policy that was received and could be used; null if there is none. */
  readonly policy: Policy | null;
  readonly error: string;
}

const nothingReceived: Received = { version: '', policy: null, error: '' };

/** A removed operator key may have been stolen, so the sections of its policy that hold messages back end with the key. */
const lapsedSections: Partial<Policy> = {
  missing: policySections.missing.empty,
  mutes: policySections.mutes.empty,
  routes: policySections.routes.empty,
  windows: policySections.windows.empty,
};

export class OwnPolicy {
  readonly #context: Pick<FeatureContext, 'self' | 'publish' | 'log' | 'clock'>;
  readonly #abilities: Abilities;
  readonly #lastGoodFile: LastGoodFile | undefined;
  readonly #received: Record<Source, Received> = { signed: nothingReceived, file: nothingReceived };
  #inForce: { readonly policy: Policy; readonly labels: object; readonly result: PolicyInForce } | null = null;
  #published: PolicyStatus | null = null;
  #losses: readonly Loss[] = [];
  #reading: Promise<unknown> = Promise.resolve();

  constructor(
    context: Pick<FeatureContext, 'self' | 'publish' | 'log' | 'clock'>,
    abilities: Abilities,
    lastGoodFile?: LastGoodFile,
  ) {
    this.#lastGoodFile = lastGoodFile;
    this.#context = context;
    this.#abilities = abilities;
    // Other nodes must learn of this consent even in a network without a policy.
    if (abilities.requestsPublicSites === true) this.#publishStatus('signed');
  }

  /**
   * Returns the policy in force, or null. The result is the same object until the policy or this node's labels change.
   */
  current(): PolicyInForce | null {
    const source = this.#source;
    const { policy } = this.#received[source];
    if (policy === null) return null;
    const { name } = this.#context.self;
    const labels = this.#context.self.labels();
    if (this.#inForce?.policy !== policy || this.#inForce.labels !== labels)
      this.#inForce = { policy, labels, result: applyPolicy(policy, source, { name, labels }) };
    return this.#inForce.result;
  }

  status(): PolicyStatus {
    const policy = this.current();
    const { version, error } = this.#received[this.#source];
    return {
      ...this.#abilities,
      source: policy?.source ?? 'none',
      received: version,
      applied: policy?.version ?? '',
      error: this.#received.file.error || error,
      ...(this.#losses.length > 0 && { losses: this.#losses }),
    };
  }

  setLosses(losses: readonly Loss[]): void {
    if (isDeepStrictEqual(losses, this.#losses)) return;
    this.#losses = losses;
    this.#publishStatus(this.#source);
  }

  /** Takes a new policy text, or the error from reading it. Texts are applied in the order of the calls. */
  receive(source: Source, content: Result<string>, isLapsed = false): Promise<void> {
    const applied = this.#reading.then(() => this.#apply(source, content, isLapsed));
    this.#reading = applied.catch(() => undefined);
    return applied;
  }

  /**
   * A local policy file takes precedence over a policy from `starling apply`, but only if the file is not empty. The
   * Helm chart always mounts a file, even if the user has configured no policy.
   */
  get #source(): Source {
    const { policy } = this.#received.file;
    return policy !== null && hasContent(policy) ? 'file' : 'signed';
  }

  /** With these digests, `starling apply` finds senders that would open a window at another time. */
  #zoneRules(): Pick<PolicyStatus, 'zoneRules'> {
    const zones = [...new Set(this.current()?.windows.map(({ timeZone }) => timeZone))];
    if (zones.length === 0) return {};
    const fromMs = Math.floor(this.#context.clock.now().wallMs);
    return { zoneRules: { fromMs, digests: zones.map((zone) => zoneRulesDigestOf(zone, fromMs)) } };
  }

  async #apply(source: Source, content: Result<string>, isLapsed: boolean): Promise<void> {
    const read = content.ok ? await readPolicy(content.value) : content;
    const error = read.ok ? read.value.errors.join('; ') : read.reason;
    const lastGood = source === 'file' ? this.#lastGoodFile : undefined;
    if (read.ok && error === '') lastGood?.store(read.value);
    const previous = this.#received[source].policy ?? (error === '' ? null : await lastGood?.load()) ?? null;
    // A policy may contain invalid rules or checks. A local file with such errors is used only if there is no earlier
    // policy to fall back on. A policy from `starling apply` is always used, and its invalid items are skipped. That
    // policy was validated before it was signed, so these items must need a newer release.
    const isUsable = read.ok && (error === '' || source === 'signed' || previous === null);
    this.#received[source] = {
      version: policyVersionOf(content.ok ? content.value : content.reason),
      policy: isUsable ? { ...read.value, ...(isLapsed && lapsedSections) } : previous,
      error,
    };
    this.#publishStatus(source);
  }

  #publishStatus(source: Source): void {
    const status = this.status();
    if (isDeepStrictEqual(status, this.#published)) return;
    const { publish, log } = this.#context;
    publish(policyStatusKind, { ...status, ...this.#zoneRules() }, { isUrgent: true });
    if (status.error !== '') log.warn({ source, reason: status.error }, 'The policy cannot be applied in full');
    if (status.applied !== (this.#published?.applied ?? ''))
      log.info({ source: status.source, version: status.applied }, 'Policy applied');
    this.#published = status;
  }
}
