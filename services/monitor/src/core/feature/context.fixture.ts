/** A whole context for the test of one feature of the monitor, on a machine outside Kubernetes unless the test says otherwise. */
import type { NoSettings } from '@starling/telemetry/feature';
import {
  contextOf as telemetryContextOf,
  type ContextParts as TelemetryParts,
} from '../../../../telemetry/src/feature/context.fixture.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { openMachine } from '../../machine/machine.ts';
import type { FeatureContext, OwnMachine } from './feature.ts';

export type ContextParts<Settings> = TelemetryParts<Settings> & { readonly machine?: Partial<OwnMachine> };

export function contextOf<Settings = NoSettings>(
  parts: ContextParts<Settings> = {},
  directory = new MemoryDirectory(new VirtualTime()),
): FeatureContext<Settings> {
  const context = telemetryContextOf(parts, directory);
  const machine = openMachine(telemetryContextOf({}, directory).machine);
  return { ...context, machine: { cluster: () => null, ...machine, ...parts.machine } };
}
