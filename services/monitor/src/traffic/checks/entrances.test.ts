import type { NodeStatus } from '@starling/contract';
import { describe, expect, it } from 'vitest';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { type Entrance, type EntranceList, entrancesKind } from '../../records/entrances/record.ts';
import type { ProbeRequest, ProbeResult } from '../../platform/probes/probes.ts';
import { excuseOf, noteOf } from '../entrances/changed-answers.ts';
import { type Circumstances, EntrancePast } from '../entrances/entrance-past.ts';
import { EntranceRequest } from '../entrances/entrance-request.ts';

const answer = (status: number, more: Partial<ProbeResult> = {}): ProbeResult => ({
  outcome: status === 0 ? 'refused' : status < 500 ? 'passed' : 'wrong-status',
  status,
  durationMs: 1,
  certificate: null,
  ...more,
});

describe('the past', () => {
  /** Judges one answer a minute, and returns whether the last answer is harm. */
  function isHarm(...answers: (number | ProbeResult)[]): boolean {
    const past = new EntrancePast();
    answers.forEach((one, minute) => past.judge(typeof one === 'number' ? answer(one) : one, minute * 60_000));
    return past.state === 'failing' || past.state === 'unreached';
  }

  it.each([
    [[200, 200, 502], true],
    [[302, 302, 0], true],
    [[401, 401, 404], true],
    [[200, 200, 401], false],
    [[200, 200, 302], false],
    [[200, 200, 403], true],
    [[403, 403, 403], false],
    [[401, 401, 403], false],
    [[200, 502], false],
    [[502, 502, 502], false],
    [[404, 404, 404, 503], false],
    [[...Array<number>(31).fill(404), 404], false],
    [[...Array<number>(31).fill(404), 503], true],
  ])('after the answers %j, harm is %s', (statuses, expected) => {
    expect(isHarm(...statuses)).toBe(expected);
  });

  it('a failure that needs a confirmation changes the state only when it is repeated', () => {
    const past = new EntrancePast({ usual: 'served', hadValidCertificate: false });
    const states = [502, 200, 502, 502].map((status) => {
      past.judge(answer(status), 0, { needsConfirmation: true });
      return past.state;
    });
    expect(states).toEqual(['well', 'well', 'well', 'failing']);
  });

  const maintenance = (retryAfter: string): ProbeResult => answer(503, { retryAfter });
  const times = (count: number, result: ProbeResult): ProbeResult[] => Array<ProbeResult>(count).fill(result);

  it.each<[string, ProbeResult[], Circumstances, string]>([
    [
      'a new status of another path is learned',
      times(32, answer(404)),
      { mayChangeStatus: true },
      '30 changed, 2 needs-attention',
    ],
    ['a new status of the front page is never learned', times(90, answer(404)), {}, '90 failing'],
    ['an error of another path is harm', times(2, answer(500)), { mayChangeStatus: true }, '2 failing'],
    ['each answer renews a maintenance, up to an hour', times(63, maintenance('120')), {}, '62 maintenance, 1 failing'],
    [
      'a maintenance that is no longer announced ends at its time',
      [maintenance('600'), ...times(13, answer(503))],
      {},
      '12 maintenance, 2 failing',
    ],
    ['a lost address family is forgotten', times(33, answer(0)), { isWithdrawn: true }, '30 changed, 3 well'],
    [
      'a maintenance can end at a date',
      times(8, maintenance(new Date(300_000).toUTCString())),
      {},
      '7 maintenance, 1 failing',
    ],
    ['a maintenance has a limit', times(63, maintenance('86400')), {}, '62 maintenance, 1 failing'],
    ['a pause of seconds announces nothing', times(2, maintenance('30')), {}, '2 failing'],
    ['an unreadable time announces nothing', times(2, maintenance('soon')), {}, '2 failing'],
    [
      'a server may restart during its maintenance',
      [maintenance('600'), answer(502), maintenance('600')],
      {},
      '3 maintenance',
    ],
    ['a maintenance page ends no outage', [...times(3, answer(500)), maintenance('600')], {}, '4 failing'],
    [
      'a site that outlives its removed backend can fail',
      [...times(6, answer(200)), ...times(40, answer(503))],
      { isBackendRemoved: true },
      '6 well, 40 failing',
    ],
    [
      'the last answer of a removed backend proves nothing',
      [answer(200), answer(503)],
      { isBackendRemoved: true },
      '1 well, 1 removed',
    ],
    ['a removed backend is forgotten', times(33, answer(503)), { isBackendRemoved: true }, '30 removed, 3 well'],
  ])('%s', (_, answers, circumstances, expected) => {
    const past = new EntrancePast({ usual: 'page', hadValidCertificate: false });
    const states = answers.map((result, minute) => (past.judge(result, minute * 60_000, circumstances), past.state));
    const runs = [...new Set(states)].map((state) => `${states.filter((other) => other === state).length} ${state}`);
    expect(runs.join(', ')).toBe(expected);
  });

  it('a restart of the node turns neither a warning into an outage, nor an outage into a warning', () => {
    const stateAfter = (state: Entrance['state'], result: ProbeResult): string => {
      const past = new EntrancePast({ usual: 'page', hadValidCertificate: false, state });
      for (const minute of [0, 1, 2, 3]) past.judge(result, minute * 60_000);
      return past.state;
    };
    expect([stateAfter('removed', answer(404)), stateAfter('failing', maintenance('600'))]).toEqual([
      'removed',
      'failing',
    ]);
  });

  it('one prober of two cannot turn an outage into a warning', () => {
    const excuseAmong = (...states: Entrance['state'][]) => excuseOf(states.map((state) => ({ state })));
    expect([excuseAmong('changed', 'failing', 'well'), excuseAmong('changed', 'changed', 'failing')]).toEqual([
      undefined,
      'changed',
    ]);
  });

  it.each([
    [200, undefined],
    [403, expect.stringContaining('may go unseen')],
  ])('a site that has always answered with %i has the note %s', (status, expected) => {
    const past = new EntrancePast();
    for (const minute of [0, 1]) past.judge(answer(status), minute * 60_000);
    expect(noteOf({ probers: new Map([['a', past]]) } as never)).toEqual(expected);
  });

  it('a port that has never spoken HTTP is requested ever more rarely', () => {
    const past = new EntrancePast();
    past.judge(answer(0, { outcome: 'no-http' }), 0);
    expect([1, 20, 600].map((minute) => past.pauseMs(minute * 60_000) / 60_000)).toEqual([0, 5, 15]);
  });

  it('a certificate counts only if it was once valid', () => {
    const certificate = { notBeforeMs: 0, notAfterMs: 1e12 };
    const valid = answer(200, { certificate, certificateFailure: null });
    const selfSigned = answer(200, { certificate, certificateFailure: 'certificate-self-signed' });
    expect([isHarm(selfSigned, selfSigned, selfSigned), isHarm(valid, valid, selfSigned)]).toEqual([false, true]);
    expect(new EntrancePast().judge(selfSigned, 0).certificate).toBeNull();
  });
});

