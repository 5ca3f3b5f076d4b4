/** `invite --program`, and what later commands make of a program. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { HostFolder } from '../hosts/host-folder.ts';
import { isForProgram, parseInvitation } from '../hosts/invitation.ts';
import { run, setUp } from '../hosts/join.fixture.ts';
import { OperatorFolder } from '../hosts/operator-folder.ts';
import { type HostAccess, knownHostsOf, renewRoot, replaceOnHosts } from '../hosts/root-replacement.ts';
import { ownChain } from '../hosts/root-steps.ts';

const programName = 'URI:spiffe://starling/program/web-1';
const nameOf = (host: HostFolder) => ownChain(host)[0]?.subjectAltName;

it("a program gets a program's certificate, also when it is renewed without the flag", async () => {
  const { host, admit } = await setUp();
  expect(await admit('--program')).toMatch(/has the files of web-1\. Pass this folder to startNetwork/);
  expect(nameOf(host)).toBe(programName);
  await admit();
  expect(nameOf(host)).toBe(programName);
});

it("a folder with a node's certificate can become a program's folder, and loses its receivers", async () => {
  const { host, admit } = await setUp();
  await admit();
  expect(nameOf(host)).toBe('URI:spiffe://starling/leaf/web-1');
  const file = host.settingsFile('node');
  writeFileSync(file, `${readFileSync(file, 'utf8')}STARLING_NOTIFY=https://chat.example/secret\n`);
  await admit('--program');
  expect(nameOf(host)).toBe(programName);
  expect(readFileSync(file, 'utf8')).not.toContain('secret');
});

it('a replacement of the root leaves a program a program', async () => {
  const { scratch, operator } = await setUp();
  await operator('invite', 'kitchen', '--program');
  await operator('invite', 'web-1');
  const folder = new OperatorFolder(join(scratch, 'operator'));
  const hosts = knownHostsOf(folder, Date.now());
  await renewRoot(folder, Date.now());
  const { invited } = await replaceOnHosts(folder, hosts, {} as HostAccess);
  const kinds = invited.map(({ name, file }) => [name, isForProgram(parseInvitation(readFileSync(file, 'utf8'), ''))]);
  expect(Object.fromEntries(kinds)).toEqual({ kitchen: true, 'web-1': false });
});

it('a program gets nothing that is for a node, and a node with a web UI becomes no program', async () => {
  const { scratch, operator } = await setUp();
  const refusalOf = async (...args: string[]) => (await operator('invite', ...args)).stderr;
  expect(await refusalOf('kitchen', '--program', '--page')).toContain('Use either --program or --page');
  const file = join(scratch, 'kitchen.invitation');
  writeFileSync(file, (await operator('invite', 'kitchen', '--program')).stdout);
  expect(readFileSync(file, 'utf8')).toContain('run: starling join FILE --dir kitchen\n');
  expect((await run('join', file)).stderr).toContain("Name the program's folder with --dir");
  expect(await refusalOf('kitchen', '--page')).toContain('kitchen is a program, and --page is for a node');
  await operator('invite', 'web-1', '--page');
  expect(await refusalOf('web-1', '--program')).toContain('web-1 is a host with a node');
});
