/** Asks file systems for their space, so that a mount that hangs costs only its own values. */
import { setImmediate } from 'node:timers/promises';
import type { AskMounts, Space } from '../machine/host.ts';
import type { Files } from '../machine/files.ts';
import { toByteString } from '../machine/mount-table.ts';
import type { FileSystem } from './mounts.ts';
import { type Outcome, outcomeOfError, Poller, type TimeLimits } from './source.ts';

const mountLimits: TimeLimits = { waitMs: 1_000, deadlineMs: 10_000 };
/** Bounds the processes that wait for single mounts. */
const maxWaiting = 64;
const noAnswer = { state: 'failed', reason: 'it does not answer', isTimeout: true } as const;

/** Asks all mounts with one request. If that takes long, it asks each alone, until the mount answers in time again. */
export class MountProber {
  readonly #machine: Files;
  readonly #closing: AbortSignal;
  readonly #ask: AskMounts;
  readonly #limits: TimeLimits;
  /** By mount point. */
  readonly #suspects = new Map<string, Poller<Space | null>>();

  constructor(machine: Files, closing: AbortSignal, ask?: AskMounts, limits: TimeLimits = mountLimits) {
    this.#machine = machine;
    this.#closing = closing;
    this.#ask = ask ?? ((paths, cancelled) => machine.host.statfs(paths, cancelled));
    this.#limits = limits;
  }

  /** By mount point. */
  async probe(fileSystems: readonly FileSystem[]): Promise<ReadonlyMap<string, Outcome<Space | null>>> {
    const mountpoints = new Set(fileSystems.flatMap(({ mounts }) => mounts.map(({ mountpoint }) => mountpoint)));
    for (const mountpoint of this.#suspects.keys()) if (!mountpoints.has(mountpoint)) this.#suspects.delete(mountpoint);
    const outcomes = await this.#askTogether([...mountpoints].filter((mountpoint) => !this.#suspects.has(mountpoint)));
    const requests: Promise<unknown>[] = [];
    for (const mountpoint of [...mountpoints].filter((one) => !outcomes.has(one))) {
      requests.push(this.#askAlone(mountpoint).then((outcome) => outcomes.set(mountpoint, outcome)));
      // Starting a process blocks for a moment, and earlier ones end meanwhile.
      await setImmediate();
    }
    await Promise.all(requests);
    return outcomes;
  }

  /** Empty if the request fails or takes long. */
  async #askTogether(mountpoints: readonly string[]): Promise<Map<string, Outcome<Space | null>>> {
    if (mountpoints.length === 0) return new Map();
    const { waitMs } = this.#limits;
    const paths = mountpoints.map((mountpoint) => toByteString(this.#machine.root) + mountpoint);
    const request = new Poller(
      (cancelled) => this.#ask(paths, cancelled),
      { waitMs, deadlineMs: waitMs },
      this.#machine,
    );
    const { value: answers = [], durationMs = 0 } = await request.poll(this.#closing);
    return new Map(
      answers.map((answer, i): [string, Outcome<Space | null>] => [
        mountpoints[i] ?? '',
        answer instanceof Error ? outcomeOfError(answer, durationMs) : { state: 'ok', value: answer, durationMs },
      ]),
    );
  }

  async #askAlone(mountpoint: string): Promise<Outcome<Space | null>> {
    const poller =
      this.#suspects.get(mountpoint) ??
      new Poller(
        async (cancelled) => {
          const [answer = null] = await this.#ask([toByteString(this.#machine.root) + mountpoint], cancelled);
          if (answer instanceof Error) throw answer;
          return answer;
        },
        this.#limits,
        this.#machine,
      );
    this.#suspects.set(mountpoint, poller);
    const waiting = [...this.#suspects.values()].filter(({ isRunning }) => isRunning).length;
    if (waiting >= maxWaiting && !poller.isRunning)
      return { state: 'failed', reason: `it was not asked, because ${maxWaiting} other mounts do not answer` };
    const outcome = await poller.poll(this.#closing);
    const { state, durationMs = Number.POSITIVE_INFINITY } = outcome;
    if (!poller.isRunning && durationMs < this.#limits.waitMs) this.#suspects.delete(mountpoint);
    const isSilent = state === 'pending' || outcome.isTimeout === true;
    return isSilent ? noAnswer : outcome;
  }
}
