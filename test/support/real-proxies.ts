/** nginx and Caddy in front of a gateway, as docs/operate/access.md configures them, with TLS and a password. */
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../services/cli/src/cluster/free-ports.ts';
import { createTestAuthority } from './authority.ts';
import { eventually } from './eventually.ts';
import { sectionOf } from './manual-sections.ts';
import { runOnExit } from './run-on-exit.ts';

export const proxyLogin = { username: 'ops', password: 'correct-horse' } as const;

export interface RealProxy {
  readonly port: number;
  /** The file with the root certificate of the proxy, whose own certificate names 127.0.0.1. */
  readonly authorityFile: string;
  stop(): Promise<void>;
}

const manual = sectionOf('operate/access.md', 'Behind a reverse proxy');

/** `edit` changes the configuration from the manual. */
export async function startRealProxy(
  program: 'nginx' | 'caddy',
  gatewayPort: number,
  edit: (configuration: string) => string = (configuration) => configuration,
): Promise<RealProxy> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-proxy-'));
  // The workers of nginx run as another user.
  chmodSync(folder, 0o755);
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const authority = await createTestAuthority();
  const leaf = await authority.issue([], { ips: ['127.0.0.1'] });
  const certificate = write('tls.crt', leaf.cert);
  const key = write('tls.key', leaf.key);
  const [port = 0] = await freePorts(1);
  const [, example = ''] = new RegExp(`For ${program},.*\n\n((?: {4}.*\n)+)`, 'i').exec(manual) ?? [];
  const routes = edit(example.replace(':8080', `:${gatewayPort}`));
  let args: string[];
  if (program === 'nginx') {
    const users = write('users', `${proxyLogin.username}:{PLAIN}${proxyLogin.password}\n`);
    const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder};`);
    const configuration = `daemon off; pid ${folder}/pid; events {}
      http { access_log off; ${paths.join(' ')}
        server { listen 127.0.0.1:${port} ssl; ssl_certificate ${certificate}; ssl_certificate_key ${key};
          auth_basic monitor; auth_basic_user_file ${users};
          ${routes} } }`;
    args = ['-p', folder, '-c', write('nginx.conf', configuration), '-e', 'stderr'];
  } else {
    const hash = execFileSync('caddy', ['hash-password', '--plaintext', proxyLogin.password], { encoding: 'utf8' });
    const configuration = `{\nadmin off\nauto_https off\nservers {\nprotocols h1 h2\n}\n}
      https://:${port} {\nbind 127.0.0.1\ntls ${certificate} ${key}
      basicauth {\n${proxyLogin.username} ${hash.trim()}\n}\n${routes}}\n`;
    args = ['run', '--adapter', 'caddyfile', '--config', write('Caddyfile', configuration)];
  }
  const env = { PATH: process.env['PATH'], HOME: folder };
  const child = spawn(program, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const exited = new Promise((resolve) => child.once('close', resolve));
  const cancelCleanup = runOnExit(() => child.kill());
  let log = '';
  child.stderr.on('data', (text: Buffer) => (log += text.toString()));
  await eventually(`${program} listens`, async () => {
    if (child.exitCode !== null) throw new Error(`${program} ended: ${log}`);
    const socket = connect(port, '127.0.0.1');
    return new Promise<boolean>((resolve) => {
      socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    }).finally(() => socket.destroy());
  });
  return {
    port,
    authorityFile: write('ca.crt', authority.root),
    stop: async () => {
      cancelCleanup();
      child.kill(program === 'nginx' ? 'SIGTERM' : 'SIGKILL');
      await exited;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
