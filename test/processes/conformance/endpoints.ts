/** Endpoints with certificates of one test authority; closed after each test. */
import { afterEach, beforeEach } from 'vitest';
import { createTestAuthority, type TestAuthority } from '../../support/authority.ts';
import {
  credentialsOf,
  hasQuic,
  type TransportEndpoint,
  leafUri,
  openEndpoint,
  type Protocol,
} from '../../support/transport-endpoint.ts';

export const protocols: readonly Protocol[] = ['QUIC', 'TCP'];

/** Skips the tests of this file or `describe` if they use QUIC and the platform has none. */
export function requireQuic(protocol: Protocol = 'QUIC'): void {
  beforeEach(({ skip }) => skip(protocol === 'QUIC' && !hasQuic, 'no QUIC library on this platform'));
}

const opened: { close(): Promise<unknown> }[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((resource) => resource.close()));
});

export function closeAfterTest<T extends { close(): Promise<unknown> }>(resource: T): T {
  opened.push(resource);
  return resource;
}

export async function openTestEndpoint(...given: Parameters<typeof openEndpoint>): Promise<TransportEndpoint> {
  const endpoint = await openEndpoint(...given);
  closeAfterTest({ close: () => endpoint.transport.shutdown() });
  return endpoint;
}

let authority: Promise<TestAuthority> | null = null;

export function sharedTestAuthority(): Promise<TestAuthority> {
  authority ??= createTestAuthority('Ours');
  return authority;
}

/** An endpoint with a valid certificate of its own. */
export async function openHonestEndpoint(protocol: Protocol = 'QUIC'): Promise<TransportEndpoint> {
  const authority = await sharedTestAuthority();
  return openTestEndpoint(credentialsOf(await authority.issue([leafUri()]), authority), { protocol });
}
