/**
 * Runs a recording through the real grouping, silences, tracker and notifier, and returns what the chat gets. A replay has
 * one sender, repeats no probe, and lacks the remarks of the stage `annotate`, so confirm a difference on the fleet.
 */
import type { AsOf } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import type { ExceptionSwitch } from '../../../../services/monitor/src/core/findings/exceptions.ts';
import { Findings } from '../../../../services/monitor/src/core/findings/findings.ts';
import { readSinks } from '../../../../services/monitor/src/alerting/notifications/addresses.ts';
import type { Now, ReplicatedEntry } from '@starling/gossip';
import { StallMeter } from '@starling/runtime';
import type { GraphPart } from '../../../../services/monitor/src/core/causes/subject.ts';
import { Deliveries } from '../../../../services/monitor/src/alerting/notifications/deliveries.ts';
import { Notifier } from '../../../../services/monitor/src/alerting/notifications/notifier.ts';
import { emptyState } from '../../../../services/monitor/src/alerting/notifications/stored-state.ts';
import type { RecordKind } from '../../../../services/telemetry/src/records/record-kind.ts';
import { type Notified, notificationsKind } from '../../../../services/monitor/src/records/notification-records.ts';
import { Acknowledgements } from '../../../../services/monitor/src/alerting/silences/acknowledgements.ts';
import { attachSilences, silencesOf } from '../../../../services/monitor/src/alerting/silences/findings.ts';
import { silencesKind } from '../../../../services/monitor/src/alerting/silences/record.ts';
import type { Message } from '../../rig/fleet.ts';
import { epochMs } from '../../rig/time.ts';
import type { Run } from '../scenario.ts';
import type { Frame, Inputs } from './recording.ts';
import { contextOf } from '../../../../services/monitor/src/core/feature/context.fixture.ts';
import { recordAdvisers } from '../../../../services/monitor/src/record-advisers.ts';

const tickMs = 1_000;
/** Unchanged inputs are computed again after this time, because the grouping and the tracker also depend on the clock. */
const maxSkipMs = 5_000;
/** A notifier sends nothing right after its start, so it starts this long before the first frame. */
const leadMs = 30_000;

export async function replay(run: Run, frames: readonly Frame[], exceptions: ExceptionSwitch): Promise<Run> {
  const [first] = frames;
  if (first === undefined) throw new Error('The recording has no frames.');
  const sender = new ReplayedSender(first.changes as Inputs, first.wallMs - leadMs, exceptions);
  const endMs = epochMs + run.endMs;
  for (const frame of frames.filter(({ wallMs }) => wallMs <= endMs)) await sender.apply(frame);
  await sender.runUntil(endMs);
  // A replay has no webhook, pager or API, so the judge gets no evidence about `waited`, `believed` and `agreed`.
  return { ...run, messages: sender.messages, longWaits: [], falseBeliefs: [], disagreements: [] };
}

class ReplayedSender {
  readonly messages: Message[] = [];
  readonly #findings: Findings;
  readonly #notifier: Notifier;
  readonly #deliveries = new Deliveries(() => []);
  readonly #sending: unknown[] = [];
  #inputs: Inputs;
  #silenceEntries: readonly ReplicatedEntry[] = [];
  #wallMs: number;

  constructor(inputs: Inputs, startMs: number, exceptions: ExceptionSwitch) {
    this.#inputs = inputs;
    this.#wallMs = startMs;
    this.#findings = this.#createFindings(exceptions);
    this.#notifier = this.#createNotifier(exceptions);
  }

