import { expect, it } from 'vitest';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { openClient } from '@starling/network/kubernetes';
import { readMachineLabels, readMachineLabelsPatiently } from './machine-labels.ts';

it('reads zone and pool of a machine, whichever provider runs the cluster', async () => {
  const api = await FakeKubernetesApi.start();
  try {
    const read = (labels: object) => {
      api.respond('/api/v1/nodes/worker-1', { metadata: { uid: 'n', name: 'worker-1', labels } });
      return readMachineLabels(openClient(api.config), 'worker-1');
    };
    expect(
      await read({ 'topology.kubernetes.io/zone': 'eu-1b', 'eks.amazonaws.com/nodegroup': 'batch', other: 'x' }),
    ).toEqual({ zone: 'eu-1b', pool: 'batch' });
    expect(await read({ 'cloud.google.com/gke-nodepool': 'default' })).toEqual({ pool: 'default' });
    expect(await read({})).toEqual({});
    api.refusal = { to: 'all', status: 403, message: 'nodes "worker-1" is forbidden' };
    await expect(read({})).rejects.toThrow('nodes "worker-1" is forbidden');
  } finally {
    api.close();
  }
});

it('asks again after a rejection, not before the time that the server has named', async () => {
  const api = await FakeKubernetesApi.start();
  try {
    const labels = { 'topology.kubernetes.io/zone': 'eu-1b' };
    api.respond('/api/v1/nodes/worker-1', { metadata: { uid: 'n', name: 'worker-1', labels } });
    api.refusal = { to: 'all', status: 429, message: 'too many requests', retryAfterS: 20 };
    const [waits, errors] = [[] as number[], [] as string[]];
    const sleep = async (ms: number) => void (waits.push(ms) === 2 && (api.refusal = null));
    const options = { machine: 'worker-1', sleep, random: () => 1, onError: (text: string) => errors.push(text) };
    expect(await readMachineLabelsPatiently(openClient(api.config), options)).toEqual({ zone: 'eu-1b' });
    expect([waits, errors]).toEqual([[21_000, 22_000], ['too many requests']]);
  } finally {
    api.close();
  }
});
