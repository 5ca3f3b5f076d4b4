/**
 * Configures V8 for little memory, and switches to V8's usual speed while a node or a gateway has a lot of work.
 *
 * Most nodes use less than a hundredth of a core. For them, V8's compilers and its large young generation cost more
 * memory and CPU time than they save. A node needs the compilers and the large young generation if its network is large,
 * or if it reads a huge exporter. It needs the compilers alone for a chart of many series. The node sets the flags
 * itself, so that they apply however it is started.
 */
import { setFlagsFromString } from 'node:v8';

export interface V8Process {
  readonly setFlag: (flag: string) => void;
  /** CPU time of all threads since the start of the process. */
  readonly cpuTimeMs: () => number;
  readonly nodeVersion: string;
}

const ownProcess: V8Process = {
  setFlag: setFlagsFromString,
  cpuTimeMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000;
  },
  nodeVersion: process.versions.node,
};

/** A node is busy once its CPU time exceeds this share of a core by `burstCpuMs`, in any period. */
const busyCoreShare = 0.06;
const burstCpuMs = 2_000;
const checkIntervalMs = 1_000;
/** A process returns to little memory after it has used less than this share of a core during `calmPeriodMs`. */
const calmCoreShare = 0.03;
const calmPeriodMs = 60_000;

interface CpuReading {
  readonly atMs: number;
  readonly cpuTimeMs: number;
}

export class V8Tuning {
  readonly #process: V8Process;
  /** The flags that turn on V8's compilers, without the leading dashes. */
  readonly #compilers: readonly string[];
  #excessCpuMs = 0;
  #lastCheck: CpuReading | null = null;
  /** The start of the period whose CPU time decides whether the process stays busy. Null while it is not busy. */
  #periodStart: CpuReading | null = null;

  /** Create it after the program is loaded: V8 ignores every code cache once a flag has changed. */
  constructor(process: V8Process = ownProcess) {
    this.#process = process;
    const hasMaglev = Number.parseInt(process.nodeVersion, 10) >= 24;
    this.#compilers = ['sparkplug', 'turbofan', ...(hasMaglev ? ['maglev'] : [])];
    this.#saveMemory();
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
    this.#setCompilers(true);
    return () => this.#setCompilers(this.#isBusy);
  }

  get #isBusy(): boolean {
    return this.#periodStart !== null;
  }

  #setCompilers(areOn: boolean): void {
    for (const compiler of this.#compilers) this.#process.setFlag(areOn ? `--${compiler}` : `--no-${compiler}`);
  }

  /**
   * A node calls this method whenever it works, and a gateway on a timer. Returns true when the process becomes busy.
   * @param expectsWork makes the process busy at once, and keeps it busy, whatever its CPU time has been
   */
  switchIfBusy(nowMs: number, expectsWork = false): boolean {
    const last = this.#lastCheck;
    const mustSwitch = expectsWork && !this.#isBusy;
    if (last !== null && nowMs - last.atMs < checkIntervalMs && !mustSwitch) return false;
    const cpuTimeMs = this.#process.cpuTimeMs();
    this.#lastCheck = { atMs: nowMs, cpuTimeMs };
    if (!expectsWork) this.#switchBackIfCalm(this.#lastCheck);
    if (last === null || this.#isBusy) return false;
    const allowedCpuMs = busyCoreShare * (nowMs - last.atMs);
    this.#excessCpuMs = Math.max(0, this.#excessCpuMs + cpuTimeMs - last.cpuTimeMs - allowedCpuMs);
    if (this.#excessCpuMs < burstCpuMs && !expectsWork) return false;
    this.#excessCpuMs = 0;
    this.#periodStart = this.#lastCheck;
    this.#setCompilers(true);
    this.#process.setFlag('--no-optimize-for-size');
    this.#process.setFlag('--semi-space-growth-factor=2');
    this.#process.setFlag('--parallel-scavenge');
    return true;
  }

  #switchBackIfCalm(now: CpuReading): void {
    const start = this.#periodStart;
    if (start === null || now.atMs - start.atMs < calmPeriodMs) return;
    if (now.cpuTimeMs - start.cpuTimeMs < calmCoreShare * (now.atMs - start.atMs)) this.#saveMemory();
    else this.#periodStart = now;
  }

  /** Sets the flags for little memory. The heap shrinks at the next full garbage collection. */
  #saveMemory(): void {
    this.#periodStart = null;
    this.#setCompilers(false);
    this.#process.setFlag('--optimize-for-size');
    this.#process.setFlag('--semi-space-growth-factor=1');
    // Waking the helper threads takes longer than collecting a small young generation alone.
    this.#process.setFlag('--no-parallel-scavenge');
  }
}
