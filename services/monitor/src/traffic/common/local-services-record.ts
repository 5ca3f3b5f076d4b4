/**
 * The record in which a machine lists the services whose clients the kernel does not name (PROTOCOL 4.25). The feature
 * `dependencies` publishes the record, and the feature `examination` reads it.
 */
import { codecOf, field, firstItems, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { portField } from '../../records/served-ports.ts';

export interface LocalService {
  readonly unit: string;
  /** The TCP ports of the service. The findings about these ports say whether the service has ended. */
  readonly ports: readonly number[];
  /** The Unix time at which a service without a port has ended without failing; otherwise 0. */
  readonly endedAtMs: number;
  /** True if the service was stopped on request. */
  readonly wasStopped: boolean;
}

const maxLocalServices = 16;

/**
 * @clause 4.25
 * @see LocalService
 */
export const localServicesKind: RecordKind<readonly LocalService[]> = {
  name: 'local-services',
  number: kindNumbers['local-services'],
  priority: 'essential',
  shrinks: firstItems('some local services'),
  isEmpty: isEmptyList,
  summary: 'The services behind Unix sockets and loopback ports, which the other services of the machine may need.',
  examples: [
    [],
    [
      { unit: 'mariadb.service', ports: [3_306], endedAtMs: 0, wasStopped: false },
      { unit: 'php8.2-fpm.service', ports: [], endedAtMs: 1_800_000_000_000, wasStopped: true },
    ],
  ],
  ...codecOf(
    field.list(
      field.object<LocalService>({
        unit: field.text(48),
        ports: field.list(portField, 4),
        endedAtMs: field.time,
        wasStopped: field.boolean,
      }),
      maxLocalServices,
    ),
  ),
};
