import { type HostServicesResponse, inState } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf, graphOf } from './core/causes/service-graph.fixture.ts';
import { listServices, type ServiceSources } from './service-list.ts';

const nowMs = Date.UTC(2027, 0, 10, 12, 10);

/** Returns the sources of a host with two containers, whose list has the given age. */
function sourcesOf(ageMs: number, sources: Partial<ServiceSources> = {}): ServiceSources {
  const service = { state: 'running', stoppedSince: null, strip: '1'.repeat(30) };
  const services = ['app', 'db'].map((name) => ({ ...service, unit: `container shop/${name}` }));
  const machines = [{ node: 'm0', measured: new Date(nowMs - ageMs).toISOString(), services, omitted: 0 }];
  return {
    graph: { ...graphOf([['port/m0/5432', 'unit/m0/container shop/db']]), isTruncated: false },
    machines: [{ id: 'm0', name: 'nas', state: 'alive' }],
    hosts: {
      asOf: { time: new Date(nowMs).toISOString() },
      machines,
      omittedMachines: 0,
    } as unknown as HostServicesResponse,
    checks: { checks: [] },
    workloads: { state: 'off', workloads: [] },
    jobs: [],
    findings: [],
    incidents: [],
    observedMs: 3_600_000,
    nowMs,
    ...sources,
  };
}

const wholeRowsOf = (...input: Parameters<typeof sourcesOf>) => listServices(sourcesOf(...input)).services;

function rowsOf(...input: Parameters<typeof wholeRowsOf>): string[] {
  return wholeRowsOf(...input).map(({ name, tone, state, strip }) => `${name} ${tone} ${state} ${strip.slice(-6)}`);
}

it('a closed port puts its container first, even while the list of the host says that the container runs', () => {
  const findings = [findingOf('port/m0/5432', { cause: 'port-closed', text: 'has stopped listening' })];
  expect(rowsOf(10_000, { findings })).toEqual(['shop/db critical fails 111111', 'shop/app good running 111111']);
});

it('a row says what is wrong without repeating its own name', () => {
  const statement = { subject: 'shop/db on nas', ...inState('down'), detail: 'port 5432 is closed', end: '' };
  const findings = [findingOf('port/m0/5432', { cause: 'port-closed', name: 'nas', text: 'closed', statement })];
  expect(wholeRowsOf(10_000, { findings })[0]?.now).toBe('is down: port 5432 is closed');
});

it('a container does not look well if its list is old, or if its machine is missing', () => {
  expect(rowsOf(240_000)[0]).toBe('shop/app info unknown 110000');
  expect(rowsOf(0, { machines: [{ id: 'm0', name: 'nas', state: 'failed' }] })[0]).toBe('shop/app info unknown 111110');
});

it('a requested stop is red, also in its last minutes, only if it has victims', () => {
  const stop = findingOf('port/m0/5432', { cause: 'port-closed', text: 'was stopped', isQuiet: true });
  const firstRows = [stop, { ...stop, role: 'cause' as const }].map((finding) => {
    const incident = { id: '', outcome: 'open', finding, startMs: nowMs - 60_000 } as never;
    return rowsOf(0, { findings: [finding], incidents: [incident] })[0];
  });
  expect(firstRows).toEqual(['shop/db warning fails 111111', 'shop/db critical fails 111122']);
});

it.each([
  ['failing requests', { cause: 'requests-failing', evidence: { check: 'shop.example' } }, false],
  ['a shared counter', { cause: 'requests-failing', evidence: { countedSites: 'a.example,shop.example' } }, false],
  ['a counter of other sites', { cause: 'requests-failing', evidence: { countedSites: 'a.example,b.example' } }, true],
  [
    'a certificate that expires soon',
    { cause: 'check-certificate-expiring', evidence: { check: 'shop.example' }, statement: { timing: 'outlook' } },
    true,
  ],
])('a warning about %s decides whether a site with a passing probe works', (_, fields, works) => {
  const checks = { checks: [{ name: 'shop.example', state: 'up', durationSeconds: null }] } as never;
  const findings = [findingOf('check//requests', { ...fields, severity: 'warning', text: 'fails' } as never)];
  expect(wholeRowsOf(0, { checks, findings }).find(({ name }) => name === 'shop.example')?.works).toBe(works);
});

it('a list of 3,000 healthy jobs says what it leaves out, and a name finds the last job', () => {
  const jobs = Array.from({ length: 3_000 }, (_, index) => ({
    node: 'm0',
    name: `job-${index}`,
    succeededAtMs: nowMs,
  }));
  const sources = sourcesOf(0, { jobs });
  const { services, isTruncated, caveats } = listServices(sources);
  expect([services.length, isTruncated]).toEqual([2_000, true]);
  expect(caveats).toEqual(['1002 more services are left out. A search by name finds them.']);
  expect(listServices(sources, { name: 'JOB-2999' })).toMatchObject({
    services: [{ name: 'job-2999', now: 'succeeded at', time: '2027-01-10T12:10:00.000Z' }],
    isTruncated: false,
    caveats: [],
  });
});

it('a port selects the container behind it, with the keys of its findings', () => {
  const findings = [findingOf('port/m0/5432', { cause: 'port-closed', text: 'has stopped listening' })];
  const select = (subject: string) => listServices(sourcesOf(0, { findings }), { subject }).services;
  expect(select('port/m0/5432')).toMatchObject([{ name: 'shop/db', findings: ['port/m0/5432'] }]);
  expect(select('disk/m0/sda')).toEqual([]);
});
