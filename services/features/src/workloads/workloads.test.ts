/** The pure rules. test/fleet/kubernetes.test.ts has whole incidents. */
import { expect, it } from 'vitest';
import type { ClusterWorkload, Obstacle } from '../shared/kubernetes/cluster.js';
import { workloadOfPod } from '../shared/kubernetes/pod-names.js';
import { placesOf } from './obstacles.js';
import { namespaceFilter, serviceOfHost } from './selection.js';

const healthy: ClusterWorkload = {
  name: '',
  kind: 'Deployment',
  desired: 3,
  ready: 2,
  isRollingOut: false,
  isPastDeadline: false,
  revision: '1',
};
const statuses: Readonly<Record<string, ClusterWorkload>> = {
  web: healthy,
  rolling: { ...healthy, isRollingOut: true },
  db: { ...healthy, kind: 'StatefulSet' },
};

it.each<[Obstacle, string, string[]]>([
  ['image', 'web@n2', ['n2']],
  ['image', 'rolling@n2', []],
  ['image', 'a@n2 b@n2', []],
  ['image', 'a@n2 b@n2 c@n2', ['n2']],
  ['image', 'web@n1 web@n2 web@n3', []],
  ['image', 'a@n1 b@n2 c@n2', ['']],
  ['image-absent', 'web@n2', []],
  ['volume', 'db@n2', []],
  ['no-address', 'a@n2', ['n2']],
  ['no-address', 'a@n1 a@n2', ['']],
  ['webhook', 'a@', ['']],
  ['quota', 'a@ b@ c@', []],
])('among three machines, the obstacle %s of the pods %s has the places %j', (reason, pods, machines) => {
  const hindrances = pods.split(' ').map((pod) => {
    const [workload = '', machine = ''] = pod.split('@');
    return { workload, machine, reason };
  });
  expect(placesOf(hindrances, (name) => statuses[name], 3).map(({ machine }) => machine)).toEqual(machines);
});

it.each([
  ['shop/pay-568b57c6d5-fdws8', 'shop/pay'],
  ['shop/logs-25mvr', 'shop/logs'],
  ['shop/db-0', 'shop/db'],
  [`shop/${'a'.repeat(52)}-568b5fdws8`, `shop/${'a'.repeat(52)}`],
  ['shop/alone', 'shop/alone'],
])('the pod %s belongs to %s', (pod, workload) => {
  expect(workloadOfPod(pod)).toBe(workload);
});

it.each([
  ['*', ['shop', 'team-a', 'team-test']],
  ['shop,team-*,!team-test', ['shop', 'team-a']],
  ['!team-*', ['shop']],
])('the list %s selects the namespaces %j', (list, selected) => {
  expect(['shop', 'team-a', 'team-test'].filter(namespaceFilter(list))).toEqual(selected);
});

it('only the host name of a Service yields a Service', () => {
  const hosts = ['pay.shop', 'pay.shop.svc', 'pay.shop.svc.cluster.local', 'pay.shop.example', 'db-1', '10.0.0.1'];
  expect(hosts.map(serviceOfHost)).toEqual(['shop/pay', 'shop/pay', 'shop/pay', null, null, null]);
});
