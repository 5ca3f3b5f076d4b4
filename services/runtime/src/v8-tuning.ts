/**
 * Configures V8 for little memory, and switches to V8's usual speed while a node or a gateway has a lot of work.
 *
 * Most nodes use less than a hundredth of a core. For them, V8's compilers and its large young generation cost more
 * memory and CPU time than they save. A node in a large network needs the quick compilers and the large young generation.
 * TurboFan pays only while a node is busy, as in a join or with a huge exporter: otherwise it keeps compiling functions
 * that run once a minute. A node needs the compilers alone for a chart of many series. The node sets the flags itself, so
 * that they apply however it is started. The exception is `--max-semi-space-size`, which V8 reads only at the start of
 * the process, so the `starling` command, the images and the systemd units pass that flag to Node.js.
 */
import { setFlagsFromString } from 'node:v8';

export interface V8Process {
  readonly setFlag: (flag: string) => void;
  /** CPU time of all threads since the start of the process. */
  readonly cpuTimeMs: () => number;
}

const ownProcess: V8Process = {
  setFlag: setFlagsFromString,
  cpuTimeMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000;
  },
};

/** The flags that turn on the compilers other than TurboFan, without the leading dashes. */
const quickCompilers = ['sparkplug', 'maglev'];

/** A node is busy once its CPU time exceeds this share of a core by `burstCpuMs`, in any period. */
const busyCoreShare = 0.06;
const burstCpuMs = 2_000;
const checkIntervalMs = 1_000;
/**
 * A process returns to little memory after it has used less than this share of a core during `calmPeriodMs`. A process
 * with steady work keeps its memory, and stops being busy below `busyCoreShare`.
 */
const calmCoreShare = 0.03;
const calmPeriodMs = 60_000;

export type Workload = 'little' | 'steady' | 'busy';

interface CpuReading {
  readonly atMs: number;
  readonly cpuTimeMs: number;
}

export class V8Tuning {
  readonly #process: V8Process;
  #workload: Workload = 'little';
  #excessCpuMs = 0;
  #lastCheck: CpuReading | null = null;
  /** The start of the period whose CPU time decides whether the process stays busy. Null while it is not busy. */
  #periodStart: CpuReading | null = null;

  /** Create it after the program is loaded: V8 ignores every code cache once a flag has changed. */
  constructor(process: V8Process = ownProcess) {
    this.#process = process;
    this.#setFlags('little');
    // The HTTP parser of undici is WebAssembly. Optimizing it for a few notifications would take 30 MiB at the peak.
    process.setFlag('--no-wasm-dynamic-tiering');
    process.setFlag('--no-wasm-tier-up');
    // By default, V8 lets the heap grow to four times its live size before it collects. This flag sets no heap limit.
    process.setFlag('--heap-growing-percent=20');
  }

  /**
   * Turns the compilers on for a long loop, because the interpreter is ten times slower. Returns the function that ends
   * the loop. V8 keeps the machine code of all functions that run meanwhile, so the compilers must not stay on.
   */
  beginLongLoop(): () => void {
    this.#setCompilers('busy');
    return () => this.#setCompilers(this.#workload);
  }

  /**
   * A node calls this method whenever it works, and a gateway on a timer. Returns true when the process begins to use more
   * memory.
   * @param expected the least workload, which applies at once, whatever the CPU time has been
   */
  switchIfBusy(nowMs: number, expected: Workload = 'little'): boolean {
    const last = this.#lastCheck;
    const previous = this.#workload;
    const mustSwitch = expected !== previous && expected !== 'little' && previous !== 'busy';
    if (last !== null && nowMs - last.atMs < checkIntervalMs && !mustSwitch) return false;
    const now = { atMs: nowMs, cpuTimeMs: this.#process.cpuTimeMs() };
    this.#lastCheck = now;
    if (expected === 'busy') this.#periodStart = now;
    else if (this.#periodStart !== null) this.#endIfCalm(this.#periodStart, now, expected);
    else if (last !== null) this.#beginIfBusy(last, now);
    const workload = this.#periodStart === null ? expected : 'busy';
    if (workload === previous) return false;
    this.#setFlags(workload);
    return previous === 'little';
  }

  #beginIfBusy(last: CpuReading, now: CpuReading): void {
    const allowedCpuMs = busyCoreShare * (now.atMs - last.atMs);
    this.#excessCpuMs = Math.max(0, this.#excessCpuMs + now.cpuTimeMs - last.cpuTimeMs - allowedCpuMs);
    if (this.#excessCpuMs >= burstCpuMs) this.#periodStart = now;
  }

  #endIfCalm(start: CpuReading, now: CpuReading, expected: Workload): void {
    if (now.atMs - start.atMs < calmPeriodMs) return;
    const coreShare = (now.cpuTimeMs - start.cpuTimeMs) / (now.atMs - start.atMs);
    this.#periodStart = coreShare < (expected === 'steady' ? busyCoreShare : calmCoreShare) ? null : now;
  }

  /** After a switch to little work, the heap shrinks at the next full garbage collection. */
  #setFlags(workload: Workload): void {
    this.#workload = workload;
    this.#excessCpuMs = 0;
    this.#setCompilers(workload);
    this.#setSwitch('optimize-for-size', workload === 'little');
    this.#process.setFlag(`--semi-space-growth-factor=${workload === 'little' ? 1 : 2}`);
    // Waking the helper threads takes more CPU time than collecting the young generation alone.
    this.#setSwitch('parallel-scavenge', workload === 'busy');
  }

  #setCompilers(workload: Workload): void {
    for (const compiler of quickCompilers) this.#setSwitch(compiler, workload !== 'little');
    this.#setSwitch('turbofan', workload === 'busy');
  }

  #setSwitch(name: string, isOn: boolean): void {
    this.#process.setFlag(isOn ? `--${name}` : `--no-${name}`);
  }
}
