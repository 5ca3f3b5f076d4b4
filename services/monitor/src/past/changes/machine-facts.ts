/** Reads properties of a machine, such as its kernel version, and detects changes between two readings. */
import { orUnknown } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { type JournalEntry, makeChange } from './record.ts';

/** Properties of a machine that are watched for changes. An empty string means that the property is unknown. */
export interface MachineFacts {
  readonly bootId: string;
  readonly kernel: string;
  readonly name: string;
  readonly version: string;
  readonly policy: string;
}

export function readSystemFacts(
  machine: Machine,
): Pick<MachineFacts, 'bootId' | 'kernel'> & { readonly system: string } {
  return {
    bootId: machine.bootId,
    kernel: machine.read('/proc/sys/kernel/osrelease').trim() || machine.host.system.release,
    system: /^PRETTY_NAME=["']?([^"'\n]+)/m.exec(orUnknown(() => machine.read('/etc/os-release')) ?? '')?.[1] ?? '',
  };
}

/** Returns the changes, such as a reboot or a new kernel, between two readings. `bootMs` and `nowMs` are Unix times. */
export function changesOfFacts(before: MachineFacts, now: MachineFacts, bootMs: number, nowMs: number): JournalEntry[] {
  const differs = (fact: keyof MachineFacts): boolean =>
    before[fact] !== now[fact] && before[fact] !== '' && now[fact] !== '';
  const changes: JournalEntry[] = [];
  if (differs('kernel')) changes.push(makeChange('kernel', bootMs, now.kernel, before.kernel));
  else if (differs('bootId')) changes.push(makeChange('boot', bootMs));
  if (differs('name')) changes.push(makeChange('renamed', nowMs, now.name, before.name));
  if (differs('version')) changes.push(makeChange('version', nowMs, now.version, before.version));
  if (now.policy !== '' && now.policy !== before.policy) changes.push(makeChange('policy', nowMs, now.policy));
  return changes;
}
