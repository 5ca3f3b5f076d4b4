/** Real nginx servers in the hub of a fleet, as targets of checks. */
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { writeLeaf } from '../../../processes/integration/node-process.ts';
import type { IssuedLeaf } from '../../../support/authority.ts';
import { eventually } from '../../../support/eventually.ts';
import { findProgram } from '../../../support/installed.mjs';
import type { Namespace } from './namespace.ts';

export interface Nginx {
  /** The server's only process, so a signal kills or stops the whole server. */
  readonly process: ChildProcess;
  /** From now on, nginx answers with status 503. */
  readonly startMaintenance: () => void;
}

/** Serves `ok` on a port of the namespace, with TLS if it gets a certificate. */
export async function startNginx(namespace: Namespace, port: number, certificate?: IssuedLeaf): Promise<Nginx> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-nginx-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  if (certificate !== undefined) writeLeaf(folder, certificate);
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${folder};`,
  );
  const configuration = `daemon off; master_process off; user root; pid ${folder}/pid; events {}
    http {
      access_log off; ${temporaryPaths.join(' ')}
      server {
        listen ${port} ${certificate === undefined ? ';' : 'ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key;'}
        if (-f ${folder}/maintenance) { return 503; }
        return 200 ok;
      }
    }`;
  writeFileSync(join(folder, 'nginx.conf'), configuration);
  const command = [findProgram('nginx') ?? 'nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'stderr'];
  const process = namespace.spawn(command, {}, ['ignore', 'ignore', 'inherit']);
  await eventually('nginx runs', () => existsSync(join(folder, 'pid')) || null, 30_000);
  return { process, startMaintenance: () => writeFileSync(join(folder, 'maintenance'), '') };
}
