import { expect, it } from 'vitest';
import { type FeatureList, settingsOfList } from './feature/feature-list.ts';
import { allFeatures, featuresWithPast } from './past-features.ts';
import { listFeatures, pastSettingNames, telemetryFeatures } from './telemetry-features.ts';

/** Returns the needs with which a list starts each feature, in the order of the starts. */
async function startsOf({ features, connect }: FeatureList): Promise<Map<string, object | undefined>> {
  const starts = new Map<string, object | undefined>();
  const start = async (name: string, needs?: object): Promise<object | undefined> => {
    expect(starts.has(name)).toBe(false);
    starts.set(name, needs);
    return features[name]?.fallbacks;
  };
  await connect(
    Object.fromEntries(Object.keys(features).map((name) => [name, start.bind(null, name)])),
    {} as never,
    null,
  );
  return starts;
}

it('without a plug-in, the past starts first, and a feature gets the offers of earlier features', async () => {
  const starts = await startsOf(featuresWithPast);
  expect([...starts.keys()]).toEqual(Object.keys(allFeatures));
  expect(starts.get('series')).toMatchObject({ handOver: allFeatures.handover.fallbacks.handOver });
});

it('a plug-in can start a feature of telemetry early, and telemetry starts the others afterwards', async () => {
  const { history, seeds } = allFeatures;
  const lastHeardMs = (): number => 7;
  const noteLapse = (): void => undefined;
  const list = listFeatures(
    { seeds, history },
    {
      features: { rules: { start: (_: object) => ({}) } },
      firstHooks: ['seeds'],
      connect: async (start) => {
        await start.history({ lastHeardMs });
        await start.rules();
        return { noteLapse };
      },
    },
  );
  expect([...(await startsOf(list))]).toMatchObject([
    ['history', { lastHeardMs }],
    ['rules', undefined],
    ['seeds', { noteLapse }],
  ]);
  expect(Object.keys(list.features)).toEqual(['seeds', 'history', 'rules']);
});

it('a node with telemetry only knows the name of each setting of the past', () => {
  const basic = settingsOfList(telemetryFeatures);
  const names = Object.entries(settingsOfList(featuresWithPast)).flatMap(([key, { name }]) =>
    key in basic ? [] : name,
  );
  expect(names.toSorted()).toEqual(pastSettingNames);
});
