/** Runs the metrics, the topics, the events and the list of members for a program. The caller passes the key, the files, the clock and the sockets. */
import { setImmediate } from 'node:timers/promises';
import {
  encodeTraceStep,
  type Input,
  type NodeId,
  topicChangesKind,
  topicsKind,
  traceKindNumber,
} from '@starling/gossip';
import { TaskGroup } from '@starling/runtime';
import { LocalMember, type MemberResources } from '../local-member.ts';
import type { MemberList } from '../members/member-list.ts';
import { SnapshotPublisher } from '../snapshots/snapshot-publisher.ts';
import { TraceParticipant } from '../traces/participant.ts';
import type { Member, TestMember } from './api.ts';
import { DeliveryWatch, handoverMs } from './delivery-watch.ts';
import { EventListeners } from './event-listeners.ts';
import { rememberEventOrigins } from './event-origins.ts';
import { Joining } from './joining.ts';
import { labelMaskOf } from './label-mask.ts';
import { watchNetworkFaults, watchOverBudget } from './network-faults.ts';
import { followOperatorLists, operatorListKinds } from './operator-lists.ts';
import { OwnDescriptor } from './own-descriptor.ts';
import { OwnEvents } from './own-events.ts';
import { OwnMetrics } from './own-metrics.ts';
import { OwnTopics } from './own-topics.ts';
import { Sender } from './sender.ts';
import { Subscriptions } from './subscriptions.ts';
import { watchUnansweredUdp } from './tcp-fallback.ts';

export interface ProgramOptions {
  /** The release of Starling. */
  readonly version: string;
  readonly operatorKeys: readonly string[];
  readonly isReplica: boolean;
  /** True if the member may be the only member although it is no seed, as in a test network. */
  readonly mayBeAlone?: boolean;
  /** Must not throw. */
  readonly onError: (error: Error) => void;
}

export interface RunningProgram extends TestMember {
  /** Makes the farewell say that this member will not return. */
  readonly retire: () => void;
}

