/** The token of a host's gateway. Sessions and sign-in links are signed with the token, so a new token ends all of them. */
import { randomBytes } from 'node:crypto';
import { existsSync, realpathSync, statSync, chownSync } from 'node:fs';
import { isReadable, makeFolder, writeFileAtomically } from '../files.ts';
import { readSecretFile, tokenPattern } from '../proxy-login.ts';
import type { SavedGateway } from '../saved-gateway.ts';
import type { HostFolder } from './host-folder.ts';

/** Returns the content of a token file. */
export function makeToken(): string {
  return `${randomBytes(24).toString('base64url')}\n`;
}

/** Returns false if the host has no gateway with a token. The gateway reads the new token within 10 s. */
export function replaceToken(host: HostFolder): boolean {
  const file = host.has('gateway') ? host.settings('gateway')['STARLING_GATEWAY_TOKEN_FILE'] : undefined;
  if (file === undefined || !existsSync(file)) return false;
  const { mode, uid, gid } = statSync(file);
  writeFileAtomically(realpathSync(file), makeToken(), mode & 0o777, gid);
  chownSync(file, uid, gid);
  return true;
}

/** Creates the token that a stored folder may lack. The token gets the same readers as the gateway's settings. */
export function addMissingToken(host: HostFolder): void {
  if (host.settings('gateway')['STARLING_GATEWAY_TOKEN_FILE'] !== undefined) return;
  const { mode, uid, gid } = statSync(host.settingsFile('gateway'));
  makeFolder(host.leafFolder('gateway'), 0o755);
  writeFileAtomically(host.tokenFile, makeToken(), mode & 0o640);
  chownSync(host.tokenFile, uid, gid);
}

/** Returns the gateway of the host with its token, or null if this user can read no token there. @throws CommandError */
export function gatewayOfHost(host: HostFolder): SavedGateway | null {
  if (!isReadable(host.settingsFile('gateway'))) return null;
  const { STARLING_GATEWAY_LISTEN: listen, STARLING_GATEWAY_TOKEN_FILE: tokenFile } = host.settings('gateway');
  if (tokenFile === undefined || !isReadable(tokenFile)) return null;
  const url = `http://${(listen || '127.0.0.1:8080').replace(/^(?:0\.0\.0\.0|\[::\]):/, '127.0.0.1:')}`;
  return { url, token: readSecretFile('The token', tokenFile, tokenPattern, 'the token') };
}

/** Returns the token of the host's gateway only if `url` leads to that gateway, so that no other server gets the token. */
export function tokenOfHost(host: HostFolder, url: string): string | undefined {
  const gateway = gatewayOfHost(host);
  return gateway?.url === url.replace('//localhost:', '//127.0.0.1:') ? gateway.token : undefined;
}
