/** Parses the targets of the gateway, from the settings and from the targets file. */
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { decodeText } from '@starling/runtime';
import { gatewayLimits } from './gateway-limits.ts';

export interface TargetSettings {
  readonly name: string;
  /** `https:`, without a path. */
  readonly url: URL;
}

/** The message names the file, each error, and the fix. */
export class TargetsFileError extends Error {
  override readonly name = 'TargetsFileError';
}

/** `*` stands for all nodes behind the host name, see `TargetDiscovery`. */
export const isTargetName = (name: string) => /^(?:\*|[A-Za-z0-9._-]{1,63})$/.test(name);

const maxShownErrors = 5;
const maxShownCharacters = 100;

/** Parses entries of the form `name=https://host:port`, and adds to `errors`. `taken` contains the names already in use. */
export function parseTargets(entries: readonly string[], taken: readonly string[], errors: string[]): TargetSettings[] {
  const targets: TargetSettings[] = [];
  const names = new Set(taken);
  for (const entry of entries.map((part) => part.trim()).filter((part) => part !== '')) {
    const at = entry.indexOf('=');
    const name = entry.slice(0, at).trim();
    const address = entry
      .slice(at + 1)
      .trim()
      .replace(/^(["'])(.*)\1$/, '$2');
    const url = URL.canParse(address) ? new URL(address) : null;
    if (at < 1 || !isTargetName(name))
      errors.push(
        `"${entry.slice(0, maxShownCharacters)}" is not of the form name=https://host:port, with a name of A-Z, a-z, 0-9, dots, hyphens and underscores`,
      );
    else if (url === null || url.protocol !== 'https:' || url.href !== `${url.origin}/`)
      errors.push(`the address of "${name}" is not of the form https://host:port`);
    else if (names.has(name)) errors.push(`"${name}" is given twice`);
    else targets.push({ name, url });
    names.add(name);
  }
  const max = gatewayLimits.maxTargets - taken.length;
  if (targets.length > max)
    errors.push(
      `too many targets: expected at most ${max}${taken.length === 0 ? '' : ` in addition to the ${taken.length} of STARLING_GATEWAY_TARGETS`}, not ${targets.length}`,
    );
  return targets;
}

/**
 * Reads the targets file: one target per line; a # at the start or after a space begins a comment. If any line is invalid, no target is used.
 * @throws TargetsFileError
 */
export async function readTargetsFile(path: string, configured: readonly TargetSettings[]): Promise<TargetSettings[]> {
  const lines = (await readText(path)).split('\n').map((line) => line.replace(/(?:^|\s)#.*/, ''));
  const errors: string[] = [];
  const targets = parseTargets(
    lines,
    configured.map(({ name }) => name),
    errors,
  );
  if (errors.length === 0) return targets;
  const more = errors.length - maxShownErrors;
  throw new TargetsFileError(
    `${errors
      .slice(0, maxShownErrors)
      .map((error) => `${path}: ${error}`)
      .join('\n')}${more > 0 ? `\nand ${more} more` : ''}\nCorrect the file.`,
  );
}

async function readText(path: string): Promise<string> {
  const { maxTargetsFileBytes } = gatewayLimits;
  try {
    // Without O_NONBLOCK, opening a FIFO would block forever.
    const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      if (!(await file.stat()).isFile())
        throw new TargetsFileError(`${path} is not a regular file. Correct STARLING_GATEWAY_TARGETS_FILE.`);
      const { bytesRead, buffer } = await file.read(Buffer.alloc(maxTargetsFileBytes + 1));
      if (bytesRead > maxTargetsFileBytes)
        throw new TargetsFileError(
          `${path} is larger than ${maxTargetsFileBytes} bytes. Correct the file, or STARLING_GATEWAY_TARGETS_FILE.`,
        );
      return decodeText(buffer.subarray(0, bytesRead), path);
    } finally {
      await file.close();
    }
  } catch (cause) {
    if (cause instanceof TargetsFileError) throw cause;
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'EILSEQ') throw new TargetsFileError(message);
    throw new TargetsFileError(
      `Cannot read the targets file: ${message}. Create it (it may be empty), or correct STARLING_GATEWAY_TARGETS_FILE.`,
      { cause },
    );
  }
}
