import { createSocket } from 'node:dgram';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type PortAnswer, PortWatch, testPort } from './port-watch.ts';

it('a port is silent while its owner does not answer, and refuses once it is closed', async () => {
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  const remote = { host: '127.0.0.1', port: socket.address().port };
  expect(await testPort(remote, '127.0.0.1')).toBe('silent');
  await new Promise<void>((resolve) => socket.close(resolve));
  expect(await testPort(remote, '127.0.0.1')).toBe('refused');
});

it.each<[string, PortAnswer[], boolean]>([
  ['a killed process', ['silent', 'refused'], true],
  ['a process that is killed after a stall', ['silent', 'silent', 'unknown', 'refused'], true],
  ['a blocked process', ['silent', 'silent', 'silent'], false],
  ['a router that always refuses', ['refused', 'refused'], false],
  ['a port whose first test failed', ['unknown', 'refused'], false],
])('%s gives the answers %j, and counts as closed: %s', async (_, answers, isExpected) => {
  let isClosed = false;
  const remaining = [...answers];
  const watch = new PortWatch(
    () => Promise.resolve(remaining.shift() ?? 'silent'),
    () => (isClosed = true),
  );
  for (let turn = 0; turn < answers.length; turn++) {
    await setImmediate();
    watch.onOverdue();
  }
  expect(isClosed).toBe(isExpected);
});
