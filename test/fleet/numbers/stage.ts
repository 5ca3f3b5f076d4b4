/** Stages a story on real nodes of the virtual fleet. The nodes run only the features that a number passes on its way. */
import { groupBy } from '@starling/contract';
import { nodeFeatures } from '../../../services/monitor/src/node-features.ts';
import type { ListedFeature } from '../../../services/telemetry/src/feature/feature-list.ts';
import { debian } from '../rig/debian.ts';
import { RecordedEngine } from '../rig/docker.ts';
import { Fleet, type FleetSpec } from '../rig/fleet.ts';
import { gigabyte, type Machine } from '../rig/machine.ts';
import { textFileFolder } from '../rig/node.ts';
import { epochMs } from '../rig/time.ts';
import {
  isMachineOff,
  metrics,
  type Outage,
  pageAt,
  pieceAt,
  readingAt,
  type Story,
  type TrueSeries,
} from './story.ts';

const usedFeatures = ['handover', 'policy', 'appMetrics', 'conditions', 'history', 'series'];
export const collectorsOff =
  'capacity,container,disk-errors,disk,hardware,kernel-limits,paging,pressure,swap,tcp,temperature';
const settings = {
  STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock',
  STARLING_COLLECTORS_OFF: collectorsOff,
};
const rulesPath = '/etc/starling/rules.json';

/** Replaces all other features by their fallbacks, so that a story costs less. */
export function withOnlyFeatures(used: readonly string[]): FleetSpec['adapt'] {
  const features = Object.entries<ListedFeature>(nodeFeatures.features).map(
    ([name, feature]): [string, ListedFeature] => [
      name,
      used.includes(name) ? feature : { ...feature, start: () => ({ offers: feature.fallbacks ?? {} }) },
    ],
  );
  return (base) => ({ ...base, features: { ...nodeFeatures, features: Object.fromEntries(features) } });
}

export class Stage {
  readonly fleet: Fleet;
  readonly #story: Story;
  /** The time of the fleet at which the story begins. */
  readonly #startMs: number;

  private constructor(fleet: Fleet, story: Story) {
    this.fleet = fleet;
    this.#story = story;
    this.#startMs = fleet.nowMs;
  }

  /** @param rules the rules of every node */
  static async open(story: Story, rules: object): Promise<Stage> {
    const fleet = await Fleet.start({
      machines: [],
      seed: story.seed,
      warmUp: 0,
      settings: { ...settings, STARLING_RULES: rulesPath },
      adapt: withOnlyFeatures(usedFeatures),
    });
    await fleet.run(1_000 * story.startOfDay + 86_400_000 - fleet.nowMs);
    const stage = new Stage(fleet, story);
    for (const name of story.machines) {
      const machine = fleet.add({ name });
      machine.cutPower();
      machine.files.write(rulesPath, JSON.stringify(rules));
      stage.#equip(machine);
    }
    return stage;
  }

  /** The present second of the story. */
  get second(): number {
    return (this.fleet.nowMs - this.#startMs) / 1_000;
  }

  /** The Unix time at which the story begins. */
  get startMs(): number {
    return epochMs + this.#startMs;
  }

  runUntil(second: number): Promise<void> {
    return this.fleet.run(Math.max(0, 1_000 * (second - this.second)));
  }

  #at(second: number, act: () => unknown): void {
    if (second < Infinity) this.fleet.after(1_000 * (second - this.second), act);
  }

  #equip(machine: Machine): void {
    const outages = this.#story.outages.filter((outage) => outage.machine === machine.name);
    if (outages[0]?.kind !== 'not-joined') machine.boot(0);
    for (const outage of outages) {
      this.#at(outage.from, () => begin(outage, machine));
      this.#at(outage.to, () => (isMachineOff(outage) ? machine.boot(0) : machine.node.start()));
    }
    const own = this.#story.series.filter((series) => series.machine === machine.name);
    const engine = new RecordedEngine(machine, 'none');
    const pages = new Map<string, () => string>();
    engine.labels.set('web', { 'starling.metrics': '8000' });
    engine.pages.set('web:8000/metrics', (id) => pages.get(id)?.() ?? '');
    for (const [owner, series] of groupBy(own, ({ owner }) => owner)) {
      const [first] = series as [TrueSeries];
      const page = (): string => pageAt(series, this.second);
      const isPresent = (): boolean => pieceAt(first, this.second) !== undefined;
      const path = `${textFileFolder}/${owner}.prom`;
      let container: string | null = null;
      const update = {
        file: () => (isPresent() ? machine.files.write(path, page) : machine.files.remove(path)),
        disk: () => mount(machine, owner, readingAt(first, this.second)),
        interface: () => machine.files.link(`/sys/class/net/${owner}`, `../../devices/pci0000:00/net/${owner}`),
        replica: () => {
          if (!isPresent()) engine.removeReplica(container ?? '');
          else if (container === null) pages.set((container = engine.addReplica('web')), page);
        },
      }[metrics[first.metric].source];
      for (const second of new Set(first.pieces.flatMap(({ from, to }) => [from, to]))) this.#at(second, update);
    }
    machine.files.write('/proc/net/dev', () => interfaceTable(own, this.second));
  }
}

function begin({ kind }: Outage, machine: Machine): void {
  if (kind === 'stop') machine.node.stop();
  if (kind === 'crash') machine.node.crash();
  if (kind === 'shutdown') machine.shutDown();
  if (kind === 'power-cut') machine.cutPower();
}

function mount(machine: Machine, device: string, utilization: number | undefined): void {
  const mountpoint = `/mnt/${device}`;
  machine.files.makeDirectory(mountpoint);
  machine.mounts.set(mountpoint, {
    mountpoint,
    device,
    number: `253:${device.replace(/\D+/, '')}`,
    sizeBytes: gigabyte,
    usedBytes: gigabyte * (utilization ?? 0),
    grownBytesPerSecond: 0,
    isMounted: utilization !== undefined,
    isReadOnly: false,
  });
}

/** Returns /proc/net/dev. The interfaces only receive. */
function interfaceTable(series: readonly TrueSeries[], second: number): string {
  const lines = series.flatMap((one) => {
    const bytes = one.metric === 'system.network.io' ? readingAt(one, second) : undefined;
    return bytes === undefined ? [] : `${one.owner}: ${bytes}${' 0'.repeat(15)}`;
  });
  return (debian.files['/proc/net/dev'] ?? '').replace(/eth0:.*/, lines.join('\n'));
}
