/**
 * Silences mute the notifications about some findings for a time, for example during a maintenance window:
 *
 *     starling silence web-1 --for 2h --reason "new disk"
 *
 * The node that receives the command signs the silence, and all nodes store it. The silence therefore remains if that
 * node goes down. Silenced findings are still shown, but send no notification.
 *
 * The policy's maintenance windows mute findings in the same way (windows.ts), and an acknowledgement is a special entry in
 * the list of silences (acknowledgements.ts). The policy's section `mutes` has silences without an end, which no victim
 * inherits.
 *
 * Any node can add a silence, so there are three safeguards. A silence ends when the certificate that requested it is
 * revoked. No single node can fill the whole list of silences. And a silence for all machines sends a message, as a new
 * mute does (announcements.ts).
 */
import { randomBytes } from 'node:crypto';
import { dayMs } from '@starling/contract';
import type { EntryDraft } from '@starling/gossip/format';
import { monitorProblem, type MonitorRouteHandlers, type Silence, type SilencesResponse } from '@starling/monitor/api';
import type { Replica } from '@starling/network/replicated';
import { readBoolean, setting } from '@starling/runtime';
import { readQueryTime } from '@starling/telemetry/view';
import { settingNames } from '../../manifest.ts';
import { findingKinds } from '../../core/findings/finding-kinds.ts';
import { rulesKind } from '../../core/rules/rules-record.ts';
import type { FeatureContext, Provider } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf, type Finder } from '../../core/findings/finder.ts';
import type { PastSilencer } from '../../core/findings/findings.ts';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import { allFormerNamesOf } from '../../records/entrances/former-names.ts';
import { majorityClockOf } from '@starling/telemetry/feature';
import { replicateMemberEntries } from '../../core/replicated/member-entries.ts';
import { acknowledgementCheckMs, Acknowledgements } from './acknowledgements.ts';
import { MuteAnnouncements, SilenceAnnouncements } from './announcements.ts';
import { watchForClockJump } from './clock-jumps.ts';
import { attachSilences, endlessSilencesOf, type Mute, openWindowsOf, silencesOf } from './findings.ts';
import { withCurrentRules } from './former-rules.ts';
import { cancellationsFile, OwnCancellations } from './own-cancellations.ts';
import { describeEntry, encodeSilence, silencesKind } from './record.ts';
import { readSilenceRequest } from './request.ts';
import { checkRuleName } from './rule-names.ts';
import { SilenceLog, silenceLogFile } from './silence-log.ts';
import { confirmStoredSilences } from './stored-silences.ts';

const settings = {
  announcesSilences: setting(
    settingNames.announceSilences,
    'true',
    readBoolean,
    'Sends one message when silences begin to cover all machines or namespaces, and when the policy gets a new mute.',
  ),
} as const;

type OwnNeeds = Needs<'policy' | 'noteLapse' | 'findings' | 'problems' | 'exceptions' | 'isRevoked' | 'handOver'>;
type Context = FeatureContext & OwnNeeds;

