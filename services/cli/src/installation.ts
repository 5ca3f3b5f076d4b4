/** Where this program is installed. The package has the same layout as the checkout, without the sources. */
import { existsSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

/** This file is directly in `src`, so the path also holds for the bundle in `dist`. */
export const packageRoot = join(import.meta.dirname, '..', '..', '..');

export const isCheckout = existsSync(join(packageRoot, 'services', 'cli', 'src'));

export const { version } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as { version: string };

/** What messages tell users to type. Outside the checkout, npx would download `starling`, an unrelated package. */
export function commandName(): string {
  return isCheckout && `${process.cwd()}${sep}`.startsWith(`${packageRoot}${sep}`) ? 'npx starling' : 'starling';
}
