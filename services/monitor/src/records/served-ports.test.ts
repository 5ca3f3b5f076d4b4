import { expect, it } from 'vitest';
import { servedPortsKind } from './served-ports.ts';

it('a record of release 0.3.0, which ends after three lists, has no stalls', () => {
  expect(servedPortsKind.decode(Uint8Array.of(0, 0, 0))).toEqual({
    ports: [],
    shortClients: [],
    matches: [],
    stalls: [],
    untested: [],
    recoveries: [],
  });
});