export const silencesFeature: Provider<typeof settings, OwnNeeds, { readonly withPastSilences: PastSilencer }> = {
  settings,
  fallbacks: { withPastSilences: (findings) => findings },
  start: async (ownContext) => {
    const context = { ...ownContext, clock: majorityClockOf(ownContext.clock) };
    const cancellations = new OwnCancellations(context.self.id, await context.state(cancellationsFile));
    const silenceLog = new SilenceLog(await context.state(silenceLogFile));
    const replica: Replica = await replicateMemberEntries(context, silencesKind, {
      describeDisplaced: describeEntry,
      confirmsStored: true,
      onChange: (entries) => {
        silenceLog.observe(entries, context.isRevoked, context.clock.now().wallMs);
        // Each new cancellation calls this function again, which then finds the next returned entry.
        const [draft] = cancellations.missingIn(entries);
        if (draft !== undefined) replica.put(draft, context.self);
      },
    });
    cancellations.missingIn(replica.entries());
    confirmStoredSilences(context, replica);
    const { clock, scheduler } = context;
    const begun = (): Silence[] => silencesOf(replica.entries(), context.isRevoked, clock.now().wallMs);
    // Acknowledgements correct the clock themselves, because the starts of findings are by this machine's clock.
    const acknowledgements = new Acknowledgements(
      ownContext,
      () => replica.entries(),
      (draft) => put(context, replica, draft),
    );
    scheduler.every(acknowledgementCheckMs, () => acknowledgements.maintain());
    const policySilences = watchPolicySilences(context, silenceLog);
    keepSilenceLog(context, silenceLog, replica);
    return {
      offers: {
        withPastSilences: (findings, { asOf, nodes }) => {
          const atMs = asMajorityTime(context, Date.parse(asOf.time));
          const silences = [...silenceLog.at(atMs), ...silenceLog.policySilencesAt(atMs)];
          return attachSilences(findings, withCurrentRules(silences, findings), nodes);
        },
      },
      ...(context.settings.announcesSilences && { findings: startAnnouncements(context, begun) }),
      review: (findings, { nodes }) => {
        if (findings.length === 0) return findings;
        const silences = [...begun(), ...policySilences()];
        return acknowledgements.attach(
          attachSilences(findings, withCurrentRules(silences, findings), nodes, context.exceptions),
        );
      },
      reviewStage: 'silence',
      handlers: {
        ...silenceHandlers(context, replica, silenceLog),
        acknowledge: acknowledgements.acknowledge,
        withdrawAcknowledgement: acknowledgements.withdraw,
      },
    };
  },
};

/** Returns a function that lists the open maintenance windows and the mutes of the policy, and notes them in the log. */
function watchPolicySilences({ clock, scheduler, policy }: Context, log: SilenceLog): () => Mute[] {
  let seen = { version: policy()?.version, sinceMs: clock.now().wallMs };
  const list = (): Mute[] => {
    const present = policy();
    if (present === null) return [];
    const { wallMs } = clock.now();
    if (present.version !== seen.version) seen = { version: present.version, sinceMs: wallMs };
    const silences = [...openWindowsOf(present.windows, wallMs), ...endlessSilencesOf(present.mutes)];
    log.observePolicy(silences, seen.sinceMs, wallMs);
    return silences;
  };
  scheduler.every(acknowledgementCheckMs, () => void list());
  return list;
}

function keepSilenceLog({ clock, scheduler, handOver, isRevoked }: Context, log: SilenceLog, replica: Replica): void {
  // A revocation ends a silence without a change of the replicated entries.
  scheduler.every(acknowledgementCheckMs, () => log.observe(replica.entries(), isRevoked, clock.now().wallMs));
  handOver(silenceLogFile, { current: () => log.all, adopt: (copies) => log.adopt(copies, clock.now().wallMs) });
}

function startAnnouncements({ clock, network, policy, problems, scheduler }: Context, begun: () => Silence[]): Finder {
  const silences = new SilenceAnnouncements(begun(), new Set(problems.interrupted().map(({ id }) => id)));
  const mutes = new MuteAnnouncements(policy()?.mutes ?? []);
  const observeMutes = (): void => {
    const { catchingUpSince, time } = network.asOf();
    const state = { isCatchingUp: catchingUpSince !== undefined, isAlone: network.nodeCount() <= 1 };
    mutes.observe(policy()?.mutes ?? [], state, clock.now().monotonicMs, time);
  };
  scheduler.every(acknowledgementCheckMs, observeMutes);
  return ({ asOf, nodes }) => {
    observeMutes();
    const { monotonicMs } = clock.now();
    return [...silences.findings(begun(), nodes, monotonicMs, asOf.time), ...mutes.findings(monotonicMs)];
  };
}

function put({ self }: Context, replica: Replica, draft: EntryDraft): void {
  const rejection = replica.put(draft, self);
  if (rejection === null) return;
  const advice = 'Cancel some, and use one silence for a label instead of many for nodes.';
  const detail =
    rejection === 'full'
      ? `There are too many silences and acknowledgements. ${advice}`
      : `${rejection}: check the clock of ${self.name}.`;
  throw monitorProblem('silence-rejected', detail);
}

