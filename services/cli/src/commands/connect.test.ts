import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { paths } from '@starling/contract';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { main } from '../main.ts';

const token = 'a-token-of-16-characters';
let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'starling-connect-'));
  vi.stubEnv('XDG_CONFIG_HOME', home).stubEnv('STARLING_TEST_FOLDER', home);
  return () => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  };
});

/** Serves the session and the list of events, and records the last credentials. */
async function serveGateway() {
  const gateway = { url: '', authorization: undefined as string | undefined };
  const asOf = { node: 'ab'.repeat(32), name: 'web-1', time: '2026-01-01T00:00:00.000Z' };
  const server = createServer(({ url, headers: { authorization } }, reply) => {
    gateway.authorization = authorization;
    const session = { tokenScope: 'write', isSignedIn: authorization === `Bearer ${token}` };
    reply.end(JSON.stringify(url === paths.session ? session : { asOf, events: [] }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  gateway.url = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return gateway;
}

async function run(...args: string[]) {
  let output = '';
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockImplementation((text) => Boolean((output += String(text)))),
  );
  const exitCode = await main(args).finally(() => spies.forEach((spy) => spy.mockRestore()));
  return `${exitCode} ${output}`;
}

function connect(url: string, content: string) {
  writeFileSync(join(home, 'token'), content);
  return run('connect', url, '--token-file', join(home, 'token'));
}

it('later commands ask the saved gateway with its token, and no other gateway gets the token', async () => {
  const [saved, other] = [await serveGateway(), await serveGateway()];
  expect(await connect(saved.url, `${token}\r\n`)).toMatch(/^0 Commands now ask http:/);
  expect(statSync(join(home, 'starling', 'gateway.json')).mode & 0o777).toBe(0o600);
  saved.authorization = undefined;
  expect(await run('history', '--events', '--json')).toMatch(/^0 {.*"events"/s);
  expect(saved.authorization).toBe(`Bearer ${token}`);
  expect(await run('history', '--events', '--url', other.url)).toMatch(/^0 /);
  expect(other.authorization).toBeUndefined();
});

it('a token for another machine without TLS gets a warning', async () => {
  const { url } = await serveGateway();
  // This address does not count as loopback, although the kernel delivers it to this machine.
  const remote = `http://${url.replace('127.0.0.1', '0.0.0.0')}`;
  expect(await connect(remote, token)).toMatch(/^0 Warning: \S+ has no TLS.*\nCommands now ask/);
  expect(await run('connect', remote.replace('0.0.0.0', '127.0.0.1'))).not.toContain('Warning');
});

it('a wrong token is not stored', async () => {
  expect(await connect((await serveGateway()).url, 'another-token')).toMatch(/^1 This is not the token/);
  expect(() => statSync(join(home, 'starling', 'gateway.json'))).toThrow('ENOENT');
});

it('a damaged file is named without its content, and "none" removes it', async () => {
  await connect((await serveGateway()).url, token);
  writeFileSync(join(home, 'starling', 'gateway.json'), `{ "token": ${token} }`);
  expect(await run('status')).toMatch(/^1 \S+gateway.json is damaged\. Run "[^"]+" again\.\n$/);
  expect(await run('connect', 'none')).toMatch(/^0 /);
  expect(() => statSync(join(home, 'starling', 'gateway.json'))).toThrow('ENOENT');
});
