/** The library's bundle replaces this module with a constant (services/cli/bundle-library.mjs). */
import { readFileSync } from 'node:fs';

export const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
  readonly version: string;
};