describe('the request', () => {
  /** Probes twice, and returns all requests. */
  async function requestsOf(
    changes: Partial<Declaration>,
    respond: (request: ProbeRequest) => ProbeResult,
  ): Promise<string[]> {
    const common = { name: 'a', declaredBy: '', backend: '', controller: '', defect: '', path: '/' };
    const declaration = {
      ...common,
      addresses: ['10.0.0.1'],
      ports: { http: 80, https: 443 },
      hostName: 'a.example',
      ...changes,
    };
    const requests: string[] = [];
    const request = new EntranceRequest();
    for (let round = 0; round < 2; round++)
      await request.send(declaration, async (sent) => {
        requests.push(`${sent.target.host}:${sent.target.port} ${sent.headers?.['host'] ?? '-'}`);
        return respond(sent);
      });
    return requests;
  }

  it('changes to TLS at the same address after a redirect to its own name, and follows no other redirect', async () => {
    const redirectTo = (location: string) => (request: ProbeRequest) =>
      request.target.port === 80 ? answer(308, { location }) : answer(200);
    expect(await requestsOf({}, redirectTo('https://a.example/'))).toEqual([
      '10.0.0.1:80 a.example',
      '10.0.0.1:443 a.example',
      '10.0.0.1:443 a.example',
    ]);
    expect(await requestsOf({}, redirectTo('https://other.example/'))).toEqual(Array(2).fill('10.0.0.1:80 a.example'));
  });

  it.each([
    ['/app/', 'a.example /app/'],
    ['https://www.a.example/login?next=/', 'www.a.example /login?next=/'],
    ['http://a.example:6379/', null],
    ['http://other.example/', null],
    ['/forbidden', null],
  ])('after a redirect to %s, the next request is %s', async (location, expected) => {
    const sent: string[] = [];
    const changes = { otherHostNames: ['www.a.example'], mayFollow: (path: string) => path !== '/forbidden' };
    await requestsOf(changes, ({ target, headers }) => {
      if (target.path === '/') return answer(302, { location, cookies: ['session=1; Path=/'] });
      sent.push(`${target.host} ${headers?.['host']} ${target.path}`);
      expect(headers?.['cookie']).toBe(headers?.['host'] === 'a.example' ? 'session=1' : undefined);
      return answer(200);
    });
    expect(sent[0]).toBe(expected === null ? undefined : `10.0.0.1 ${expected}`);
  });

  it('follows no redirect to a path that only the machine itself may call', async () => {
    const respond = () => answer(302, { location: '/deploy/now' });
    expect(await requestsOf({ localPaths: ['/deploy'] }, respond)).toHaveLength(2);
  });

  it("keeps the spare host name for an application that rejects the machine's address", async () => {
    const changes = { hostName: null, spareHostName: '127.0.0.1', ports: { http: 80 } };
    expect(await requestsOf(changes, ({ headers }) => answer(headers ? 200 : 400))).toEqual([
      '10.0.0.1:80 -',
      '10.0.0.1:80 127.0.0.1',
      '10.0.0.1:80 127.0.0.1',
    ]);
  });

  it('stops at a certificate that has become invalid, although the site redirects to a good name', async () => {
    const sent: string[] = [];
    await requestsOf({ ports: { https: 443 }, otherHostNames: ['www.a.example'] }, ({ headers }) => {
      sent.push(headers?.['host'] ?? '');
      if (sent.at(-1) !== 'a.example') return answer(200, { certificateFailure: null });
      return answer(301, {
        location: 'https://www.a.example/',
        certificateFailure: sent.length > 1 ? 'certificate-name' : null,
      });
    });
    expect(sent).toEqual(['a.example', 'www.a.example', 'a.example']);
  });

  it('gives up after five redirects', async () => {
    expect(await requestsOf({}, () => answer(302, { location: '/again' }))).toHaveLength(2 * 6);
  });

  it('prefers the declared TLS only once the server has loaded it', async () => {
    const withTlsStatus = (status: number) =>
      requestsOf({ prefersTls: true }, ({ target }) => answer(target.port === 80 ? 200 : status));
    expect(await withTlsStatus(200)).toEqual(Array(2).fill('10.0.0.1:443 a.example'));
    expect((await withTlsStatus(0)).at(-1)).toBe('10.0.0.1:80 a.example');
  });

  it('changes to TLS if only that port has the site', async () => {
    const requests = await requestsOf({}, ({ target }) => answer(target.port === 80 ? 404 : 200));
    expect(requests).toEqual(['10.0.0.1:80 a.example', '10.0.0.1:443 a.example', '10.0.0.1:443 a.example']);
  });

  it("finds the address at which a machine's server listens, and asks for a name of its certificate", async () => {
    const changes = { addresses: ['127.0.0.1', '10.0.0.1'], ports: { https: 443 }, hostName: null };
    const certificateNames = ['*.a.example', 'a.example'];
    const requests = await requestsOf(changes, ({ target }) =>
      target.host === '127.0.0.1' ? answer(0) : answer(200, { certificateNames }),
    );
    expect(requests).toEqual(['127.0.0.1:443 -', '10.0.0.1:443 -', '10.0.0.1:443 a.example', '10.0.0.1:443 a.example']);
  });
});

