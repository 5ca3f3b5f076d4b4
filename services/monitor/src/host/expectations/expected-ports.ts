import type { FeatureContext } from '../../core/feature/feature.js';
import type { ExpectedPort } from '../../records/entrances/declaration.js';
import { portUnitsKind } from './evidence.js';
import { expectationsKind } from './record.js';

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
