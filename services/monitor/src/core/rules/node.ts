/**
 * Finds what is wrong with this machine, such as a full disk, without a central rule engine.
 *
 * Each node checks its own metrics against threshold rules (condition-monitor.ts). The rules are the built-in defaults,
 * changed by the network's policy file and by the node's rules file (rules-source.ts). A series that crosses a
 * threshold fires a condition. Hysteresis keeps conditions from flapping (latch.ts). The
 * node saves its conditions across restarts and sends them to all other nodes, which show them as findings (findings.ts):
 *
 *     db-1: /data is 97 % full
 *
 * A program that embeds the network evaluates no rule, so one node does that for the program (programs/program-rules.ts).
 * A rule with a quantile, a share or a sum has one value and one finding for each service (services/).
 */
import { isDeepStrictEqual } from 'node:util';
import { isProgram, type NodeStatus, replicaOfProgram } from '@starling/contract';
import type { MetricDefinition, Now } from '@starling/gossip';
import type { ValidityPeriod } from '@starling/gossip/format';
import type { RulesResponse } from '@starling/monitor/api';
import { readPath, setting, type ValidSettingValues } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import type { FeatureContext, Provider } from '../feature/feature.ts';
import { FeatureStartError, type Reading } from '@starling/telemetry/feature';
import type { Needs } from '../feature/needs.ts';
import {
  type Condition,
  conditionsKind,
  findNode,
  type SeriesReading,
  type State,
  type StoredSeries,
} from '@starling/telemetry/records';
import { watchFile } from '../feature/watch-file.ts';
import {
  certificateMetric,
  certificateReading,
  describeValidity,
  explainExpiry,
  gatewayCertificateMetric,
  gatewayCertificateReading,
  readValidity,
  renewalSettings,
} from './certificates.ts';
import { type ConditionChanges, ConditionMonitor, type SavedConditions } from './condition-monitor.ts';
import { conditionFactsKind, factsOf } from './facts.ts';
import { conditionFindings } from './findings.ts';
import { NextStart } from './next-start.ts';
import { type Adoption, adoptionsOf, serviceAdoptionsOf, serviceKeyOf } from './programs/adoptions.ts';
import { rulesOfProgram } from './programs/evaluation.ts';
import { conditionsOf, programFindings } from './programs/findings.ts';
import { KnownProgramSeries } from './programs/known-series.ts';
import { ProgramReadings } from './programs/program-readings.ts';
import { ProgramRules, programsFile } from './programs/program-rules.ts';
import { recordedReadings } from './recorded-readings.ts';
import { reportOtherRules, reportOwnRules, summarizeProgramRules, summarizeRules } from './rule-report.ts';
import { type RuleSummaries, rulesKind } from './rules-record.ts';
import { RulesSource } from './rules-source.ts';
import { conditionsFile, withoutEarlierLoad } from './saved-conditions.ts';
import { serviceFindings } from './services/findings.ts';
import { unmatchedRuleFindings } from './unmatched-rules.ts';
import { RecentWithdrawals, withdrawalsKind, withdrawalTexts } from './withdrawals.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  ...renewalSettings,
  rules: setting(
    settingNames.rules,
    null,
    readPath,
    'JSON file that changes the rules by which this node checks its machine (docs/monitor/rules.md). Changes take effect without a restart.',
  ),
  pageCertificate: setting(
    settingNames.pageCertificate,
    null,
    readPath,
    'The file `tls.crt` of the gateway on this machine, so that the node warns before that certificate expires. `starling node --dir` sets it on a host that serves the web UI.',
  ),
} as const;

type OwnNeeds = Needs<'policy' | 'explanations' | 'nodesWithout'> & StoredSeries;
type Context = FeatureContext<ValidSettingValues<typeof settings>> & OwnNeeds;

