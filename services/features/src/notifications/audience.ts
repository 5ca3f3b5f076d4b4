/**
 * Remembers which receivers know a problem, and works out which receivers get its next message. Message counters hold this
 * knowledge, so all senders share it. A counter marks a receiver that was left out, and no receiver that was told. A message
 * that was sent before a route existed is therefore resolved at every receiver.
 */
import type { Finding } from '@starling/contract';
import { type KeyChange, keyOf, type ToldCounts } from './told-counts.js';

export interface Addressing {
  /** The names of the receivers that do not get the message. */
  readonly except: readonly string[];
  readonly keys: readonly KeyChange[];
}

export function leftOutKeyOf(finding: Finding, receiver: string): string {
  return keyOf(finding, `not ${receiver}`);
}

export class Audience {
  readonly #finding: Finding;
  readonly #counts: ToldCounts;
  readonly #keys = new Map<string, { readonly leftOut: string; readonly reminded: string }>();

  constructor(finding: Finding, counts: ToldCounts) {
    this.#finding = finding;
    this.#counts = counts;
  }

  isLeftOut(receiver: string): boolean {
    return this.#counts.isTold(this.#keysOf(receiver).leftOut);
  }

  /** Addresses the first message about the problem to the selected receivers. */
  begin(receivers: readonly string[], isSelected: (receiver: string) => boolean): Addressing {
    return {
      except: receivers.filter((receiver) => !isSelected(receiver)),
      keys: receivers.map((receiver) => [this.#keysOf(receiver).leftOut, isSelected(receiver) ? 'even' : 'odd']),
    };
  }

  /** Addresses a later message to the receivers that know the problem, and to the receivers that are selected now. */
  continue(receivers: readonly string[], selected: ReadonlyMap<string, unknown>): Addressing {
    return this.begin(receivers, (receiver) => selected.has(receiver) || !this.isLeftOut(receiver));
  }

  end(receivers: readonly string[]): Addressing {
    return { ...this.begin(receivers, () => true), except: receivers.filter((receiver) => this.isLeftOut(receiver)) };
  }

  /** Addresses a message only to the receivers that were left out so far, but are selected now; null if there are none. */
  widen(receivers: readonly string[], selected: ReadonlyMap<string, unknown>): Addressing | null {
    const added = receivers.filter((receiver) => selected.has(receiver) && this.isLeftOut(receiver));
    return only(receivers, added, (receiver) => [this.#keysOf(receiver).leftOut, 'even']);
  }

  /**
   * Addresses a reminder to the receivers whose last message is too old; null if there are none.
   * @param messageKeys the counters that the other messages about the problem change
   */
  remind(
    receivers: readonly string[],
    repeatMs: ReadonlyMap<string, number>,
    messageKeys: readonly string[],
    nowMs: number,
  ): Addressing | null {
    const due = receivers.filter((receiver) => {
      const times = [...messageKeys, ...Object.values(this.#keysOf(receiver))].map((key) =>
        this.#counts.changedAtMs(key),
      );
      return nowMs - Math.max(...times) >= (repeatMs.get(receiver) ?? Number.POSITIVE_INFINITY);
    });
    return only(receivers, due, (receiver) => [this.#keysOf(receiver).reminded, 'next']);
  }

  #keysOf(receiver: string): { readonly leftOut: string; readonly reminded: string } {
    const keys = this.#keys.get(receiver) ?? {
      leftOut: leftOutKeyOf(this.#finding, receiver),
      reminded: keyOf(this.#finding, `reminded ${receiver}`),
    };
    this.#keys.set(receiver, keys);
    return keys;
  }
}

function only(
  receivers: readonly string[],
  chosen: readonly string[],
  changeOf: (receiver: string) => KeyChange,
): Addressing | null {
  if (chosen.length === 0) return null;
  return { except: receivers.filter((receiver) => !chosen.includes(receiver)), keys: chosen.map(changeOf) };
}
