/** Hosts for the tests of `replace-root`, with folders in place of machines, and calls in place of ssh. */
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCertificates } from '@starling/runtime/certificates';
import { afterEach, beforeEach, expect, vi } from 'vitest';
import type { ApiClient } from '../api-client.ts';
import { HostFolder } from './host-folder.ts';
import { checkInvitation, installInvitation, prepareKey } from './install.ts';
import { parseInvitation } from './invitation.ts';
import { makeInvitation } from './keyed-invitation.ts';
import { OperatorFolder } from './operator-folder.ts';
import { type HostAccess, type KnownHost, knownHostsOf, rootOf } from './root-replacement.ts';
import { applyRootStep, parseRootStep } from './root-steps.ts';

export const names = ['web-1', 'web-2'];
export let scratch = '';
export let folder: OperatorFolder;

export const hostOf = (name: string): HostFolder => new HostFolder(join(scratch, name));
export const rootsOf = (name: string): X509Certificate[] => parseCertificates(hostOf(name).roots()) ?? [];
export const leafOf = (name: string, kind = 'certificate'): X509Certificate =>
  new X509Certificate(readFileSync(hostOf(name).file(kind, 'tls.crt')));

export function install(name: string, text: string, newRoot?: string): void {
  const invitation = checkInvitation(hostOf(name), parseInvitation(text, 'it'), Date.now(), newRoot);
  installInvitation(hostOf(name), invitation, { group: null, defaults: {} });
}

/** Imitates the API of a host's node, which knows one further machine. */
export function nodeOf(name: string): Pick<ApiClient, 'ask'> {
  const nodes = [name, 'db-1'].map((one) => ({ name: one, state: 'alive' }));
  return { ask: async () => ({ nodes }) as never };
}

export const access: HostAccess = {
  async sendStep(name, step) {
    return JSON.stringify(await applyRootStep(hostOf(name), parseRootStep(step), nodeOf(name)));
  },
  requestKeys: async (name, hasPage) =>
    (hasPage ? (['node', 'gateway'] as const) : (['node'] as const)).map((program) =>
      Buffer.from(prepareKey(hostOf(name), program), 'base64'),
    ),
  async join(name, invitation) {
    install(name, invitation);
    // No host may ever have a certificate that another host does not trust.
    for (const [holder, peer] of [names, names.toReversed()])
      expect(rootsOf(peer!).some((root) => leafOf(holder!).checkIssued(root))).toBe(true);
  },
  waitForTrust: async () => undefined,
};

export function expectOnlyRootOf(operator: OperatorFolder): void {
  for (const name of names) {
    expect(rootsOf(name).map(String)).toEqual([String(rootOf(operator))]);
    expect(leafOf(name).checkIssued(rootOf(operator))).toBe(true);
  }
  expect(leafOf('web-1', 'page').checkIssued(rootOf(operator))).toBe(true);
}

/** Gives each test of the file an operator's folder, and two hosts that have joined. */
export function useHosts(): void {
  beforeEach(async () => {
    scratch = mkdtempSync(join(tmpdir(), 'starling-root-'));
    folder = new OperatorFolder(join(scratch, 'operator'));
    await folder.create('starling', ['web-1:9740']);
    for (const name of names) {
      const order = { name, labels: 'zone=a', days: Infinity, notify: 'http://chat.example/' };
      install(name, await makeInvitation(folder, order, name === 'web-1'));
    }
  });

  afterEach(() => {
    vi.useRealTimers();
    rmSync(scratch, { recursive: true });
  });
}

export const hostsOverSsh = (): KnownHost[] =>
  knownHostsOf(folder, Date.now()).map((host) => ({ ...host, destination: host.name }));
