import { afterEach, expect, it, vi } from 'vitest';
import { type AddressFile, AddressMemory, addressMemoryLimits, type ResolveHost } from './address-memory.ts';

afterEach(() => void vi.useRealTimers());

function fileInMemory(): AddressFile & { readonly versions: string[] } {
  const versions: string[] = [];
  return {
    versions,
    read: async (parse) => (versions.length === 0 ? null : parse(versions.at(-1) ?? '')),
    write: async (text) => void versions.push(text),
  };
}

const failWith = (code: string) => (): Promise<never> => Promise.reject(Object.assign(new Error(code), { code }));

it('a restarted process gets the last good addresses while DNS fails', async () => {
  const file = fileInMemory();
  await new AddressMemory({ file, resolveHost: async () => ['10.0.0.1', 'fd00::1'] }).resolve('chat');
  const restarted = new AddressMemory({ file, resolveHost: failWith('EAI_AGAIN') });
  expect(await restarted.resolve('chat')).toEqual(['10.0.0.1', 'fd00::1']);
  await expect(restarted.resolve('other')).rejects.toThrow('EAI_AGAIN');
});

it('a new answer replaces the remembered addresses, and a name that no longer exists is forgotten', async () => {
  const resolveHost = vi.fn<ResolveHost>().mockResolvedValueOnce(['10.0.0.1']).mockResolvedValueOnce(['10.0.0.2']);
  const memory = new AddressMemory({ resolveHost });
  await memory.resolve('chat');
  expect(await memory.resolve('chat')).toEqual(['10.0.0.2']);
  resolveHost.mockImplementation(failWith('ENOTFOUND'));
  await expect(memory.resolve('chat')).rejects.toThrow('ENOTFOUND');
  expect(memory.recall('chat')).toEqual([]);
});

it('a lookup that hangs gives the remembered addresses, and is not started a second time', async () => {
  vi.useFakeTimers();
  const resolveHost = vi.fn<ResolveHost>(() => new Promise(() => undefined));
  const memory = new AddressMemory({ resolveHost, patienceMs: 500 });
  memory.remember('chat', ['10.0.0.1']);
  const answers = Promise.all([memory.resolve('chat'), memory.resolve('chat')]);
  await vi.advanceTimersByTimeAsync(500);
  expect(await answers).toEqual([['10.0.0.1'], ['10.0.0.1']]);
  expect(resolveHost).toHaveBeenCalledOnce();
});

it('the file is not written again when DNS only shuffles a long answer', () => {
  const file = fileInMemory();
  const memory = new AddressMemory({ file });
  const addresses = Array.from({ length: 100 }, (_, i) => `10.0.0.${i}`);
  memory.remember('pods', addresses);
  memory.remember('pods', [...addresses].reverse());
  expect(file.versions).toHaveLength(1);
  expect(memory.recall('pods')).toHaveLength(addressMemoryLimits.addressesPerHost);
});

it('the oldest host is forgotten at the limit', () => {
  const memory = new AddressMemory();
  for (let i = 0; i <= addressMemoryLimits.hosts; i++) memory.remember(`host-${i}`, ['10.0.0.1']);
  expect([memory.recall('host-0'), memory.recall('host-1')]).toEqual([[], ['10.0.0.1']]);
});
