import type { Finding, GraphResponse } from '@starling/monitor/api';
import { expect, it, vi } from 'vitest';
import { formatStatusOfOne, printStatusOfOne, statusOfOne } from './status-of-one.ts';

const subjectOf = (id: string, findings: string[] = []) => {
  const [type, node, name] = id.split('/');
  return { id, type, node, name, text: id, findings };
};
const graph = {
  subjects: [
    subjectOf('check//shop'),
    subjectOf('check//blog', ['blog is down']),
    subjectOf('port/web/80', ['port 80 stalls']),
    subjectOf('unit/web/nginx.service'),
  ],
  edges: [
    ['check//shop', 'port/web/80'],
    ['check//blog', 'port/web/80'],
    ['port/web/80', 'unit/web/nginx.service'],
  ].map(([from, to]) => ({ from, to, origin: 'built-in', state: 'working' })),
  isTruncated: false,
} as GraphResponse;
const findings = ['blog is down', 'port 80 stalls'].map((key) => ({ key, subject: { nodes: ['web'] } }) as Finding);
const keysOf = (name: string) => statusOfOne({ name }, graph, findings).findings.map(({ key }) => key);

it('the status of a unit has the findings of its port and of the checks of that port', () => {
  expect(keysOf('nginx')).toEqual(['blog is down', 'port 80 stalls']);
});

it('the status of a check leaves out another site on the same port', () => {
  expect(keysOf('shop')).toEqual([]);
});

it('a container is found by the name that the web UI shows, with the state and the caveat of the list', () => {
  const service = { id: 'unit/web/container shop/db', name: 'shop/db', place: 'web', findings: ['port 80 stalls'] };
  const services = [
    { ...service, now: 'stopped at', time: '2027-01-10T11:00:00.000Z' },
    { ...service, id: 'unit/web/container shop/db2', name: 'shop/db2', now: 'running' },
  ] as never;
  const status = statusOfOne({ name: 'shop/db' }, graph, findings, { services, caveats: ['A list is full.'] });
  expect(status.findings.map(({ key }) => key)).toEqual(['port 80 stalls']);
  const text = formatStatusOfOne({ ...status, findings: [] }, undefined, '2027-01-10T12:00:00.000Z', false);
  expect(text.split('\n').slice(1, 3)).toEqual(['  web  stopped at 11:00 UTC', '  A list is full.']);
});

it.each([1, 3])(
  'the status of a site has its outage although %i programs have the name of that site',
  async (count) => {
    const labels = { 'starling.mode': 'library' };
    const nodes = Array.from({ length: count }, (_, index) => ({
      id: `id${index}`,
      name: 'blog',
      state: 'alive',
      labels,
    }));
    const services = [{ id: 'check//blog', name: 'blog', place: 'web', now: 'down', findings: ['blog is down'] }];
    const api = { ask: async (route: string) => (route === 'getGraph' ? graph : { services, caveats: [] }) } as never;
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    const code = await printStatusOfOne({ api, name: 'blog', all: false, json: true }, { nodes } as never, findings);
    const printed = JSON.parse(String(write.mock.calls[0]?.[0]));
    write.mockRestore();
    expect([code, printed.findings]).toEqual([3, [findings[0]]]);
  },
);
