/**
 * Turns OOM kills into metrics. Kills for lack of machine memory and kills at a workload's own limit are counted
 * separately.
 */
import type { MetricDefinition } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';
import { formatLimit } from '../../machine/unit-results.ts';
import type { Kill } from './oom-kills.ts';
import type { ExplainingFacts } from '@starling/telemetry/records';

interface TimedKill extends Kill {
  readonly atMs: number;
}

const maxKills = 1_024;
/**
 * Maximum number of OOM-killed workloads that are reported by name. Each becomes an alert, and a node publishes few
 * alerts.
 */
const maxVictims = 4;
const unknownVictim = 'a container or service';
const machineKills: MetricDefinition = {
  name: 'starling.memory.machine_oom_kills',
  attributes: {},
  unit: '{process}',
  type: 'counter',
  exponent: 0,
};

export class KillLog {
  #machineKills = 0;
  #lastOfMachine: Kill | null = null;
  /** The OOM kills that were caused by a workload's own memory limit, oldest first. */
  #atLimit: readonly TimedKill[] = [];

  add(kills: readonly Kill[], atMs: number): void {
    for (const kill of kills)
      if (!kill.isAtLimit) [this.#machineKills, this.#lastOfMachine] = [this.#machineKills + kill.count, kill];
      else if (kill.victim?.isForeign !== true) this.#atLimit = [...this.#atLimit, { ...kill, atMs }].slice(-maxKills);
  }

  /** Names the victim of the last machine-wide OOM kill, such as `killed: shop/postgres-0`. */
  describeVictim(): ExplainingFacts | undefined {
    const { victim, isCertain } = this.#lastOfMachine ?? {};
    if (!victim) return undefined;
    const killed = isCertain ? 'killed' : 'probably killed';
    return { text: `${killed}: ${victim.name}`, culprit: victim.name, facts: { kill: `${killed} ${victim.name}` } };
  }

  /**
   * Returns the OOM kill metrics. Kills at a workload's memory limit are included only if they happened after
   * `sinceMs`, and if their victim has not been deleted.
   */
  readings(sinceMs: number, isDeleted: (victim: string) => boolean): Reading[] {
    this.#atLimit = this.#atLimit.filter(({ atMs, victim }) => atMs > sinceMs && !isDeleted(victim?.name ?? ''));
    const byName = new Map<string, Reading>();
    for (const kill of this.#atLimit) {
      const consumer = kill.victim?.name ?? unknownVictim;
      const value = (byName.get(consumer)?.value ?? 0) + kill.count;
      const metric = { ...machineKills, name: 'starling.memory.limit_kills', type: 'gauge', attributes: { consumer } };
      byName.delete(consumer);
      byName.set(consumer, { metric: metric as MetricDefinition, value, reason: describeKill(kill) });
    }
    return [{ metric: machineKills, value: this.#machineKills }, ...[...byName.values()].slice(-maxVictims)];
  }
}

function describeKill({ victim, isCertain }: Kill): string {
  const killed = isCertain ? 'was killed' : 'was probably killed';
  if (victim?.hasSeveralLimits === true) return `${killed} at the memory limit of one of its containers`;
  if (victim === null || victim.limitBytes === null) return `${killed} at its memory limit`;
  return `${killed} at its memory limit of ${formatLimit(victim.limitBytes)}`;
}
