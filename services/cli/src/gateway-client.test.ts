import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { paths, problem, schemas } from '@starling/contract';
import { afterEach, describe, expect, it } from 'vitest';
import { freePorts } from './cluster/free-ports.ts';
import { fetchFrom, gatewayUrl } from './gateway-client.ts';

let server: Server | null = null;

afterEach(async () => {
  await new Promise<void>((resolve) => (server === null ? resolve() : server.close(() => resolve())));
  server = null;
});

async function serve(answer: RequestListener): Promise<string> {
  const opened = createServer(answer);
  server = opened;
  await new Promise<void>((resolve) => opened.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(opened.address() as AddressInfo).port}`;
}

describe('gatewayUrl', () => {
  it.each(['web-1:8080', 'localhost', 'ftp://h', 'http://', 'http://h/?from=x', ''])(
    'rejects %j, and shows an example',
    async (url) => {
      await expect(gatewayUrl(url)).rejects.toMatchObject({
        name: 'UsageError',
        message: expect.stringContaining('such as http://127.0.0.1:8080') as string,
      });
    },
  );

  it.each(['http://ops:2024#secret@h', 'http://ops:2024/secret@h', 'ops:secret@h', 'http://h/?token=secret'])(
    'rejects %s without repeating the secret',
    async (url) => {
      await expect(gatewayUrl(url)).rejects.toThrow(/^--url (?!.*secret)/);
    },
  );

  it('accepts a path and a slash at the end', async () => {
    expect(await gatewayUrl('http://127.0.0.1:80/')).toBe('http://127.0.0.1');
    expect(await gatewayUrl('https://[::1]:8080/starling/')).toBe('https://[::1]:8080/starling');
  });
});

describe('fetchFrom', () => {
  const ask = (url: string) => fetchFrom(url, paths.trust, schemas.trustResponse);

  it('gives the reason when there is no answer', async () => {
    const [port = 0] = await freePorts(1);
    await expect(ask(`http://127.0.0.1:${port}`)).rejects.toMatchObject({
      name: 'CommandError',
      message: expect.stringMatching(/does not answer: .*ECONNREFUSED/) as string,
    });
    await expect(ask(await serve((_, reply) => reply.destroy()))).rejects.toMatchObject({
      name: 'CommandError',
      message: expect.stringContaining('other side closed') as string,
    });
  });

  it.each<readonly [string, number, string]>([
    ['HTML', 200, '<html>hi</html>'],
    ['an empty body', 200, ''],
    ['other JSON', 200, '{"roots":[{"pem":1}]}'],
    ['an unknown error format', 500, '{"detail":{}}'],
  ])('reports a server that is no gateway and answers with %s', async (_what, status, body) => {
    const url = await serve((_, reply) => reply.writeHead(status).end(body));
    await expect(ask(url)).rejects.toMatchObject({
      name: 'CommandError',
      message: expect.stringContaining(`not the API of a Starling gateway (status ${status})`) as string,
    });
  });

  it('shows the error of the gateway without control characters', async () => {
    const url = await serve((_, reply) =>
      reply.writeHead(404).end(JSON.stringify(problem('unknown-target', 'No such\u001b[2J'))),
    );
    await expect(ask(url)).rejects.toMatchObject({
      name: 'CommandError',
      message: 'No such\ufffd[2J',
    });
  });

  it('names the option that asks another node when the node does not answer', async () => {
    const url = await serve((_, reply) =>
      reply.writeHead(502).end(JSON.stringify(problem('node-unreachable', 'node-1: it does not answer.'))),
    );
    await expect(ask(url)).rejects.toThrow(
      /^node-1: it does not answer. Any other host can answer.* To ask another node, use --from.$/,
    );
  });

  it.each([
    [401, {}, 'asks for a login'],
    [502, {}, 'cannot reach the gateway'],
    [302, { location: '/sso?state=secret' }, '/sso, probably a login page'],
    [301, { location: `https://127.0.0.1/page${paths.trust}` }, 'redirects to https://127.0.0.1/page. Use that'],
  ])('names the proxy that answers a POST with status %d', async (status, headers, message) => {
    const url = await serve((_, reply) => reply.writeHead(status, headers).end('<html>'));
    await expect(fetchFrom(url, paths.trust, schemas.trustResponse, 'POST')).rejects.toThrow(message);
  });

  it('sends the login of the address to the proxy, and keeps it out of the address that commands print', async () => {
    let authorization = '';
    const plain = await serve((request, reply) => {
      authorization = request.headers.authorization ?? '';
      reply.writeHead(401).end();
    });
    const url = await gatewayUrl(plain.replace('//', '//ops:a%23ü@100%@'));
    expect(url).toBe(plain);
    await expect(ask(url)).rejects.toThrow('rejects the login');
    expect(Buffer.from(authorization.replace('Basic ', ''), 'base64').toString()).toBe('ops:a#ü@100%');
  });

  it('returns the answer', async () => {
    expect(await ask(await serve((_, reply) => reply.end('{"roots":[]}')))).toEqual({ roots: [] });
  });
});