describe('the lists of all nodes', () => {
  const example = entrancesKind.examples[1]?.entrances[0] as Entrance;
  function namesIn(scope: string, ...lists: Partial<Entrance>[][]): string[] {
    const nodes = lists.map((_, index) => ({ id: String(index), state: 'alive', labels: {} }) as NodeStatus);
    const records = lists.map((list): EntranceList => ({
      scope,
      isNotifying: true,
      omitted: 0,
      entrances: list.map((one) => ({ ...example, state: 'well', ...one })),
    }));
    return agreedEntrances({
      nodes,
      asOf: { node: 'outside' } as never,
      record: (_kind, id) => records[Number(id)] as never,
    }).shown.map(({ name }) => name);
  }

  it('one node of a cluster cannot invent an entrance, even by listing it twice', () => {
    expect(namesIn('k', [{ name: 'lie' }, { name: 'lie' }], [{ name: 'shop' }], [{ name: 'shop' }])).toEqual(['shop']);
  });

  it('a node cannot invent a cluster of its own', () => {
    expect(namesIn('invented', [{ name: 'lie' }])).toEqual([]);
  });

  it('of 300 machines, 100 healthy entrances and the failing one are evaluated', () => {
    const lists = Array.from({ length: 300 }, (_, i): Partial<Entrance>[] => [
      { name: `web-${100 + i}:80`, state: i === 250 ? 'failing' : 'well' },
    ]);
    const names = namesIn('', ...lists);
    expect([names.length, names.at(-1)]).toEqual([101, 'web-350:80']);
  });
});