/** Maximum number of conditions that one evaluation writes to the log. A rule may apply to thousands of series. */
const maxLogged = 50;
/**
 * The summary of a node's rules is republished at most this often if only the numbers of matching series have changed.
 */
const countIntervalMs = 60_000;

export const conditionsFeature: Provider<typeof settings, OwnNeeds, Needs<'rule' | 'adoptedPrograms'>> = {
  settings,
  fallbacks: { rule: () => undefined, adoptedPrograms: () => [] },
  start: async (context) => {
    const source = await openRules(context);
    const programs = new ProgramRules(context, await context.state(programsFile));
    const conditions = new OwnConditions(context, source, await context.state(conditionsFile), programs);
    const gatewayValidity = await watchGatewayCertificate(context);
    return {
      findings: derived((view) => [
        ...conditionFindings(view),
        ...programFindings(view),
        ...serviceFindings(view),
        ...unmatchedRuleFindings(view),
      ]),
      offers: { rule: (name) => source.ruleSet.rules[name], adoptedPrograms: () => programs.adopted() },
      onReadings: (readings, isComplete, series = []) => {
        conditions.onReadings(readings, series, isComplete, gatewayValidity());
        programs.review();
      },
      onEvent: (event, now) => programs.onEvent(event, now),
      explainCondition: (_rule, { name }) => {
        if (name === certificateMetric.name)
          return explainExpiry(context.self, context.settings.renewedBy, context.clock.now());
        const validity = name === gatewayCertificateMetric.name ? gatewayValidity() : null;
        return validity === null ? undefined : describeValidity(validity);
      },
      handlers: { listRules: ({ query }) => conditions.report(query.node) },
    };
  },
};

/** Resolves to a function that returns the last readable dates of the gateway's certificate, or null if there are none. */
async function watchGatewayCertificate(context: Context): Promise<() => ValidityPeriod | null> {
  const path = context.settings.pageCertificate;
  let validity: ValidityPeriod | null = null;
  if (typeof path === 'string')
    await watchFile(context, { path }, (content) => {
      const found = readValidity(content);
      if (typeof found === 'string') context.log.warn({ path }, `STARLING_PAGE_CERTIFICATE cannot be read: ${found}`);
      else validity = found;
    });
  return () => validity;
}

/**
 * Reads the rules file, and keeps the returned source up to date with that file.
 * @throws FeatureStartError if the rules file is unreadable or invalid at the start
 */
async function openRules(context: Context): Promise<RulesSource> {
  const path = context.settings.rules;
  const policyRules = context.policy()?.ruleSet;
  const source = new RulesSource(policyRules);
  if (path === null) return source;
  await watchFile(context, { path }, (content, isFirst) => {
    const error = source.setFile(content);
    if (!isFirst && error === null) context.log.info({ path }, 'Rules reloaded');
    if (!isFirst || error === null) return;
    if (typeof content !== 'string') throw new FeatureStartError(`STARLING_RULES cannot be read: ${content.message}`);
    // The rules file builds on the policy's rules, so a policy change can make the file invalid. A policy change must
    // never keep nodes from starting.
    if (policyRules === undefined) throw new FeatureStartError(`STARLING_RULES, ${path}: ${error}`);
  });
  return source;
}

class OwnConditions {
  readonly #context: Context;
  readonly #source: RulesSource;
  readonly #state: State<SavedConditions>;
  readonly #monitor: ConditionMonitor;
  readonly #withdrawals = new RecentWithdrawals();
  readonly #nextStart = new NextStart();
  readonly #programs: ProgramRules;
  readonly #programSeries = new KnownProgramSeries();
  /** The metrics that the last full measurement of this machine contained. */
  #metrics: readonly MetricDefinition[] = [];
  #summaries: RuleSummaries = { rules: [], omitted: 0 };
  #summarizedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The last saved condition state as JSON, without measured values and texts. The state is saved again only when this
   * string changes.
   */
  #savedKey: string;