/** @throws StartError */
export async function startProgram(resources: MemberResources, options: ProgramOptions): Promise<RunningProgram> {
  const { settings, identity, clock } = resources;
  const { version, operatorKeys, isReplica, mayBeAlone = false, onError } = options;
  const scheduler = new TaskGroup(resources.scheduler, (error) => onError(error as Error));
  const reportFaults = watchNetworkFaults(clock.now(), onError);
  const reportOverBudget = watchOverBudget(onError);
  const reportUnansweredUdp = watchUnansweredUdp({
    tcpReasonOf: (connection) => member.driver.transport?.statistics(connection)?.tcpReason ?? null,
    scheduler,
    onError,
  });
  const descriptor = new OwnDescriptor({
    name: settings.name,
    version,
    labels: settings.labels,
    isReplica,
    clock,
    requestSample: (atMs) => member.driver.sampleBy(atMs),
  });
  const ownMetrics: OwnMetrics = new OwnMetrics({
    clock,
    scheduler,
    mask: labelMaskOf(identity),
    onError,
    onChanged: () => {
      descriptor.requestSample();
      snapshots.request();
    },
  });
  const takeSample = (): Input[] => {
    const { metrics, values } = ownMetrics.measure(descriptor.current);
    return [...descriptor.takeChange(metrics), { type: 'sampled', values }];
  };
  const readAndSample = async (): Promise<void> => {
    await ownMetrics.readLive();
    for (const input of takeSample()) member.driver.feed(input);
  };
  const member: LocalMember = new LocalMember(resources, {
    descriptor: descriptor.current,
    understoodKinds: [topicsKind, topicChangesKind, traceKindNumber, ...operatorListKinds],
    // The sample is the heartbeat of this member. The program's readers run outside the engine's step.
    sample: () => {
      if (!ownMetrics.hasLiveSources) return takeSample();
      // A timer would cost the process a further wake-up for each sample.
      queueMicrotask(() => void readAndSample().catch(onError));
      return [];
    },
    onEvent: (event, now) => {
      reportFaults(event, now);
      reportUnansweredUdp(event);
      joining.onEvent(event);
      traces.onEvent(event);
      eventListeners.onEvent(event);
      if (event.type === 'turn-granted') {
        sender.onTurn();
        delivery.onSent();
      }
      if (event.type === 'budget-exceeded') reportOverBudget(members.originOf(event.origin));
      if (event.type === 'own-identity-conflict' && !event.repeated) {
        ownTopics.repeatAll();
        sender.request();
      }
    },
  });
  const { members } = member;
  const subscriptions = new Subscriptions({ members, scheduler, onError });
  const eventListeners = new EventListeners(rememberEventOrigins(members), { scheduler, onError });
  const joining = new Joining(member, scheduler, mayBeAlone);
  if (isReplica) member.driver.retireWithFarewell();
  const traces = new TraceParticipant({
    self: identity.nodeId,
    clock,
    scheduler,
    random: resources.random,
    memberCount: () => members.states().length,
    publish: (step, delivery) => {
      const records = [{ kind: traceKindNumber, payload: encodeTraceStep(step), ...delivery }];
      member.driver.feed({ type: 'records-submitted', records });
    },
  });
  const ownTopics = new OwnTopics();
  const ownEvents = new OwnEvents(scheduler);
  const feed = (input: Input): void => member.driver.feed(input);
  const sender = new Sender(feed, [ownTopics, ownEvents]);
  const delivery = new DeliveryWatch({
    engine: member.engine,
    feed,
    joining,
    hasUnsentValues: () => ownTopics.hasNews,
    scheduler,
    onError,
  });
  const snapshots: SnapshotPublisher = new SnapshotPublisher({
    self: identity.nodeId,
    source: ownMetrics,
    topics: ownTopics,
    requestTurn: () => sender.request(),
    members,
    scrapePaceMs: () => member.engine.scrapePaceMs(),
    followsEarlierRun: identity.incarnation > 1,
    clock,
    scheduler,
  });
  const saveLists = await followOperatorLists({ ...resources, scheduler, operatorKeys, member, members });
  await member.start().catch((error: unknown) => {
    scheduler.cancelAll();
    throw error;
  });
  joining.start();

  let stopping: Promise<void> | null = null;
  const stop = async (): Promise<void> => {
    subscriptions.clear();
    joining.stop();
    try {
      const sent = snapshots.finish().then(() => sender.finish(scheduler));
      const [loss] = await Promise.all([delivery.finish(sent), eventListeners.finish(handoverMs)]);
      await member.stop();
      if (loss !== null) throw loss;
    } finally {
      scheduler.cancelAll();
      await saveLists();
    }
  };
  const requireRunning = (): void => {
    if (stopping !== null) throw new Error('The network has stopped.');
  };
  return {
    id: identity.nodeId,
    address: member.driver.transport?.address ?? '',
    joined: joining.joined,
    publish: async (topic, value) => {
      requireRunning();
      ownTopics.set(topic, value);
      delivery.onPublished(topic);
      sender.request();
      // Without this turn of the event loop, a program that publishes in a loop would starve the network.
      await setImmediate();
    },
    subscribe: (topic, listener) => {
      requireRunning();
      return subscriptions.add(topic, listener);
    },
    broadcast: async (topic, value) => {
      requireRunning();
      const accepted = ownEvents.add(topic, value);
      sender.request();
      await accepted;
    },
    onBroadcast: (topic, listener, onGap) => {
      requireRunning();
      return eventListeners.add(topic, listener, onGap);
    },
    onMember: (listener) => {
      requireRunning();
      return subscriptions.addMemberListener(listener);
    },
    setLabels: async (labels) => {
      requireRunning();
      descriptor.setLabels(labels);
      await setImmediate();
    },
    metric: (name, metricOptions, read) => {
      requireRunning();
      return ownMetrics.add(name, metricOptions, read);
    },
    metricsFrom: (registry) => {
      requireRunning();
      return ownMetrics.addRegistry(registry);
    },
    readMetrics: async () => {
      requireRunning();
      return ownMetrics.readAfresh();
    },
    members: () => members.states().flatMap(({ id }) => listedMember(members, id) ?? []),
    retire: () => member.driver.retireWithFarewell(),
    stop: () => (stopping ??= stop()),
  };
}

/** A restarted member counts as alive only once its labels are the labels of its new run. */
function listedMember(members: MemberList, id: NodeId): Member | null {
  const member = members.get(id);
  return member?.state === 'alive' && members.awaitsDescriptor(id) ? { ...member, state: 'suspect' } : member;
}
