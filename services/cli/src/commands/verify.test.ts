import { spawnSync } from 'node:child_process';
import { createServer, type Server } from 'node:http';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodesResponse } from '@starling/contract';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  type FixtureAuthority,
  cluster,
  makeAuthority,
  createCheckInput,
  nowMs,
} from '../../../verification/src/authority.fixture.ts';
import { CommandError } from '../usage.ts';
import { runCommandLine } from '../parser.ts';
import { formatVerification, verify } from './verify.ts';

const runVerify = (args: string[]) => runCommandLine([verify], ['verify', ...args]);

let folder: string;
let root: FixtureAuthority;
let url: string;
let server: Server;
let requestedPaths: string[];
let output: string;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'starling-verify-'));
  [output, requestedPaths] = ['', []];
  vi.useFakeTimers({ now: nowMs, toFake: ['Date'] });
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => (output += String(text)) !== '');
  root = await makeAuthority('CN=the authority of this gateway');
  const { record, trust, status, nodeId } = await createCheckInput(root);
  const nodes: NodesResponse = {
    asOf: record.asOf,
    counts: { alive: 1, suspect: 0, failed: 0, left: 0 },
    agreement: { agreeing: 1, total: 1, views: 1 },
    metrics: {},
    nodes: [status],
  };
  const answers: Readonly<Record<string, unknown>> = {
    '/v1/nodes': nodes,
    [`/v1/nodes/${nodeId}/record`]: record,
    '/v1/trust': trust,
  };
  server = createServer((request, reply) => {
    requestedPaths.push(request.url ?? '');
    reply.end(JSON.stringify(answers[(request.url ?? '').split('?')[0] as string]));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterEach(async () => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  await new Promise<void>((resolve) => server.close(() => resolve()));
  rmSync(folder, { recursive: true, force: true });
});

function write(name: string, ...authorities: readonly FixtureAuthority[]): string {
  const path = join(folder, name);
  writeFileSync(path, authorities.map(({ certificate }) => certificate.toString('pem')).join('\n'));
  return path;
}

describe('verify', () => {
  it('exits with its own code if the only roots are those of the gateway', async () => {
    expect(await runVerify(['node-1', '--url', url])).toBe(4);
    expect(output).toMatch(/^node-1 \([0-9a-f]{64}\): verified against the roots of this gateway only\n/);
  });

  it('reads the roots from a file or a directory, and requests none from the gateway', async () => {
    const other = await makeAuthority('CN=another');
    const file = write('any-name', other, root);
    expect(await runVerify(['node-1', '--url', url, '--trust', file, '--cluster', cluster])).toBe(0);
    expect(output).toMatch(/^node-1 \([0-9a-f]{64}\): verified\n/);
    rmSync(file);
    write('b.pem', other);
    write('a.crt', root);
    expect(await runVerify(['node-1', '--url', url, '--trust', folder, '--cluster', cluster, '--from', 'node-2'])).toBe(
      0,
    );
    expect(requestedPaths).not.toContain('/v1/trust');
    expect(requestedPaths.slice(-2).every((path) => path.endsWith('?target=node-2'))).toBe(true);
  });

  it('shows the history that the node has signed', async () => {
    const args = ['node-1', '--url', url, '--trust', write('ca.crt', root), '--cluster', cluster];
    expect(await runVerify([...args, '--history'])).toBe(0);
    expect(output).toMatch(
      /: verified\n[^]*ok {7}History: This node signed what it measured from [^]*node-1 from 10:59 UTC to 11:59 UTC, in steps of 30s\n\nCPU busy +▅ ?█ {2}last step 50.0 %, highest 50.0 %\n$/,
    );
  });

  it('tells that the certificate of a missing node has expired since', async () => {
    vi.setSystemTime(nowMs + 7 * 86_400_000);
    expect(await runVerify(['node-1', '--url', url, '--trust', write('ca.crt', root), '--cluster', cluster])).toBe(4);
    expect(output).toMatch(/: verified, but the certificate has since expired\n[^]*EXPIRED {2}Expiry: The certificate/);
  });

  it('rejects a record that a gateway made up under its own authority', async () => {
    expect(
      await runVerify([
        'node-1',
        '--url',
        url,
        '--trust',
        write('ca.crt', await makeAuthority('CN=the real authority')),
        '--cluster',
        cluster,
      ]),
    ).toBe(3);
    expect(output).toMatch(/: verification failed\n[^]*FAILED {3}Certificate chain/);
  });

  it('does not let the gateway choose the cluster', async () => {
    await expect(runVerify(['node-1', '--url', url, '--trust', write('ca.crt', root)])).rejects.toThrow(
      new CommandError(
        'The gateway shows the cluster "test", not "starling". If that is correct, pass it with --cluster.',
      ),
    );
    expect(await runVerify(['node-1', '--url', url, '--trust', write('ca.crt', root), '--cluster', 'other'])).toBe(3);
  });

  it.each<readonly [string, (place: string) => string, string]>([
    ['does not exist', (place) => join(place, 'none'), 'no such file'],
    [
      'is empty',
      (place) => place,
      'no *.crt and no *.pem. Put the certificate of the authority there, or correct --trust.',
    ],
    [
      'holds a broken certificate',
      (place) => (
        writeFileSync(join(place, 'a.crt'), '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'),
        place
      ),
      'a.crt contains no valid PEM certificate',
    ],
    [
      'holds a pipe without a writer',
      (place) => (spawnSync('mkfifo', [join(place, 'a.pem')]), place),
      'a.pem is not a file',
    ],
  ])('fails if the path of --trust %s', async (_what, make, words) => {
    await expect(runVerify(['node-1', '--url', url, '--trust', make(folder)])).rejects.toMatchObject({
      name: 'CommandError',
      message: expect.stringContaining(words) as string,
    });
  });

  it('removes control characters from the text of others', () => {
    const text = formatVerification(
      'a\nb',
      {
        verdict: 'refused',
        checks: [{ title: 'Certificate chain', outcome: 'failed', text: 'CN=\u001b[2J' }],
        rootFingerprint: null,
        newest: null,
      },
      '/trust',
    );
    expect(text).toBe(
      'a\ufffdb: verification failed\n  FAILED   Certificate chain: CN=\ufffd[2J\n  Against the roots in /trust\n',
    );
  });
});
