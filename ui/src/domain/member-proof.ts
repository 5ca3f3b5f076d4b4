/**
 * The evidence about one member: its signed records, and each difference between them and the gateway's other answers.
 * This module is loaded on demand, because it needs the code that reads certificates.
 */
import type { CertificateInfo, MetricInfo, RecordResponse, TrustResponse } from '@starling/contract';
import {
  type AlteredText,
  type AlteredValue,
  type Check,
  describeHistory,
  historyKeyOf,
  keyOfMetric,
  type Measurement,
  readHistory,
  SignatureChecker,
  type SignedBundle,
  SignedCurves,
  SignedMember,
  type SignedState,
} from '@starling/verification';
import { type ShownNode, steadyReadingsOf } from './network-view.ts';

/** Values as an answer of the gateway has them. */
export interface SentValues {
  readonly node: Measurement;
  readonly metrics: ReadonlyMap<string, MetricInfo>;
}

export type SentDescription = Pick<ShownNode, 'name' | 'version' | 'labels' | 'incarnation' | 'sequence'>;

export interface SignedValues {
  readonly node: SignedState;
  /** By the keys of `node.metrics`. Counters are rates. */
  readonly readings: ReadonlyMap<string, number | null>;
}

export interface Evidence {
  readonly checks: readonly Check[];
  readonly certificate: CertificateInfo | null;
  /** Null if a check has failed, or if the record is incomplete. */
  readonly signed: SignedValues | null;
  readonly curves: SignedCurves | null;
  /** The latest difference of each metric, by its key. A later honest answer does not remove a difference. */
  readonly alteredValues: ReadonlyMap<string, AlteredValue>;
  /** By field. */
  readonly alteredTexts: ReadonlyMap<string, AlteredText>;
}

/** An answer may be ahead of the record, so its values are compared again with the next records. */
const maxWaitingAnswers = 8;

export class MemberProof {
  readonly #checker: SignatureChecker;
  readonly #member = new SignedMember();
  readonly #alteredValues = new Map<string, AlteredValue>();
  readonly #alteredTexts = new Map<string, AlteredText>();
  #waiting: readonly SentValues[] = [];
  #suspectTexts: ReadonlySet<string> = new Set();
  #signed: SignedValues | null = null;
  #history: { readonly key: string; readonly curves: SignedCurves | null; readonly checks: Check[] } | undefined;

  constructor(nodeId: string, cluster: string) {
    this.#checker = new SignatureChecker(nodeId, cluster);
  }

  readonly keyOf = keyOfMetric;

  /**
   * Verifies a record, and compares it with answers that had arrived before the record was requested.
   * @param readAtMs when the record arrived, page clock
   */
  async add(
    { record, trust, readAtMs }: { record: RecordResponse; trust: TrustResponse; readAtMs: number },
    values: readonly SentValues[],
    descriptions: readonly SentDescription[],
  ): Promise<Evidence> {
    const { checks, bundles, certificate } = await this.#checker.check({ record, trust, nowMs: Date.now() });
    const state = certificate === null ? null : this.#member.add(bundles);
    this.#signed = state && { node: state, ...steadyReadingsOf(state, state.metrics, this.#signed ?? undefined) };
    const known = new Set(this.#waiting.map(({ node }) => node));
    this.#waiting = [...this.#waiting, ...values.filter(({ node }) => !known.has(node))].slice(-maxWaitingAnswers);
    for (const { node, metrics } of this.#waiting)
      for (const altered of this.#member.compareValues(node, metrics)) this.#alteredValues.set(altered.key, altered);
    this.#confirmTexts(descriptions);
    const history = this.#readHistory(certificate === null ? [] : bundles, readAtMs);
    return {
      checks: [...checks, ...history.checks],
      certificate,
      signed: this.#signed,
      curves: history.curves,
      alteredValues: new Map(this.#alteredValues),
      alteredTexts: new Map(this.#alteredTexts),
    };
  }

  /** Returns true if the member has signed this name, this version and these labels. */
  isSigned(description: SentDescription): boolean {
    return this.#member.compareDescription(description).length === 0;
  }

  /** Gossip may deliver a new descriptor late, so a text counts as altered only if two records in a row contradict it. */
  #confirmTexts(descriptions: readonly SentDescription[]): void {
    const texts = descriptions.flatMap((sent) =>
      this.#member.isDescribedAt(sent) ? this.#member.compareDescription(sent) : [],
    );
    for (const text of texts) if (this.#suspectTexts.has(text.field)) this.#alteredTexts.set(text.field, text);
    this.#suspectTexts = new Set(texts.map(({ field }) => field));
  }

  /** The history changes once a minute at most, so it is decoded only then, and the charts are compared only then. */
  #readHistory(bundles: readonly SignedBundle[], readAtMs: number): { curves: SignedCurves | null; checks: Check[] } {
    const key = historyKeyOf(bundles);
    if (this.#history?.key === key) return this.#history;
    const history = readHistory(bundles);
    const oldest = history?.bundles.at(-1);
    const offsetMs = oldest === undefined ? null : readAtMs - 1_000 * oldest.ageSeconds - oldest.timeMs;
    this.#history = {
      key,
      curves: history === null || offsetMs === null ? null : new SignedCurves(history, offsetMs),
      checks: history === null ? [] : [{ title: 'History', outcome: 'passed', text: describeHistory(history) }],
    };
    return this.#history;
  }
}
