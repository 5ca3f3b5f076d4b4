/** Tests the line to a receiver without sending anything. */
import { connect, type LookupFunction } from 'node:net';
import { addressTimeoutMs } from '../../platform/probes/trusted-context.ts';
import { isMailUrl, readMailAddress } from './mail-address.ts';

/** The test waits as long as a request does, so that it never fails on a line that could carry the request. */
const timeoutMs = 10_000;

/** Resolves to true if the receiver's machine answers an attempt to connect, even by refusing it. */
export function reaches(url: URL, lookup: LookupFunction): Promise<boolean> {
  const mail = isMailUrl(url) ? readMailAddress(url) : null;
  const port = mail?.ok === true ? mail.value.port : Number(url.port || (url.protocol === 'https:' ? 443 : 80));
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const options = { host, port, lookup, autoSelectFamily: true, autoSelectFamilyAttemptTimeout: addressTimeoutMs };
  const socket = connect({ ...options, signal: AbortSignal.timeout(timeoutMs) }).unref();
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'));
  }).finally(() => socket.destroy());
}
