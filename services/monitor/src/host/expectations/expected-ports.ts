import type { FeatureContext } from '../../core/feature/feature.ts';
import type { ExpectedPort } from '../../records/entrances/declaration.ts';
import { portUnitsKind } from './evidence.ts';
import { expectationsKind } from './record.ts';

/** Returns undefined unless this machine is expected to serve a TCP port, or was until a recent stop. */
export function findExpectedPort(
  { network, self }: Pick<FeatureContext, 'network' | 'self'>,
  port: number,
): ExpectedPort | undefined {
  const { expectations = [] } = network.record(expectationsKind, self.id) ?? {};
  const state = expectations.find(({ kind, name }) => kind === 'port' && name === String(port))?.state;
  if (state === undefined || state === 'new' || state === 'retired') return undefined;
  const unit = network.record(portUnitsKind, self.id)?.find((entry) => entry.port === String(port))?.unit;
  return { isStopped: state === 'stopped', unit };
}
