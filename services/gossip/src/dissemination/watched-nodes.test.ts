import { expect, it } from 'vitest';
import { bundleOf, CoreRig, firstBundleOf, type ToyKey, toyKey } from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { decodeNodeIds, encodeNodeIds } from '../format/node-lists.ts';
import { limits } from '../limits.ts';

const usualIntervalMs = 3_000;

/** A node in a network so large that its samples are rare. */
function rigInLargeNetwork() {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(13, 0));
  const others = Array.from({ length: (usualIntervalMs / 1_000) * limits.maxSamplesPerSecond - 1 }, (_, i) =>
    toyKey(14, i),
  );
  for (let i = 0; i < others.length; i += 50)
    rig.push(
      connection,
      others.slice(i, i + 50).map((key) => firstBundleOf(key)),
      'graft',
    );
  expect(rig.engine.measurementIntervalMs()).toBe(usualIntervalMs);
  const watch = (watcher: ToyKey, ids: readonly NodeId[]) =>
    rig.push(connection, [
      bundleOf(watcher, { sequence: 2, records: [{ kind: kinds.watched, payload: encodeNodeIds(ids) }] }),
    ]);
  return { rig, others, watch };
}

it('publishes more often while it is watched, beginning at once', () => {
  const { rig, others, watch } = rigInLargeNetwork();
  const outputs = watch(others[0] as ToyKey, [rig.key.id]);
  expect(outputs).toContainEqual({ type: 'measure' });
  expect(rig.engine.measurementIntervalMs()).toBe(1_000);
  rig.nowMs += limits.watchMs;
  rig.feed({ type: 'wake-up' });
  expect(rig.engine.measurementIntervalMs()).toBeGreaterThan(1_000);
});

it('shares the samples of watched nodes with all others that are watched', () => {
  const { rig, others, watch } = rigInLargeNetwork();
  const ids = others.map(({ id }) => id);
  watch(others[0] as ToyKey, [rig.key.id, ...ids.slice(0, 15)]);
  watch(others[1] as ToyKey, ids.slice(15, 31));
  watch(others[2] as ToyKey, ids.slice(31, 39));
  expect(rig.engine.measurementIntervalMs()).toBe((1_000 * 40) / limits.maxWatchedSamplesPerSecond);
  for (let i = 3; i < 12; i++) watch(others[i] as ToyKey, ids.slice(16 * i, 16 * i + 16));
  expect(rig.engine.measurementIntervalMs()).toBe(usualIntervalMs);
});

it('publishes which nodes it shows, once for all that are opened within a second', () => {
  const { rig, others } = rigInLargeNetwork();
  const shown = others.slice(0, 3).map(({ id }) => id);
  const published = () =>
    rig
      .all('bundle-merged')
      .filter(({ path, kinds: merged }) => path === 'own' && merged.includes(kinds.watched))
      .map(({ bundle }) =>
        decodeNodeIds(bundle.records.find(({ kind }) => kind === kinds.watched)?.payload as Uint8Array),
      );
  for (const node of shown) {
    rig.feed({ type: 'node-watched', node });
    rig.advance(100);
  }
  rig.advance(1_000);
  expect(published()).toEqual([shown.slice(0, 1), [...shown].sort()]);
});