  constructor(context: Context, source: RulesSource, state: State<SavedConditions>, programs: ProgramRules) {
    const bootedAtMs = (): number => context.clock.now().wallMs - context.machine.uptimeMs();
    const saved = state.loaded && withoutEarlierLoad(state.loaded, bootedAtMs);
    this.#context = context;
    this.#source = source;
    this.#programs = programs;
    // The monitor starts with the present rules, so the first reading of the rules file is no change.
    source.takeChange();
    this.#state = state;
    this.#monitor = new ConditionMonitor(source.ruleSet.rules, { saved, explain: context.explanations });
    // Restore the saved warnings about likely mistakes in rules. Some of these mistakes can be detected again only
    // after all metrics have been measured once.
    const savedDoubts = saved?.current.filter(({ id }) => id.startsWith('rule-doubtful:')) ?? [];
    this.#monitor.setNotices([...savedDoubts, ...source.notices]);
    this.#savedKey = keyOf(state.loaded ?? { rules: [], current: [] });
    // Publish the conditions from before the restart at once. Otherwise other nodes would briefly report them as resolved.
    if (saved === null) return;
    if (saved.current.length > 0) this.#publish(saved.current, false);
    context.publish(rulesKind, summarizeRules(this.#monitor.rules, []));
  }

  onReadings(
    readings: readonly Reading[],
    series: readonly SeriesReading[],
    isComplete: boolean,
    gateway: ValidityPeriod | null,
  ): void {
    const { clock, self, publish } = this.#context;
    const now = clock.now();
    this.#source.setBase(this.#context.policy()?.ruleSet);
    if (this.#source.takeChange()) this.#applyRules();
    const all = [
      ...readings,
      certificateReading(self.certificate(), this.#context.settings.renewedBy, now),
      this.#nextStart.reading(self.startError?.() ?? null, now),
    ];
    if (gateway !== null) all.push(gatewayCertificateReading(gateway, self.certificate(), now));
    if (isComplete) {
      // A rule takes the first value of each id, so a reading wins over a recorded series of the same id.
      all.push(...recordedReadings(series, this.#source.ruleSet.rules));
      this.#metrics = all.map(({ metric }) => metric);
      this.#updateNotices();
    }
    const changes = this.#monitor.update(all, isComplete, now);
    // Some conditions end without a recovery, for example because their rule was removed. Publish these reasons before the
    // new list of conditions, or other nodes could announce such conditions as resolved.
    const withdrawals = this.#withdrawals.update(changes?.withdrawn ?? [], changes?.begun ?? []);
    if (withdrawals !== null) publish(withdrawalsKind, withdrawals);
    if (changes !== null) {
      this.#log(changes);
      // Send at once only if a condition has fired, ended or changed its severity. A mere change of text can wait.
      this.#publish(changes.current, !changes.isOnlyText);
    }
    if (changes !== null || isComplete) this.#save();
    if (!isComplete) return;
    this.#programSeries.update(this.#context.network, (id) => this.#programs.evaluatedSeriesOf(id), now.monotonicMs);
    this.#summarize(now);
  }

  /**
   * Lists the rules of a node, by default this node, and what they match.
   * @throws ProblemError if the node is unknown or its name is ambiguous
   */
  report(wanted: string | undefined): RulesResponse {
    const { network, self } = this.#context;
    const nodes = network.statuses();
    const member = findNode(nodes, wanted ?? self.id);
    const { id, name, state, conditions = [] } = member;
    const errors = conditions.filter((one) => one.id === 'rules-invalid').map(({ text }) => text);
    const about = { asOf: network.asOf(), node: id, name, isAlive: state === 'alive', error: errors[0] ?? null };
    if (id === self.id) {
      const rules = reportOwnRules(this.#monitor.rules, this.#source.doubts, this.#metrics, this.#programSeries.series);
      return { ...about, detail: 'series', rules, omitted: 0 };
    }
    const adoption = isProgram(member) && adoptionsOf({ nodes, record: network.record.bind(network) }).get(id);
    if (adoption) return { ...about, detail: 'counts', rules: this.#reportProgram(member, adoption), omitted: 0 };
    const summaries = network.record(rulesKind, id);
    if (summaries === undefined) return { ...about, detail: 'none', rules: [], omitted: 0 };
    return { ...about, detail: 'counts', rules: reportOtherRules(summaries, conditions), omitted: summaries.omitted };
  }

  #reportProgram(program: NodeStatus, adoption: Adoption): RulesResponse['rules'] {
    const { network, clock, policy } = this.#context;
    const { own, ofService } = rulesOfProgram(policy(), program);
    const summaries = [own, ofService].flatMap((rules) => {
      const readings = new ProgramReadings(network, program, rules).read(clock.now().monotonicMs);
      return summarizeProgramRules(
        rules,
        readings.map(({ metric }) => metric),
      ).rules;
    });
    const services = serviceAdoptionsOf({ nodes: network.statuses(), record: network.record.bind(network) });
    const service = services.get(serviceKeyOf(replicaOfProgram(program).service));
    const conditions = [adoption, service].flatMap((one) => (one === undefined ? [] : conditionsOf(one.entry)));
    return reportOtherRules({ rules: summaries, omitted: 0 }, conditions);
  }

  #publish(conditions: readonly Condition[], isUrgent: boolean): void {
    const { publish } = this.#context;
    publish(conditionFactsKind, factsOf(conditions));
    publish(conditionsKind, conditions, { isUrgent });
  }

  #applyRules(): void {
    this.#monitor.setRules(this.#source.ruleSet.rules);
    this.#updateNotices();
  }

  #updateNotices(): void {
    this.#source.compareWith(this.#metrics);
    this.#monitor.setNotices(this.#source.notices);
  }

  #log({ begun, ended, withdrawn }: ConditionChanges): void {
    const { log } = this.#context;
    for (const { id, severity, metric, value, threshold, text } of begun.slice(0, maxLogged))
      log.warn({ condition: id, severity, metric, value, threshold }, text);
    for (const { id, text } of ended.slice(0, maxLogged)) {
      const reason = withdrawn.find((withdrawal) => withdrawal.id === id)?.reason;
      log.info({ condition: id }, `${reason === undefined ? 'Resolved' : withdrawalTexts[reason]}: ${text}`);
    }
  }

  #save(): void {
    const saved = this.#monitor.save();
    const key = keyOf(saved);
    if (key === this.#savedKey) return;
    this.#savedKey = key;
    this.#state.track(() => saved);
    void this.#state.save();
  }

  #summarize({ monotonicMs }: Now): void {
    const summaries = summarizeRules(
      this.#monitor.rules,
      this.#metrics,
      this.#context.storedSeries,
      this.#programSeries.series,
    );
    const before = this.#summaries;
    const outline = ({ rules }: RuleSummaries): object => rules.map((one) => ({ ...one, series: one.series > 0 }));
    const isDue = monotonicMs - this.#summarizedAtMs >= countIntervalMs;
    if (isDue ? isDeepStrictEqual(summaries, before) : isDeepStrictEqual(outline(summaries), outline(before))) return;
    for (const { name, mismatch, series } of summaries.rules)
      if (mismatch !== '' && !before.rules.some((one) => one.name === name && one.mismatch === mismatch))
        this.#context.log.warn(
          { rule: name },
          `${series > 0 ? 'A part of the' : 'The'} rule ${name} matches nothing on this node: ${mismatch}`,
        );
    this.#summaries = summaries;
    this.#summarizedAtMs = monotonicMs;
    this.#context.publish(rulesKind, summaries);
  }
}

function keyOf(saved: SavedConditions): string {
  return JSON.stringify(saved, (key, value: unknown) => (['value', 'text', 'facts'].includes(key) ? undefined : value));
}
