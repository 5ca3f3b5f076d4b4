/**
 * An unprivileged user recorded the files and the output of `ss` on Debian 12, with Podman 4.3 and Docker 20.10. Each container
 * runs the program `shop`. The recording separates the arguments of a command line by spaces.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MemoryHost } from './memory-host.fixture.ts';

function recordedHost(): MemoryHost {
  const host = new MemoryHost();
  const recording = readFileSync(new URL('recorded/containers.txt', import.meta.url), 'utf8');
  for (const [, path = '', text = ''] of recording.matchAll(/^#### (\S+)\n((?:(?!#### ).*\n)*)/gm)) {
    if (path === 'ss') host.programs.set(path, () => text);
    else host.files.set(path, path.endsWith('/cmdline') ? text.trim().replaceAll(' ', '\0') : text);
  }
  return host;
}

it('containers of Podman have their names, also without root, and containers of Docker have their programs', () => {
  const names = recordedHost()
    .open()
    .inventory()
    .workloads()
    ?.map(({ name }) => name);
  const containers = names
    ?.filter((name) => name.startsWith('container'))
    .map((name) => name.replace(/[0-9a-f]{12}/, 'ID'));
  expect(containers?.sort()).toEqual([
    'container ID (shop)',
    'container blog',
    'container forum',
    'container notes',
    'container wiki',
  ]);
});

it('a published port names its container, and is known to be held by a runtime', async () => {
  const ports = (await recordedHost().open().inventory().ports()) ?? [];
  const owners = ports.map(({ name, owner }) => [
    name,
    [owner?.traits.owner, owner?.isHeld, owner?.isUnmanagedContainer],
  ]);
  expect(Object.fromEntries(owners)).toMatchObject({
    80: ['nginx', false, false],
    8081: ['probably container blog', true, true],
    8082: ['probably container wiki', true, true],
    8083: [expect.stringMatching(/^shop in container [0-9a-f]{12}$/), true, true],
    8084: ['container forum', true, false],
    8085: ['probably container notes', true, true],
  });
});

it('a port is looked up again until its container has started', async () => {
  const host = recordedHost();
  const machine = host.open();
  const ownerOfPort = async (): Promise<string | undefined> =>
    (await machine.inventory(0).ports())?.find(({ port }) => port === 8_083)?.owner?.traits.owner;
  host.failures.set('/proc/1093/net/fib_trie', 'ENOENT');
  expect(await ownerOfPort()).toBe('docker');
  host.failures.clear();
  expect(await ownerOfPort()).toMatch(/^shop in container/);
});

it('workloads are unknown, and not gone, while a control group cannot be listed', () => {
  const host = recordedHost();
  host.failures.set('/sys/fs/cgroup/system.slice', 'EMFILE');
  expect(host.open().inventory().workloads()).toBeNull();
});
