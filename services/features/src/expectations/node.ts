/**
 * Alerts when something that used to work on a machine stops working. No configuration and no root access are needed.
 *
 * Every 30 s, the node lists its listening ports, mounts, default routes, DNS resolvers and link speeds. Whatever the
 * first scan finds, and whatever appears later and stays, is "expected" from then on (ledger.ts). The list is saved, so
 * a service that does not return after a reboot is noticed. If an expected item stays away and was not stopped on
 * purpose, the node sets a metric such as `starling.port.closed{port="443"}`. A built-in rule then raises a finding:
 *
 *     web-1: port 443 (nginx) has stopped listening
 *
 * To stop expecting that port, a user runs `starling retire web-1 443` on any node.
 */
import { readBoolean, setting, type ValidSettingValues } from '@starling/runtime';
import { consumerSettings } from '../consumers/setting.js';
import type { Feature, FeatureContext, RunningFeature, StoredFile } from '../feature.js';
import { probeSettings } from '../shared/probes/settings.js';
import { roomForYieldingRecords } from '../shared/record-room.js';
import { expectationHandlers } from './handlers.js';
import { noteMachineScan } from './latest-scan.js';
import { earnMs, type Entry } from './ledger.js';
import { openMachineAccess } from './machine-access.js';
import { ExpectationMonitor } from './monitor.js';
import {
  type Expectation,
  expectationId,
  type ExpectationList,
  type ExpectationKind,
  expectationKinds,
  expectationsKind,
  type RetireRequest,
  retireRequestsKind,
} from './record.js';
import { RetireRequests, retireSubject } from './retire-requests.js';
import { expectationsFile, parseStoredExpectations, type StoredExpectations } from './stored.js';

const settings = {
  expectations: setting(
    'EXPECTATIONS',
    'true',
    readBoolean,
    'Expects the ports, mounts, default route, DNS and link speeds that have worked on this machine to keep working, and notices systemd units in a restart loop (docs/expectations.md). Every member can read the ports and mount points.',
  ),
  ...probeSettings,
  ...consumerSettings,
} as const;

type Context = FeatureContext<ValidSettingValues<typeof settings>>;

export const expectationsFeature: Feature<typeof settings> = {
  settings,
  start: async (context): Promise<RunningFeature> => {
    const kinds = observedKinds(context);
    const file = context.storage(expectationsFile);
    const own =
      kinds.length === 0 ? null : new OwnExpectations(context, kinds, file, await file.read(parseStoredExpectations));
    const requests = new RetireRequests((current, isUrgent) => {
      context.publish(retireRequestsKind, current, { isUrgent });
      own?.retire(current);
    });
    context.network.onRecord(retireRequestsKind, (_node, received) => context.guard(() => own?.retire(received)));
    return {
      handlers: expectationHandlers(context, requests),
      onReadings: (readings, isComplete) => {
        if (isComplete) {
          own?.monitor.noteFailedUnits(readings);
          requests.dropExpired(context.clock.now().monotonicMs);
        }
        if (own?.monitor.isScanDue(context.clock.now().monotonicMs) === true) context.guard(() => own.scan());
      },
      readings: () => own?.monitor.readings(context.clock.now().monotonicMs) ?? [],
      explainCondition: (_rule, { name, attributes: { unit = '' } }) =>
        name.startsWith('starling.systemd.unit_') ? own?.monitor.describePortsOf(unit) : undefined,
      stop: () => own?.stop(),
    };
  },
};

/**
 * Returns which kinds of items this node watches. In Kubernetes, ports come and go with pods, and each pod has its own
 * route and DNS. So a pod watches only mounts and links, and only if it can see the host's files.
 */
function observedKinds({ settings: { expectations, probes }, machine: { root } }: Context): ExpectationKind[] {
  if (!expectations || process.platform !== 'linux') return [];
  if ('KUBERNETES_SERVICE_HOST' in process.env) return root === '' ? [] : ['mount', 'link'];
  return expectationKinds.filter((kind) => kind !== 'dns' || probes);
}

/** A node remembers this many completed `starling retire` requests, so that it does not carry out a request twice. */
const maxRememberedRetirements = 128;

class OwnExpectations {
  readonly monitor: ExpectationMonitor;
  readonly #context: Context;
  readonly #kinds: readonly ExpectationKind[];
  readonly #file: StoredFile;
  #retirements: readonly string[];
  #published = '';
  #savedKey: string;
  #saving: Promise<void> = Promise.resolve();
  #isStopped = false;

