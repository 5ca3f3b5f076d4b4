import { afterEach, expect, it, vi } from 'vitest';
import { computed } from 'vue';
import { meshOf } from '../../domain/mesh.js';
import { viewOfSnapshot } from '../../domain/network-view.js';
import { idOf, nodeOf, snapshotOf } from '../../domain/sample-network.fixture.js';
import { NetworkRig } from '../../stores/network-rig.fixture.js';
import { useMachineLooks } from './use-machine-looks.js';

let rig: NetworkRig;
afterEach(() => rig.leave());

it.each([
  [10, 8],
  [40, 4],
])('the age of a value among %i machines changes %i times in eight seconds', async (count, changes) => {
  const snapshot = snapshotOf(Array.from({ length: count }, (_, index) => nodeOf(index)));
  const mesh = meshOf({ view: viewOfSnapshot(snapshot, 0), reports: [], gossiped: null, sides: [] });
  const places = computed(() => mesh.places);
  const hinges = computed(() => []);
  let looks: ReturnType<typeof useMachineLooks> | undefined;
  rig = new NetworkRig('', undefined, () => (looks = useMachineLooks(() => mesh, places, hinges)));
  rig.receive(JSON.stringify(snapshot));
  await vi.advanceTimersByTimeAsync(2_000);
  const notes = new Set([looks?.value.get(idOf(1))?.note]);
  for (let second = 0; second < 8; second++) {
    await vi.advanceTimersByTimeAsync(1_000);
    notes.add(looks?.value.get(idOf(1))?.note);
  }
  expect(notes.size - 1).toBe(changes);
  expect(looks?.value.get(idOf(0))?.tags).toEqual(['this view']);
});
