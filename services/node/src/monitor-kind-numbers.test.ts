import { recordKinds } from '@starling/monitor/record-kind-list';
import type { KnownKind } from '@starling/telemetry/records/record-kind';
import { expect, it } from 'vitest';
import { telemetryOnlyMode } from './telemetry-only.js';

it('a node with telemetry only announces exactly the kinds of a full node', () => {
  const listOf = (kinds: readonly KnownKind[]): string[] => kinds.map(({ name, number }) => `${name} ${number}`).sort();
  expect(listOf(telemetryOnlyMode.kinds)).toEqual(listOf(recordKinds));
});