  async apply({ wallMs, changes }: Frame): Promise<void> {
    await this.runUntil(wallMs);
    if (Object.keys(changes).length === 0 && wallMs - this.#findings.computedAtMs < maxSkipMs) return;
    this.#inputs = { ...this.#inputs, ...changes };
    if (changes.records !== undefined) this.#silenceEntries = this.#latestSilenceEntries();
    this.#findings.invalidate();
    this.#findings.current();
    await this.#notify();
  }

  async runUntil(wallMs: number): Promise<void> {
    while (this.#wallMs < wallMs) {
      this.#wallMs = Math.min(wallMs, this.#wallMs + tickMs);
      this.#notifier.onTick();
      if (this.#notifier.isWaiting) await this.#notify();
    }
  }

  async #notify(): Promise<void> {
    this.#notifier.update();
    await Promise.all(this.#sending.splice(0));
  }

  readonly #clock = { now: (): Now => ({ wallMs: this.#wallMs, monotonicMs: this.#wallMs }) };

  readonly #network = {
    asOf: (): AsOf => ({ ...this.#inputs.asOf, time: new Date(this.#wallMs).toISOString() }),
    statuses: () => [...this.#inputs.nodes],
    record: <Value>(kind: RecordKind<Value>, node: string): Value | undefined => {
      const text = this.#inputs.records[`${kind.number} ${node}`];
      return text === undefined ? undefined : (kind.decode(Buffer.from(text, 'base64')) ?? undefined);
    },
  };

  #latestSilenceEntries(): ReplicatedEntry[] {
    const entries = this.#inputs.nodes.flatMap(({ id }) => this.#network.record(silencesKind, id) ?? []);
    return [...new Map(entries.sort((a, b) => a.version - b.version).map((entry) => [entry.key, entry])).values()];
  }

  #createFindings(exceptions: ExceptionSwitch): Findings {
    const view = {
      ...this.#network,
      ...this.#clock,
      subscribe: () => undefined,
      nodeCount: () => this.#inputs.nodes.length,
      conditionStartMs: () => undefined,
    };
    const findings = new Findings(view, exceptions);
    findings.add({
      findings: () => this.#inputs.drafts,
      review: () => this.#inputs.reviewed,
      graph: () => graphPartOf(this.#inputs),
    });
    // The tracker reads only the names of the checks and the windows of the rules.
    findings.consult({
      ...recordAdvisers,
      policy: () => ({ checks: this.#inputs.checks.map((name) => ({ name })) }) as never,
      rule: (name) => ({ overSeconds: this.#inputs.ruleWindowsSeconds[name] }) as never,
      isAnnounced: (finding) => this.#deliveries.isAnnounced(finding),
    });
    const isRevoked = (): boolean => false;
    const entries = (): ReplicatedEntry[] =>
      this.#silenceEntries.filter(({ expiresAtMs }) => (expiresAtMs ?? Infinity) > this.#wallMs);
    const context = { ...contextOf({ clock: this.#clock, network: this.#network }), ...findings.results, isRevoked };
    const acknowledgements = new Acknowledgements(context, entries, async () => undefined);
    findings.add({
      reviewStage: 'silence',
      review: (given, { nodes }): readonly Finding[] =>
        acknowledgements.attach(
          attachSilences(given, silencesOf(entries(), isRevoked, this.#wallMs), nodes, exceptions),
        ),
    });
    return findings;
  }

  #createNotifier(exceptions: ExceptionSwitch): Notifier {
    const { node: id, name } = this.#inputs.asOf;
    const sinks = readSinks('slack:http://chat.example/');
    return new Notifier({
      self: { id, name, cluster: 'starling' },
      clock: this.#clock,
      scheduler: { lostTime: new StallMeter(this.#clock) },
      network: { ...this.#network, onRecord: () => undefined },
      problems: this.#findings.problems,
      exceptions,
      explainEnd: (finding) => finding,
      publish: (kind, value) => {
        if (kind.number === notificationsKind.number) this.#deliveries.onRecord(id, value as readonly Notified[]);
      },
      guard: (work) => void this.#sending.push(work()),
      log: { info: () => undefined, warn: () => undefined },
      sinks: sinks.ok ? sinks.value : [],
      heartbeat: null,
      orphans: () => ({ counts: {}, problems: [] }),
      pageUrl: null,
      routes: () => [],
      send: async (sink, message, context) => {
        const { text } = JSON.parse(sink.receiver.request(message, context, sink.url()).body) as { text: string };
        this.messages.push({ atMs: this.#wallMs - epochMs, sender: name, text });
      },
      stored: emptyState,
      store: () => undefined,
    });
  }
}

function graphPartOf({ subjects, watched }: Inputs): GraphPart {
  return {
    needsOf: ({ id }) => subjects[id]?.needs ?? [],
    clientsOf: ({ id }) => subjects[id]?.clients ?? [],
    workedAtMs: ({ id }) => {
      const text = subjects[id]?.workedAtMs;
      return text === undefined ? undefined : Number(text);
    },
    watchedSubjects: () => watched,
  };
}
