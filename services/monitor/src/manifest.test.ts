import { settingsOfList } from '@starling/telemetry/feature';
import { featuresWithPast } from '@starling/telemetry/past';
import { expect, it } from 'vitest';
import { kindNumbers, settingNames } from './manifest.ts';
import { featureSettings } from './node/monitor.ts';
import * as kinds from './record-kinds.ts';

it('no kind of record and no setting bypasses the manifest, and the manifest has no unused entry', () => {
  expect(Object.fromEntries(Object.values(kinds).map(({ name, number }) => [name, number]))).toEqual(kindNumbers);
  const ofTelemetry = settingsOfList(featuresWithPast);
  const names = Object.entries(featureSettings).flatMap(([key, { name }]) => (key in ofTelemetry ? [] : name));
  expect(names.sort()).toEqual(Object.values(settingNames).sort());
});
