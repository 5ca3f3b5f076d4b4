/** Runs some cases side by side on one rig: starts the sites and Starling, stages the cases, and listens to the chat. */
import { appendFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { faresAsIntended, harmOf, type Visit } from './harm.ts';
import { judge, type Message, readStatements, type Statement } from './judge.ts';
import type { CaseResult, RunResult } from './score.ts';
import type { Address, Case, Circumstance, Page, Rig, Settings, Stack } from './stack.ts';

/**
 * The nodes see this much healthy traffic before the first fault. The time is fixed, because a request for the learned
 * dependencies would keep the nodes out of idle mode, and because every product must get the same chance.
 */
const usualLearningMs = 200_000;
/** An ordinary act is observed for this long after its end. */
const afterOrdinaryActMs = 150_000;
const earlyMs = 60_000;
/** The lengths of the first occurrence of a fault that comes twice, and of the healthy time after its repair. */
const repetition = { faultMs: 150_000, pauseMs: 120_000 } as const;
/** A fault follows a restart or a replacement after this time. */
const afterDisruptionMs = 30_000;
/** The cases begin this far apart, so that their new pods do not overload two cores. */
const staggerMs = 5_000;
/** Visits count from this time after the staging, because some faults need a moment to take effect. */
const takingEffectMs = 15_000;

export class Trial {
  readonly #rig: Rig;
  readonly #settings: Settings;
  readonly #observedMs: number;
  readonly #learningMs: number;
  readonly #statements: Statement[] = [];
  readonly #visits: Visit[] = [];
  readonly #loads: number[] = [];

  constructor(rig: Rig, settings: Settings, { observedMs, learningMs = usualLearningMs }: Stack) {
    this.#rig = rig;
    this.#settings = settings;
    this.#observedMs = observedMs;
    this.#learningMs = learningMs;
  }

  async run(cases: readonly Case[]): Promise<RunResult> {
    const { hasChecks, healthyMs } = this.#settings;
    this.#note(`Starting ${cases.length} sites`);
    const addresses = await this.#rig.up();
    this.#startOutside(addresses.map((address, index) => ({ ...address, pages: cases[index]?.pages ?? [] })));
    this.#note('Installing Starling');
    await this.#rig.watch(hasChecks ? Object.fromEntries(addresses.map(({ check }) => check)) : {});
    this.#note(`Healthy traffic for ${(this.#learningMs + healthyMs) / 1_000} s`);
    const watchedFromMs = Date.now();
    const early = cases.filter(({ circumstance }) => circumstance === 'early');
    const later = cases.filter((trialCase) => !early.includes(trialCase));
    const playRound = async (round: readonly Case[]): Promise<CaseResult[]> => {
      const observed = round.map(async (trialCase, index) => {
        const site = cases.indexOf(trialCase) + 1;
        const healthy = this.#visits.filter((visit) => visit.site === site && visit.atMs >= watchedFromMs);
        await sleep(index * staggerMs);
        return this.#observe(trialCase, site, healthy);
      });
      return (await Promise.all(observed)).map((conclude) => conclude());
    };
    const earlyResults = sleep(earlyMs).then(() => playRound(early));
    await sleep(this.#learningMs + healthyMs);
    const beforeStaging = [...this.#statements];
    const results = [
      ...(await playRound(later.filter(({ isLate }) => isLate !== true))),
      ...(await earlyResults),
      ...(await playRound(later.filter(({ isLate }) => isLate === true))),
    ];
    const aboutEarlyFaults = new Set((await earlyResults).flatMap(({ statements }) => statements));
    const whileHealthy = beforeStaging.filter((statement) => !aboutEarlyFaults.has(statement));
    const sites = cases.map(({ expectationAt }, index) => expectationAt(index + 1));
    const aboutSites = new Set(sites.flatMap((expectation) => judge(this.#statements, expectation).statements));
    const aboutNoSite = this.#statements.slice(beforeStaging.length).filter((statement) => !aboutSites.has(statement));
    return { cases: results, whileHealthy, aboutNoSite, loads: this.#loads };
  }

  /**
   * Stages a case, and waits until its verdict is settled or its time is over. Returns a function that judges the case, so
   * that a message which arrives while other cases are still observed counts too.
   */
  async #observe(
    { name, group, circumstance, expectationAt, sparesVisitors = group === 'background' }: Case,
    site: number,
    healthy: readonly Visit[],
  ): Promise<() => CaseResult> {
    const expectation = expectationAt(site);
    const isFault = expectation.cause !== undefined;
    const beganAtMs = Date.now();
    const stagingError = await this.#stage(name, site, circumstance).then(() => undefined, String);
    const stagedAtMs = Date.now();
    this.#note(stagingError ?? `Staged ${name} on site ${site}`);

    const fromMs = isFault ? stagedAtMs : beganAtMs;
    const untilMs = stagedAtMs + this.#observedMs;
    const conclude = (): CaseResult => {
      const statements = this.#statements.filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs);
      const visits = this.#visits.filter(
        (visit) =>
          visit.site === site && visit.atMs >= fromMs + (isFault ? takingEffectMs : 0) && visit.atMs <= untilMs,
      );
      const harm = harmOf(healthy, visits);
      const isStaged = stagingError === undefined && faresAsIntended(harm, isFault, sparesVisitors);
      return { name, group, site, fromMs, isStaged, harm, ...judge(statements, expectation) };
    };

    // A wrong cause can follow the right cause after minutes, so only a wrong cause ends the observation early.
    const isSettled = ({ verdict, harm }: CaseResult): boolean => verdict === 'wrong cause' && harm.extent !== 'none';
    const endMs = isFault ? untilMs : stagedAtMs + afterOrdinaryActMs;
    do {
      await sleep(1_000);
      this.#loads.push(loadavg()[0] ?? 0);
    } while (Date.now() < endMs && !isSettled(conclude()));
    return conclude;
  }

  async #stage(name: string, site: number, circumstance: Circumstance | undefined): Promise<void> {
    const stageAndWait = async (step: string, waitMs: number): Promise<void> => {
      await this.#rig.stage(step, site);
      this.#note(`Prepared site ${site} with ${step}`);
      await sleep(waitMs);
    };
    if (circumstance === 'restarted' || circumstance === 'replaced')
      await stageAndWait(circumstance, afterDisruptionMs);
    if (circumstance === 'twice') {
      await stageAndWait(name, repetition.faultMs);
      await stageAndWait(`${name}-repaired`, repetition.pauseMs);
    }
    await this.#rig.stage(name, site);
  }

  #startOutside(addresses: readonly (Address & { readonly pages: readonly Page[] })[]): void {
    const program = join(import.meta.dirname, 'outside.mjs');
    const { stdout } = this.#rig.spawnOutside([process.execPath, program, JSON.stringify(addresses)]);
    if (stdout === null) throw new Error('The output of the chat is not piped.');
    createInterface(stdout).on('line', (line) => {
      const event = JSON.parse(line) as Message | Visit;
      if ('text' in event) {
        this.#statements.push(...readStatements([event]));
        this.#keep('messages.txt', `${new Date(event.atMs).toISOString()}\n${event.text}\n`);
      } else {
        this.#visits.push(event);
        this.#keep('visits.jsonl', line);
      }
    });
  }

  #note(text: string): void {
    const line = `${new Date().toISOString()} ${text}`;
    console.log(line);
    this.#keep('messages.txt', `${line}\n`);
  }

  #keep(file: string, text: string): void {
    appendFileSync(join(this.#settings.results, file), `${text}\n`);
  }
}
