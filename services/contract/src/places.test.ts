import { describe, expect, it } from 'vitest';
import { findNodes } from './names.ts';
import { describePlace, inKubernetesCluster, placesOf } from './places.ts';

describe('places', () => {
  it('a machine is in its Kubernetes cluster and in its zone', () => {
    const places = placesOf({ 'topology.kubernetes.io/zone': 'b', 'k8s.cluster.name': 'west' });
    expect(places.map(describePlace)).toEqual(['cluster west', 'zone b']);
  });

  it('an empty label and a label named "cluster" name no place', () => {
    expect(placesOf({ 'k8s.cluster.name': '', cluster: 'databases' })).toEqual([]);
  });

  it('a name that a shell would interpret names no cluster, and reaches no command', () => {
    expect(placesOf({ 'k8s.cluster.name': 'a;b' })).toEqual([]);
    expect(inKubernetesCluster('helm -n a history b', '$(id)')).toBe('helm -n a history b');
    expect(inKubernetesCluster('helm -n a history b', 'west')).toBe('helm --kube-context west -n a history b');
  });

  it('the name of a cluster selects one of two machines with the same name', () => {
    const nodes = ['east', 'west'].map(
      (id) => ({ id, name: 'node-1', state: 'alive', labels: { 'k8s.cluster.name': id } }) as const,
    );
    expect(findNodes(nodes, 'west/node-1')).toEqual([nodes[1]]);
    expect(findNodes(nodes, 'node-1')).toEqual(nodes);
  });

  it('a description does not repeat the type of the place', () => {
    expect(describePlace({ type: 'cluster', name: 'cluster-1' })).toBe('cluster-1');
  });
});
