/**
 * Decides when the files of this machine are scanned (file-scan.ts).
 *
 * A fault on this machine, or a failing site above it, causes a scan whose result enters the journal. A later repair then
 * cannot overwrite the evidence. A survey is a scan whose result is dropped: it only learns the targets of links, and which
 * files change all the time. Surveys follow the start of the node and new software, so a calm machine is never scanned.
 */
import { TokenBucket } from '@starling/gossip';
import type { Task } from '@starling/runtime';
import { scanBlindSpots } from '../../records/gap-subjects.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { ifUnread } from '@starling/telemetry/machine';
import { purposeOf } from '../../machine/unit-names.ts';
import { FileScan } from './file-scan.ts';
import { scanLimits } from './local-files.ts';
import type { JournalEntry } from './record.ts';

type Context = Pick<FeatureContext, 'machine' | 'scheduler' | 'clock'>;

/** Any number of faults cause six scans in a row, and then two scans a minute, so that a later fault gets its scan soon. */
const scanRate = { burst: 6, pauseMs: 30_000, minGapMs: 3_000 } as const;
const surveyDelayMs = 20_000;
const surveyGapMs = 10 * 60_000;
const followIntervalMs = 60_000;
const youngFollowDelayMs = 14_000;
/** For this long after a scan for a fault, each swap of a link enters the journal, so that an undone swap is not offered again. */
const repairMs = 6 * 3_600_000;
/** systemd has 10 s to answer, and the files have their own limit. A scan that takes longer hangs in a call. */
const hangMs = 12_000 + scanLimits.durationMs;

export interface ScanListener {
  readonly onChanges: (changes: readonly JournalEntry[]) => unknown;
  /** Called with the files that have turned out to be rewritten every few seconds. */
  readonly onConstantFiles: (paths: ReadonlySet<string>) => unknown;
}

export class ScanSchedule {
  readonly #context: Context;
  readonly #scan: FileScan;
  readonly #listener: ScanListener;
  readonly #budget: TokenBucket;
  readonly #suspectedUnits = new Set<string>();
  #nextScan: Task | null = null;
  #nextSurvey: Task | null = null;
  #nextLook: Task | null = null;
  /** These times are on the monotonic clock. */
  #scannedAtMs = Number.NEGATIVE_INFINITY;
  #faultAtMs = Number.NEGATIVE_INFINITY;
  #surveyedAtMs = Number.NEGATIVE_INFINITY;
  /** True while the file system is being read. No further call is made while a call hangs. */
  #isBusy = false;

  constructor(context: Context, listener: ScanListener) {
    this.#context = context;
    this.#listener = listener;
    this.#scan = new FileScan(context.machine, () => {
      // Frequent deployments must leave scans for the next fault.
      const hasSpareScans = this.#budget.available(this.#nowMs) > scanRate.burst / 2;
      if (hasSpareScans && this.#nowMs - this.#faultAtMs < repairMs) this.#requestScan();
    });
    this.#budget = new TokenBucket(1_000 / scanRate.pauseMs, scanRate.burst, this.#nowMs);
    context.scheduler.every(followIntervalMs, () => this.#follow('all'));
    this.requestSurvey();
  }

  /** Scans soon. Requests that arrive meanwhile share that scan. */
  requestScan(suspectedUnits: readonly string[] = []): void {
    for (const unit of suspectedUnits) this.#suspectedUnits.add(unit);
    this.#faultAtMs = this.#nowMs;
    this.#requestScan();
  }

  #requestScan(): void {
    const refillMs = (1 - this.#budget.available(this.#nowMs)) * scanRate.pauseMs;
    this.#scheduleScan(Math.max(0, refillMs, this.#scannedAtMs + scanRate.minGapMs - this.#nowMs));
  }

  requestSurvey(): void {
    const delayMs = Math.max(surveyDelayMs, this.#surveyedAtMs + surveyGapMs - this.#nowMs);
    this.#nextSurvey ??= this.#context.scheduler.after(delayMs, () => {
      this.#nextSurvey = null;
      this.#surveyedAtMs = this.#nowMs;
      return this.#exclusively(() => this.#scan.scan([]));
    });
  }

  get #nowMs(): number {
    return this.#context.clock.now().monotonicMs;
  }

  #scheduleScan(delayMs: number): void {
    this.#nextScan ??= this.#context.scheduler.after(delayMs, () => {
      this.#nextScan = null;
      return this.#isBusy ? this.#scheduleScan(1_000) : this.#exclusively(() => this.#scanForFault());
    });
  }

  async #scanForFault(): Promise<void> {
    const units = [...this.#suspectedUnits];
    this.#suspectedUnits.clear();
    this.#scannedAtMs = this.#nowMs;
    this.#budget.spend(1, this.#nowMs);
    const { changes, gap } = await this.#scan.scan(units);
    this.#context.machine.reads.note(scanBlindSpots.partial, gap);
    await this.#listener.onChanges(changes);
  }

  #follow(which: 'all' | 'young'): Promise<void> {
    return this.#exclusively(async () => {
      await this.#scan.followChangedFiles(which);
      await this.#listener.onConstantFiles(this.#scan.constantPaths);
    });
  }

  async #exclusively(work: () => Promise<unknown>): Promise<void> {
    if (this.#isBusy) return;
    const { machine, scheduler } = this.#context;
    const alarm = scheduler.after(hangMs, () =>
      machine.reads.note(scanBlindSpots.whole, 'a file system does not answer'),
    );
    this.#isBusy = true;
    try {
      await work().catch(ifUnread);
    } finally {
      this.#isBusy = false;
      alarm.cancel();
      machine.reads.note(scanBlindSpots.whole, null);
    }
    if (!this.#scan.hasYoungFiles) return;
    this.#nextLook ??= scheduler.after(youngFollowDelayMs, () => {
      this.#nextLook = null;
      return this.#follow('young');
    });
  }
}

/** Requests a scan when a unit fails or a container crashes, so that the first message about the end has the result. */
export function scanWhenServicesEnd({ systemd, engine }: Context['machine'], scans: ScanSchedule): void {
  const onEnded = (): ((units: readonly string[]) => void) => {
    let known: ReadonlySet<string> | null = null;
    return (units) => {
      const news = units.filter((unit) => known?.has(unit) === false);
      known = new Set(units);
      if (news.length > 0) scans.requestScan(news);
    };
  };
  const onUnits = onEnded();
  const onContainers = onEnded();
  systemd.onEndedUnits((units) => {
    if (units !== null) onUnits([...units.keys()].filter((unit) => purposeOf(unit) === undefined));
  });
  engine.onUpdate(() => {
    const services = engine.runs.filter(({ isOfCompose, hasPorts }) => isOfCompose || hasPorts);
    const crashed = services.filter(
      ({ exit, crashes, wasAskedToStop }) =>
        crashes.length > 0 || (exit !== null && exit.code !== 0 && !wasAskedToStop),
    );
    onContainers(crashed.map(({ unit }) => unit));
  });
}
