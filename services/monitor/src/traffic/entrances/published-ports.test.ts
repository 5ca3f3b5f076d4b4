/** The servers of these tests are real sockets on the loopback address. */
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { ProbeRequest, ProbeResult } from '../../platform/probes/probes.ts';
import { openSystemProbes } from '../../platform/probes/system-probes.ts';
import { EntranceRequest } from './entrance-request.ts';
import { PublishedPorts } from './published-ports.ts';

async function listen(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function containerWith(ports: readonly (readonly [port: number, containerPort: number])[], imageId = 'a') {
  const tcpPorts = ports.map(([port, containerPort]) => ({ port, containerPort, address: null }));
  return { unit: 'container shop/web', imageId, tcpPorts };
}

it('a port is asked once, a server that greets gets no request, and the port of a database gets no connection', async () => {
  const received: string[] = [];
  const otherServer = (name: string, greeting: string): Server =>
    createServer((socket) => {
      received.push(name);
      socket.on('error', () => undefined).write(greeting);
      socket.on('data', (data) => (received.push(`${name}: ${data}`), socket.end('-ERR unknown command\r\n')));
    });
  const web = await listen(createHttpServer((_, response) => response.end()));
  const container = containerWith([
    [web, 3_000],
    [await listen(otherServer('greeter', '220 ready\r\n')), 4_000],
    [await listen(otherServer('cache', '')), 5_000],
    [await listen(otherServer('database', '')), 5_432],
  ]);
  const ports = new PublishedPorts(openSystemProbes('0'), () => 0);
  expect([await ports.ask([container]), await ports.ask([container])]).toEqual([true, false]);
  expect(ports.webPortsOf(container)).toEqual([{ port: web, hasTls: false, address: null }]);
  expect(received.sort()).toEqual(['cache', 'cache: HEAD / HTTP/1.0\r\n\r\n', 'greeter']);
});

it('a port without an answer is asked again a few times, and a web port outlasts a broken image and a restart', async () => {
  let nowMs = 0;
  let status = 0;
  const requests: ProbeRequest[] = [];
  const probe = async (request: ProbeRequest): Promise<ProbeResult> => {
    requests.push(request);
    return { outcome: status === 0 ? 'no-http' : 'passed', status, durationMs: 1, certificate: null };
  };
  const ports = new PublishedPorts({ probe }, () => nowMs);
  for (; nowMs < 86_400_000; nowMs += 600_000) await ports.ask([containerWith([[3_000, 3_000]])]);
  expect(requests).toHaveLength(5);
  status = 200;
  await ports.ask([containerWith([[3_000, 3_000]], 'repaired')]);
  const broken = containerWith([[3_000, 3_000]], 'broken');
  ports.keepOnly([broken]);
  expect(ports.webPortsOf(broken)).toHaveLength(1);
  const restarted = new PublishedPorts({ probe }, () => nowMs);
  restarted.restore([{ declaredBy: broken.unit, backend: '', port: 3_000, usesTls: true } as never]);
  expect(restarted.webPortsOf(broken)).toEqual([{ port: 3_000, hasTls: true, address: null }]);
});

it('a router that demands the PROXY protocol is requested with it, and without it once the demand has ended', async () => {
  let demandsProxyLine = true;
  const beginnings: string[] = [];
  const router = createServer((socket) => {
    let text = '';
    socket.on('error', () => undefined);
    socket.on('data', (data) => {
      if (!(text += String(data)).endsWith('\r\n\r\n')) return;
      beginnings.push(text.slice(0, 5));
      const hasProxyLine = text.startsWith('PROXY UNKNOWN\r\nGET ');
      if (demandsProxyLine && !hasProxyLine) socket.destroy();
      else socket.end(`HTTP/1.1 ${hasProxyLine === demandsProxyLine ? 200 : 400} -\r\nContent-Length: 0\r\n\r\n`);
    });
  });
  const declaration = {
    addresses: ['127.0.0.1'],
    ports: { http: await listen(router) },
    hostName: 'a.example',
    path: '/',
  };
  const request = new EntranceRequest();
  const { probe } = openSystemProbes('0');
  const statuses: number[] = [];
  for (demandsProxyLine of [true, true, false, false])
    statuses.push((await request.send(declaration as never, probe)).status);
  expect(statuses).toEqual([200, 200, 200, 200]);
  expect(beginnings).toEqual(['GET /', 'PROXY', 'PROXY', 'PROXY', 'GET /', 'GET /']);
});
