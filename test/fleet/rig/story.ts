/** A test that tells the story of an incident. Every finding that the test waits for must also be in the node's past. */
import type { Finding, FindingsResponse } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findAbsentFromPast } from '../../support/past.ts';
import { runCommand } from './command-line.ts';
import { Fleet, type FleetSpec } from './fleet.ts';
import { differingPasts } from './pasts.ts';
import type { Duration } from './time.ts';

export class Story {
  readonly fleet: Fleet;
  readonly #moments: FindingsResponse[] = [];

  constructor(fleet: Fleet) {
    this.fleet = fleet;
  }

  /** Waits until there are exactly these findings, in alphabetical order. So nobody else is blamed. */
  readonly untilFindings = async (
    wanted: readonly (string | RegExp)[],
    { from, limit }: { readonly from?: string; readonly limit?: Duration } = {},
  ): Promise<readonly Finding[]> => {
    const { fleet } = this;
    const isWanted = (sentence: string, index: number): boolean =>
      wanted[index] instanceof RegExp ? wanted[index].test(sentence) : sentence === wanted[index];
    await fleet.until(() => {
      if (!fleet.isAnswering(from)) return false;
      const sentences = fleet.sentences(from).sort();
      return sentences.length === wanted.length && sentences.every(isWanted);
    }, limit);
    // The moment must lie after the start of the findings, which the log rounds.
    await fleet.run('1s');
    const moment = await fleet.api('listFindings', { from, isHealthCheck: true });
    this.#moments.push(moment);
    await this.#expectInPast(moment);
    return moment.findings;
  };

  /** Expects exactly these new messages. Waits for them, and then for a sender that would repeat one. */
  readonly expectMessages = async (wanted: readonly RegExp[], limit?: Duration): Promise<void> => {
    const texts: string[] = [];
    await this.fleet.until(() => texts.push(...this.fleet.takeTexts()) >= wanted.length, limit);
    await this.fleet.run('40s');
    expect([...texts, ...this.fleet.takeTexts()]).toEqual(wanted.map((pattern) => expect.stringMatching(pattern)));
  };

  /** Runs the command line against the first running node. */
  readonly starling = (...args: string[]): ReturnType<typeof runCommand> => runCommand(this.fleet.answering(), args);

  /** Each node that has seen findings, and still runs with the same key, must remember them after a restart. */
  async expectPastAfterRestart(): Promise<void> {
    for (const { node } of this.fleet.machines) {
      const moments = this.#moments.filter(({ asOf }) => asOf.node === node.key.id);
      if (moments.length === 0 || node.api === undefined) continue;
      node.restart();
      await this.fleet.run('20s');
      for (const moment of moments) await this.#expectInPast(moment);
    }
  }

  async #expectInPast(moment: FindingsResponse): Promise<void> {
    const from = this.fleet.machines.find(({ node }) => node.key.id === moment.asOf.node)?.name;
    const past = await this.fleet.api('listNodes', { from, isHealthCheck: true, query: { at: moment.asOf.time } });
    const events = await this.fleet.api('listEvents', { from, isHealthCheck: true });
    expect(findAbsentFromPast(moment, past, events)).toEqual([]);
  }
}

export function story(title: string, spec: FleetSpec, tell: (story: Story) => Promise<void>): void {
  it(title, async () => {
    const told = new Story(await Fleet.start({ warmUp: '1m', ...spec }));
    await tell(told);
    expect(await differingPasts(told.fleet)).toEqual([]);
    await told.expectPastAfterRestart();
  });
}