  constructor(context: Context, kinds: readonly ExpectationKind[], file: StoredFile, saved: StoredExpectations | null) {
    this.#context = context;
    this.#kinds = kinds;
    this.#file = file;
    this.#retirements = saved?.retirements ?? [];
    this.#savedKey = keyOf(saved);
    this.monitor = new ExpectationMonitor(
      {
        machine: openMachineAccess(context.machine.root),
        kinds,
        saved,
        showsOwners: context.settings.consumers !== 'false',
        isRuleOn: (name) => context.rule(name) !== undefined,
        queryDns: (query) => context.probes.queryDns(query),
        systemMonotonicMs: () => Number(process.hrtime.bigint() / 1_000_000n),
      },
      context.clock.now().monotonicMs,
    );
  }

  async scan(): Promise<void> {
    const { self, clock } = this.#context;
    noteMachineScan(self, await this.monitor.scan(clock.now().monotonicMs));
    if (!this.#isStopped) this.#publishAndSave(false);
  }

  /**
   * Handles `starling retire` requests, which tell this node to stop monitoring a port or mount. Each request is
   * carried out only once. Otherwise an old request would also retire a port that has since come back.
   */
  retire(requests: readonly RetireRequest[]): void {
    if (requests.length === 0) return;
    const { self, log } = this.#context;
    const bySubject = new Map(requests.map(({ subject, nonce }) => [subject, subject + nonce]));
    for (const id of this.monitor.list().map(expectationId)) {
      const request = bySubject.get(retireSubject(self.id, id));
      if (request === undefined || this.#retirements.includes(request)) continue;
      this.monitor.retire(id);
      this.#retirements = [...this.#retirements, request].slice(-maxRememberedRetirements);
      log.info({ expectation: id }, 'Retired an expectation');
      this.#publishAndSave(true);
    }
  }

  /**
   * On shutdown, saves how long each new port and mount has existed. An item is monitored only once it has existed long
   * enough, and a restart must not reset that time.
   */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const isEarning = ({ state, traits, presentMs }: Entry): boolean =>
      state === 'new' || (traits.isConfigured === false && presentMs < earnMs.casual);
    if (this.monitor.save().entries.some(isEarning)) this.#savedKey = '';
    this.#save();
    await this.#saving;
  }

  #publishAndSave(isUrgent: boolean): void {
    const expectations = this.monitor.list();
    const text = JSON.stringify(expectations);
    if (text !== this.#published) this.#context.publish(expectationsKind, this.#fitting(expectations), { isUrgent });
    this.#published = text;
    this.#save();
  }

  /**
   * Truncates the list of expected ports and mounts to fit this node's size limit for published records. The node's
   * other records take priority.
   */
  #fitting(expectations: readonly Expectation[]): ExpectationList {
    const { network, self } = this.#context;
    const before = network.record(expectationsKind, self.id);
    const room =
      roomForYieldingRecords(this.#context) + (before === undefined ? 0 : expectationsKind.encode(before).length);
    for (let count = expectations.length; ; count = Math.floor(count / 2)) {
      const list = {
        kinds: this.#kinds,
        expectations: expectations.slice(0, count),
        omitted: expectations.length - count,
      };
      if (count === 0 || expectationsKind.encode(list).length <= room) return list;
    }
  }

  #save(): void {
    const stored: StoredExpectations = { ...this.monitor.save(), retirements: this.#retirements };
    const key = keyOf(stored);
    if (key === this.#savedKey) return;
    this.#savedKey = key;
    const text = JSON.stringify(stored);
    this.#saving = this.#saving.then(() => this.#file.write(text));
  }
}

/**
 * Summarizes the state to be saved, leaving out the values that change with every scan. The state is written to disk
 * only when this summary changes.
 */
function keyOf(stored: StoredExpectations | null): string {
  if (stored === null) return '';
  const entries = stored.entries.map(({ kind, name, state, isReported, bootId, bestLevel, traits }) =>
    [kind, name, state, isReported, bootId, bestLevel, traits.owner, traits.unit, traits.isConfigured].join(),
  );
  return [stored.kinds, entries, stored.loops.map(({ unit }) => unit), stored.retirements].join('\n');
}
