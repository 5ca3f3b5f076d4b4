/** Runs the real command line against a node of the fleet. The virtual time stands still meanwhile. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type MonitorRouteHandlers, monitorRoutes } from '@starling/monitor/api';
import { vi } from 'vitest';
import { runInProcess } from '../../support/command-in-process.ts';
import type { Machine } from './machine.ts';

export async function runCommand(
  { name, node }: Machine,
  args: readonly string[],
): Promise<{ code: number | null; output: string }> {
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
    const [route] = Object.entries(monitorRoutes).flatMap(([id, { method, path }]) => {
      const match = new RegExp(`^${path.replaceAll(/:(\w+)/g, '(?<$1>[^/]+)')}$`).exec(pathname);
      const params = Object.entries(match?.groups ?? {}).map(([key, value]) => [key, decodeURIComponent(value)]);
      return match === null || method !== request.method ? [] : { id, params: Object.fromEntries(params) as object };
    });
    if (route === undefined) return void response.writeHead(404).end();
    node.answer(route.id as keyof MonitorRouteHandlers, { ...route, query: Object.fromEntries(searchParams) }).then(
      (json) => response.writeHead(200, { 'content-type': 'application/json' }).end(json),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  // The gate runs the fleet at the lowest priority, so a request may take longer than the command would wait.
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal);
  try {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { code, stdout, stderr } = await runInProcess([...args, '--url', url, '--from', name]);
    return { code, output: stdout + stderr };
  } finally {
    timeout.mockRestore();
    server.close().closeAllConnections();
  }
}
