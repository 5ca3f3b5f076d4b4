/** The monitor's part in the API of a node, over real connections. */
import { paths } from '@starling/contract';
import { apiDescription, monitorPaths, monitorRoutes, monitorSchemas } from '@starling/monitor/api';
import { describe, expect, it, vi } from 'vitest';
import { declaredDataFiles } from '../../../../test/processes/compatibility/stored-files.ts';
import { clock, useApiRig } from '../../../../test/support/api-rig.ts';
import { contractError } from '../../../../test/support/contract-check.ts';
import { findingsOfView } from '../../../../test/support/monitor-view.ts';
import { Findings } from '../core/findings/findings.ts';
import { recordKinds } from '../record-kind-list.ts';
import { monitorHandlers } from './handlers.ts';

const rig = useApiRig();
rig.kinds = recordKinds;

function open(findings = findingsOfView(rig.view), handlers = {}): Promise<void> {
  const plugInHandlers = monitorHandlers(findings, clock);
  return rig.open({ findings, handlers, plugInHandlers, loadPlugInApi: async () => ({ apiDescription }) });
}

it.each([
  [paths.nodes, monitorSchemas.nodesResponse],
  [`${paths.nodes}?at=5m`, monitorSchemas.nodesResponse],
  [monitorPaths.findings, monitorSchemas.findingsResponse],
])('a full node answers %s with findings, according to its schema', async (path, schema) => {
  await open();
  const { body } = await rig.request(path);
  expect(body).toHaveProperty('findings');
  expect(contractError(schema, body)).toBeNull();
});

it('the snapshot of a full node has findings, according to its schema', async () => {
  await open();
  const snapshot: unknown = JSON.parse(String(await new Promise((resolve) => rig.stream().once('message', resolve))));
  expect(snapshot).toHaveProperty('findings');
  expect(contractError(monitorSchemas.snapshotMessage, snapshot)).toBeNull();
});

it("OpenAPI describes the monitor's operations with their tags and examples, and names the extended schemas", async () => {
  await open();
  const { body } = await rig.request(paths.openapi);
  const text = JSON.stringify(body);
  expect([...Object.keys(monitorRoutes), 'editPolicy'].filter((id) => !text.includes(`"operationId":"${id}"`))).toEqual(
    [],
  );
  const answerOf = (name: string): object => ({
    content: { 'application/json': { schema: { $ref: `#/components/schemas/${name}` } } },
  });
  expect(body).toMatchObject({
    components: {
      schemas: { NodesResponse: { properties: { findings: { items: { $ref: '#/components/schemas/Finding' } } } } },
    },
    paths: {
      [paths.nodes]: { get: { responses: { 200: answerOf('NodesResponse') } } },
      [paths.stream]: { get: { responses: { 101: answerOf('StreamMessage') } } },
      [monitorPaths.silences]: {
        post: {
          tags: ['Notifications'],
          parameters: expect.arrayContaining([expect.objectContaining({ name: 'for', required: true, example: '2h' })]),
          requestBody: { content: { 'application/json': { example: { for: '2h' } } } },
        },
      },
    },
  });
});

it('in a large network, where no reader computes findings, the findings show a write as soon as it is confirmed', async () => {
  rig.view.nodeCount = (): number => 1_000;
  const findings = new Findings(rig.view);
  const texts: string[] = [];
  const subject = { type: 'network' as const, nodes: [], name: 'the network' };
  findings.add({
    findings: ({ asOf }) =>
      texts.map((text) => ({
        subject,
        id: text,
        cause: 'silenced-everywhere',
        severity: 'warning',
        since: asOf.time,
        text,
      })),
  });
  expect(findings.recent()).toEqual([]);
  const addMark = (): never => {
    texts.push('written');
    return { asOf: rig.view.asOf(), changes: [], omitted: 0, withoutJournal: [] } as never;
  };
  await open(findings, { addMark });
  await rig.request(`${monitorRoutes.addMark.path}?text=a`, { method: 'POST' });
  expect(await rig.request(paths.nodes)).toMatchObject({ body: { findings: [{ id: 'written' }] } });
});

it('every file for which a write waits is a file of the data directory', () => {
  const files = Object.values(monitorRoutes).flatMap((route) => (route.method === 'POST' ? route.savedFiles : []));
  expect(declaredDataFiles()).toEqual(expect.arrayContaining(files));
});

describe('a node with telemetry only', () => {
  const loadPlugInApi = vi.fn(async () => ({ apiDescription }));

  function openWithoutFindings(): Promise<void> {
    const asOf = { ...rig.view.asOf(), isTelemetryOnly: true };
    rig.view.asOf = () => asOf;
    loadPlugInApi.mockClear();
    return rig.open({ loadPlugInApi });
  }

  it("loads the monitor's routes once, for the first request to a path that the contract lacks", async () => {
    await openWithoutFindings();
    expect((await rig.request(paths.nodes)).body).not.toHaveProperty('findings');
    expect(loadPlugInApi).not.toHaveBeenCalled();
    await Promise.all([rig.request(monitorPaths.findings), rig.request(monitorPaths.checks)]);
    expect(loadPlugInApi).toHaveBeenCalledOnce();
  });

  it.each([
    ['GET', monitorPaths.findings, 'gateway/page', 'telemetry-only'],
    ['POST', `${monitorPaths.silences}?for=1h`, 'gateway/page', 'telemetry-only'],
    ['POST', `${monitorPaths.silences}?for=1h`, 'leaf/web-2', 'certificate-refused'],
    ['GET', monitorPaths.findings, 'program/shop', 'certificate-refused'],
    ['GET', `${monitorPaths.findings}?colour=red`, 'gateway/page', 'malformed-request'],
    ['POST', monitorPaths.findings, 'gateway/page', 'method-not-allowed'],
    ['GET', '/v1/admin', 'gateway/page', 'unknown-path'],
  ])('answers %s %s of %s with the problem %s', async (method, path, uri, name) => {
    await openWithoutFindings();
    const tls = rig.clientTls(await rig.authority.issue([`spiffe://starling/${uri}`]));
    expect((await rig.request(path, { ...tls, method })).body).toMatchObject({ type: `urn:starling:problem:${name}` });
  });

  it('reads the body of a request to a route of the monitor', async () => {
    await openWithoutFindings();
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"colour":"red"}' };
    expect((await rig.request(monitorPaths.silences, options)).body).toMatchObject({
      detail: expect.stringContaining('Unknown field "colour"'),
    });
  });
});
