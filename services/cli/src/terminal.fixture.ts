import { WriteStream } from 'node:tty';
import { vi } from 'vitest';

/** Makes the standard output a terminal with these variables, until the mocks are restored. */
export function useTerminal(variables: Record<string, string | undefined>): void {
  const stdout = { isTTY: true, hasColors: () => WriteStream.prototype.hasColors(variables) };
  vi.spyOn(process, 'stdout', 'get').mockReturnValue(stdout as typeof process.stdout);
}
