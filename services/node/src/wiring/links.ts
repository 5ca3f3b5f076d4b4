/** Gives the features the measurements and probes of the transport. */
import { performance } from 'node:perf_hooks';
import type { Links } from '@starling/monitor/core/feature/links';
import type { CertificateSource, Driver } from '@starling/network';
import type { NodeBase } from './base.js';

export function linksOf({ settings, platform }: NodeBase, driver: Driver, certificates: CertificateSource): Links {
  const options = { ...settings.listen, certificates: certificates.current };
  return {
    read: (connection) => driver.transport?.readLink(connection) ?? null,
    requestEcho: (connection) => driver.transport?.requestEcho(connection),
    probe: (address, type, onResult) => void platform.probePath(address, type, options).then(onResult),
    isDiscovered: (address) => driver.discovered.has(address),
    busyMs: () => performance.eventLoopUtilization().active,
  };
}
