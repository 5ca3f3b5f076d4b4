/** What some tests need and macOS lacks. Each reason is a suffix for the titles of these tests, and is empty if they can run. */
import { createServer } from 'node:net';

export const isLinux = process.platform === 'linux';
export const linuxSkipReason = isLinux ? '' : ' (skipped: this test needs the kernel or the programs of Linux)';

/** The loopback interface of Linux has every address of 127.0.0.0/8. On macOS, that interface has only 127.0.0.1. */
export const hasLoopbackRange = await new Promise<boolean>((resolve) => {
  const server = createServer().once('error', () => resolve(false));
  server.listen(0, '127.0.0.2', () => server.close(() => resolve(true)));
});
export const loopbackSkipReason = hasLoopbackRange ? '' : ' (skipped: only Linux has the address 127.0.0.2)';
