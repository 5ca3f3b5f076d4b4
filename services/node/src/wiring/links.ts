/** Gives the features the measurements and probes of the transport. */
import { performance } from 'node:perf_hooks';
import type { Links } from '@starling/monitor/core/feature/links';
import type { CertificateSource, Member } from '@starling/network';
import type { NodeBase } from './base.js';

export function linksOf({ settings, platform }: NodeBase, member: Member, certificates: CertificateSource): Links {
  const options = { ...settings.listen, certificates: certificates.current };
  return {
    read: (connection) => member.connections.readLink(connection),
    requestEcho: (connection) => member.submit({ type: 'echo-wanted', connection }),
    probe: (address, type, onResult) => void platform.probePath(address, type, options).then(onResult),
    isDiscovered: (address) => member.state.isDiscovered(address),
    busyMs: () => performance.eventLoopUtilization().active,
  };
}
