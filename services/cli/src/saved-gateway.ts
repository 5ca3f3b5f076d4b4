/** The gateway that `starling connect` has stored in the operator's folder, and that commands ask by default. */
import { existsSync, rmSync } from 'node:fs';
import { readTextFile } from '@starling/runtime';
import { makeFolder, writeFileAtomically } from './files.ts';
import type { OperatorFolder } from './hosts/operator-folder.ts';
import { commandName } from './installation.ts';
import { CommandError } from './usage.ts';

export interface SavedGateway {
  readonly url: string;
  /** The SSH destination through which commands reach `url`. */
  readonly ssh?: string | undefined;
  readonly token?: string | undefined;
  /** The login of a reverse proxy, as `user:password`. */
  readonly login?: string | undefined;
}

const gatewayFile = 'gateway.json';

/** @throws CommandError */
export function readSavedGateway(folder: OperatorFolder): SavedGateway | null {
  const path = folder.file(gatewayFile);
  if (!existsSync(path)) return null;
  const gateway = parseGateway(readTextFile(path));
  if (gateway === null) throw new CommandError(`${path} is damaged. Run "${commandName()} connect" again.`);
  return gateway;
}

/** Null removes the saved gateway. */
export function saveGateway(folder: OperatorFolder, gateway: SavedGateway | null): void {
  if (gateway === null) return rmSync(folder.file(gatewayFile), { force: true });
  makeFolder(folder.path, 0o700);
  writeFileAtomically(folder.file(gatewayFile), `${JSON.stringify(gateway, null, 2)}\n`, 0o600);
}

/** The error of the JSON parser is dropped, because it may quote the token. */
function parseGateway(text: string): SavedGateway | null {
  try {
    const gateway = JSON.parse(text) as SavedGateway;
    const hasOnlyTexts = Object.values(gateway).every((value) => typeof value === 'string');
    return hasOnlyTexts && URL.canParse(gateway.url) ? gateway : null;
  } catch {
    return null;
  }
}