function silenceHandlers(context: Context, replica: Replica, silenceLog: SilenceLog): Partial<MonitorRouteHandlers> {
  const { self, network, clock, log } = context;
  const answer = (silences: readonly Silence[]): SilencesResponse => {
    const [asOf, nodes, findings] = [network.asOf(), network.statuses(), context.findings()];
    const mutedBy = (silence: Silence): string[] =>
      attachSilences(findings, withCurrentRules([silence], findings), nodes).flatMap((one) =>
        one.silence?.id === silence.id ? one.key : [],
      );
    return {
      asOf,
      silences: silences.map((silence) => ({ ...silence, findings: mutedBy(silence) })),
      // The command line of release 0.10.0 requires this field.
      oldSenders: [],
    };
  };
  const current = (): Silence[] => silencesOf(replica.entries(), context.isRevoked);
  return {
    listSilences: ({ query: { at } }) => (at === undefined ? answer(current()) : pastSilences(context, silenceLog, at)),
    addSilence: ({ query, client, person, writeId: key = randomBytes(4).toString('hex') }) => {
      const added = (): Silence[] => current().filter(({ id }) => id === key);
      if (added().length > 0) return answer(added());
      if (replica.entries().some((entry) => entry.key === key))
        throw monitorProblem(
          'silence-rejected',
          `This request has added the silence ${key}, which has since been cancelled.`,
        );
      const sign = (requestedAtMs: number): string | null => {
        const { durationMs, ...value } = readSilenceRequest(query, network.statuses(), requestedAtMs);
        const doubt = checkRuleName(value.rule, knownRuleNames(context));
        const expiresAtMs = Math.floor((value.startMs ?? requestedAtMs) + durationMs);
        put(context, replica, {
          key,
          expiresAtMs,
          value: encodeSilence({ ...value, by: self.name, client, person }),
        });
        log.info(
          { silence: key, ...value, client: client?.name, person, until: new Date(expiresAtMs).toISOString() },
          'Silence added',
        );
        return doubt;
      };
      const { wallMs } = clock.now();
      const doubt = sign(wallMs);
      watchForClockJump(
        context,
        () => added().length === 0,
        (jumpMs) => sign(wallMs + jumpMs),
      );
      return { ...answer(added()), ...(doubt !== null && { doubt }) };
    },
    cancelSilence: ({ params: { id }, client, person }) => {
      const silence = current().find((one) => one.id === id);
      if (silence === undefined)
        throw monitorProblem('unknown-silence', `There is no silence ${id}. It may have ended.`);
      put(context, replica, { key: id, expiresAtMs: Date.parse(silence.until), value: encodeSilence(null) });
      log.info({ silence: id, client: client?.name, person }, 'Silence cancelled');
      return answer([silence]);
    },
  };
}

/** @throws ProblemError */
function pastSilences(context: Context, log: SilenceLog, at: string): SilencesResponse {
  const asOf = context.network.asOf();
  const atMs = readQueryTime('at', at, { nowMs: Date.parse(asOf.time), maxAgeMs: dayMs });
  const silences = log.at(asMajorityTime(context, atMs));
  return {
    asOf: { node: asOf.node, name: asOf.name, time: new Date(atMs).toISOString() },
    silences: silences.map((silence) => ({ ...silence, findings: [] })),
  };
}

/** A past moment is given by the clock of this node, and the silences by the clocks of most nodes. */
function asMajorityTime({ network, clock }: Context, ownMs: number): number {
  return ownMs + clock.now().wallMs - Date.parse(network.asOf().time);
}

function knownRuleNames({ network, findings, policy }: Context): Set<string> {
  const rules = network.statuses().flatMap(({ id }) => network.record(rulesKind, id)?.rules ?? []);
  const view = currentViewOf(network);
  const { shown, watchedNames } = agreedEntrances(view);
  const formerNames = shown.flatMap((entrance) => allFormerNamesOf(entrance, view));
  return new Set([
    ...findingKinds.keys(),
    ...rules.map(({ name }) => name),
    ...(policy()?.checks ?? []).map(({ name }) => `check:${name}`),
    ...[...watchedNames].map((name) => `check:${name}`),
    ...formerNames.map((name) => `check:${name}`),
    ...findings().flatMap(({ cause, id }) => [cause, id]),
  ]);
}
