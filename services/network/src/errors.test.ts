import { createServer } from 'node:net';
import { createSecureContext } from 'node:tls';
import { expect, it } from 'vitest';
import { exitCodes, listenError } from './errors.ts';

it('names the setting of the address for errors of the system, but not for those of libraries', async () => {
  const server = createServer().listen(0, '192.0.2.1');
  const systemError = await new Promise<Error>((resolve) => server.once('error', resolve));
  expect(listenError('STARLING_API_LISTEN', '192.0.2.1:0', systemError)).toMatchObject({
    exitCode: exitCodes.unavailable,
    message: expect.stringContaining('STARLING_API_LISTEN'),
  });
  const libraryError = expect.objectContaining({
    exitCode: exitCodes.configuration,
    message: expect.not.stringContaining('STARLING_API_LISTEN'),
  });
  try {
    createSecureContext({ ecdhCurve: 'no curve' });
    expect.unreachable();
  } catch (error) {
    expect(error).toHaveProperty('code');
    expect(listenError('STARLING_API_LISTEN', '127.0.0.1:1', error)).toEqual(libraryError);
  }
});
