import { createSocket } from 'node:dgram';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import { freePorts, portErrorCode } from './free-ports.ts';

/** Returns the first port that the system gives to outgoing connections. macOS has no such file, and begins at 49152. */
function firstOutgoingPort(): number {
  const rangeFile = '/proc/sys/net/ipv4/ip_local_port_range';
  return existsSync(rangeFile) ? Number.parseInt(readFileSync(rangeFile, 'utf8')) : 49_152;
}

describe('freePorts', () => {
  it('finds distinct ports outside of the range for outgoing connections', async () => {
    const ports = await freePorts(100);
    expect(new Set(ports).size).toBe(100);
    expect(Math.max(...ports)).toBeLessThan(firstOutgoingPort());
  });

  it('returns no port twice, also before somebody uses it', async () => {
    const ports = [...(await freePorts(250)), ...(await freePorts(250))];
    expect(new Set(ports).size).toBe(ports.length);
  });

  it('releases the ports for TCP and UDP before it returns', async () => {
    const [port = 0] = await freePorts(1);
    expect(await portErrorCode(port)).toBeNull();
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    expect(await portErrorCode(port)).toBe('EADDRINUSE');
    const socket = createSocket('udp4');
    await new Promise<void>((resolve, reject) => socket.once('error', reject).bind(port, '127.0.0.1', resolve));
    await Promise.all([
      new Promise<void>((resolve) => server.close(() => resolve())),
      new Promise<void>((resolve) => socket.close(() => resolve())),
    ]);
  });
});
