import { expect, it } from 'vitest';
import { podOfCertificate, serviceLabelsOf } from './service-labels.ts';

const labels = { 'starling.mode': 'library' };
const name = 'orders-7d9c5b6f4-x2k8p';
const ofPod = { 'starling.replica': `shop/${name}`, namespace: 'shop', pod: name };

it.each([
  ['a node has no service', { name: 'db-1', labels: { service: 'db' } }, {}],
  [
    'a program on a host is its own service',
    { name: 'till-1', labels },
    { service: 'till-1', 'starling.replica': 'till-1' },
  ],
  [
    'a program in a pod belongs to its workload',
    { name, pod: `shop/${name}`, labels },
    { service: 'shop/orders', ...ofPod },
  ],
  [
    'the label service of a program replaces the derived name',
    { name, pod: `shop/${name}`, labels: { ...labels, service: 'checkout' } },
    { service: 'checkout', ...ofPod },
  ],
])('%s', (_, member, expected) => expect(serviceLabelsOf(member)).toEqual(expected));

it.each([
  ['spiffe://starling/program/shop.orders-0', 'orders-0', 'shop/orders-0'],
  ['spiffe://starling/program/shop.a.b', 'a.b', 'shop/a.b'],
  ['spiffe://starling/program/till.example.org', 'till.example.org', undefined],
  ['spiffe://starling/leaf/starling.starling-0', 'starling-0', undefined],
])('the certificate %s of the member %s names the pod %s', (uri, member, pod) => {
  expect(podOfCertificate(uri, member)).toBe(pod);
});
