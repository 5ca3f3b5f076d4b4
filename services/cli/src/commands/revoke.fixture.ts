import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { paths, schemas } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import { revocationsIn, revocationsKind } from '@starling/telemetry/kinds';
import { onTestFinished, vi } from 'vitest';
import { serveForTest } from '../../../../test/support/receiver-imitations.ts';
import { makeLeafKey, publicKeyInfoOf } from '../hosts/keys.ts';
import { OperatorFolder } from '../hosts/operator-folder.ts';
import { main } from '../main.ts';
import { exampleOf } from '../../../../test/support/schema-example.ts';

const answering = 'ab'.repeat(32);
export const stolen = 'cd'.repeat(32);
export const time = '2026-12-23T14:00:00.000Z';
export const asOf = { node: answering, name: 'web-1', time };

/** An operator's folder, and a gateway that answers with `answers`, by path. */
export async function setUp() {
  const folder = new OperatorFolder(mkdtempSync(join(tmpdir(), 'starling-revoke-')));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  await folder.create('starling', ['web-1:9740']);
  const entries = new Map<string, ReplicatedEntry>();
  const answers = new Map<string, unknown>();
  const list = (...ids: string[]) => {
    const node = exampleOf(schemas.nodesResponse.properties.nodes.items) as object;
    const nodes = ids.map((id) => ({ ...node, id, name: 'web-3' }));
    answers.set(paths.nodes, { ...(exampleOf(schemas.nodesResponse) as object), nodes });
  };
  list();
  const url = await serveForTest((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://gateway');
    for (const entry of revocationsKind.decode(Buffer.from(searchParams.get('entry') ?? '', 'base64url')) ?? [])
      entries.set(entry.key, entry);
    const encoded = Buffer.from(revocationsKind.encode([...entries.values()])).toString('base64url');
    answers.set(paths.revocations, { asOf, revocations: [], entries: encoded, appliedBy: 1, pending: [] });
    response.writeHead(answers.has(pathname) ? 200 : 500).end(JSON.stringify(answers.get(pathname)));
  });
  return {
    folder,
    answers,
    list,
    url,
    /** What the present operator key has signed. */
    signed: () => revocationsIn([...entries.values()].filter(({ signer }) => signer === folder.signer().id)),
    invite: async (): Promise<string> => {
      const known = folder.invitations().map(({ key }) => key);
      await folder.invite({
        name: 'web-3',
        labels: '',
        days: 1,
        nodeKey: publicKeyInfoOf(makeLeafKey()),
        pageKey: null,
      });
      return folder.invitations().find(({ key }) => !known.includes(key))!.key;
    },
    revoke: async (...args: string[]) => {
      let output = '';
      const spies = [process.stdout, process.stderr].map((stream) =>
        vi.spyOn(stream, 'write').mockImplementation((text) => Boolean((output += String(text)))),
      );
      try {
        return { code: await main(['revoke', ...args, '--url', url, '--dir', folder.path]), output };
      } finally {
        for (const spy of spies) spy.mockRestore();
      }
    },
  };
}
