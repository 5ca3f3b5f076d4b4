/** Tells a node that is being stopped whether its whole machine is shutting down. */
import { type Files, orUnknown } from '@starling/telemetry/machine';
import type { Systemd } from './systemd.ts';

/** Resolves to true only on positive proof. */
export async function isShuttingDown(machine: Files & { readonly systemd: Systemd }): Promise<boolean> {
  if (machine.systemd.isPresent) return machine.systemd.confirmsShutdown();
  const exists = (path: string): boolean => Boolean(orUnknown(() => machine.stat(path)));
  return (
    // systemd forbids logins before a shutdown. A node in a container sees this file, but cannot ask systemd.
    exists('/run/nologin') ||
    // OpenRC stops the services of a runlevel.
    exists('/run/openrc/rc.stopping') ||
    // SysV init halts in runlevel 0, and reboots in runlevel 6.
    /^[06]/.test(orUnknown(() => machine.read('/run/runlevel')) ?? '')
  );
}
