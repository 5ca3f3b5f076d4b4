import { expect, it, onTestFinished, vi } from 'vitest';
import { serveForTest } from '../../../../../test/support/receiver-imitations.ts';
import { main } from '../../main.ts';

const node = 'ab'.repeat(32);
const silence = {
  id: '5f0c2a91',
  node: 'host-2',
  label: null,
  rule: 'missing',
  reason: 'new disk',
  by: 'host-1',
  signer: node,
  ...{ since: '2026-12-23T14:00:00.000Z', until: '2026-12-23T16:00:00.000Z', findings: [`${node}/missing`] },
};

async function run(...args: string[]) {
  const requests: string[] = [];
  const url = await serveForTest(({ method, url: path }, response) => {
    requests.push(`${method} ${path}`);
    const asOf = { node, name: 'host-1', time: silence.since };
    response.end(JSON.stringify({ asOf, silences: [silence] }));
  });
  let output = '';
  onTestFinished(() => void vi.restoreAllMocks());
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, 'write').mockImplementation((text) => Boolean((output += String(text))));
  return { code: await main(['silence', ...args, '--url', url]), requests, output };
}

it('adds a silence', async () => {
  const { code, requests, output } = await run('host-2', '--for', '2h', '--reason', 'R&D');
  expect([code, requests]).toEqual([0, ['POST /v1/silences?for=2h&reason=R%26D&node=host-2']]);
  expect(output).toMatch(/^Silenced host-2, rule missing until 16:00 UTC: new disk \(1 finding now\)\.\n/);
});

it.each([
  [['list'], 'GET /v1/silences'],
  [['cancel', '5f0c2a91'], 'POST /v1/silences/5f0c2a91/cancel'],
  [['list', '--for', '1h'], 'POST /v1/silences?for=1h&node=list'],
])('%o sends %s', async (args, request) => {
  expect((await run(...args)).requests).toEqual([request]);
});

it.each([[[]], [['host-2']], [['--for', '1h']], [['cancel']], [['a', 'b', '--for', '1h']], [['list', '--rule', 'x']]])(
  '%o is a usage error',
  async (args) => {
    expect(await run(...args)).toMatchObject({ code: 2, requests: [] });
  },
);
