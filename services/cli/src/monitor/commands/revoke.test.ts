import { monitorPaths } from '@starling/monitor/api';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { asOf, setUp, stolen, time } from '../../commands/revoke.fixture.ts';
import { makeLeafKey, publicKeyInfoOf } from '../../hosts/keys.ts';
import { main } from '../../main.ts';

const silence = {
  id: '5f0c2a91',
  node: null,
  label: null,
  rule: 'missing',
  reason: '',
  by: 'web-3',
  signer: stolen,
  since: time,
  until: time,
  findings: [],
};

describe('The command revoke', () => {
  it('names the silence of a forgotten node, and takes the id of that node', async () => {
    const { invite, revoke, signed, answers } = await setUp();
    await invite();
    answers.set(monitorPaths.silences, { asOf, silences: [silence] });
    expect((await revoke('web-3')).output).toMatch(
      new RegExp(`5f0c2a91 by web-3 may still count.* revoke ${stolen}\n`),
    );
    expect(await revoke(stolen)).toEqual({
      code: 0,
      output: `Revoked ${stolen.slice(0, 16)}: node ${stolen.slice(0, 16)}, but no key, because the node is not listed\napplied by 1 of 1\n`,
    });
    expect(signed().map(({ node }) => node)).toContain(stolen);
  });

  it('does not name the silence of a node whose key it knows', async () => {
    const { invite, revoke, answers, list } = await setUp();
    await invite();
    answers.set(monitorPaths.silences, { asOf, silences: [silence] });
    list(stolen);
    expect((await revoke('web-3')).output).not.toMatch(/silence/i);
  });

  it('revokes the key, and reports silences that it cannot read', async () => {
    const { invite, revoke, signed, list } = await setUp();
    const key = await invite();
    list(stolen);
    const { output } = await revoke('web-3');
    expect(output).toContain('Cannot read the silences');
    expect(signed()).toMatchObject([{ node: null, key }]);
  });
});

it('the list of invitations names the senders of notifications that have not joined', async () => {
  const { folder, url } = await setUp();
  const nodeKey = publicKeyInfoOf(makeLeafKey());
  await folder.invite({ name: 'web-4', labels: '', days: 1, notify: 'https://ntfy.sh/a', nodeKey, pageKey: null });
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await main(['invitations', '--url', url, '--dir', folder.path]);
  expect(write).toHaveBeenCalledWith(expect.stringContaining('but have not joined: web-4.'));
});
