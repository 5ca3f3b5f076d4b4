/** Runs `stat` for the node of its pod, on the socket in SOCKET. A request is a line with a JSON list of paths; ending it cancels. */
import { spawn } from 'node:child_process';
import { chmodSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

function answer(socket, line) {
  // A path has one character for each byte. Node.js encodes arguments as UTF-8, so a shell reads the bytes, and becomes `stat`.
  const paths = JSON.parse(line).map((path) => Buffer.from(path, 'latin1').toString('latin1'));
  const words = paths.map((path) => `'${path.replaceAll("'", "'\\''")}'`);
  const child = spawn('/bin/sh', { env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' } });
  child.stdin.on('error', () => socket.destroy());
  child.stdin.end(`exec stat -f -c '%S %b %f %a %c %d %n' -- ${words.join(' ')}\n`, 'latin1');
  const result = { output: '', errors: '' };
  child.on('error', () => socket.destroy());
  child.stdout.setEncoding('latin1').on('data', (text) => (result.output += text));
  child.stderr.setEncoding('latin1').on('data', (text) => (result.errors += text));
  child.on('close', (_code, signal) => socket.end(signal === null ? JSON.stringify(result) : ''));
  socket.on('end', () => child.kill('SIGKILL'));
}

const server = createServer({ allowHalfOpen: true }, (socket) => {
  const lines = createInterface({ input: socket }).on('error', () => socket.destroy());
  lines.once('line', (line) => answer(socket, line));
  socket.on('error', () => socket.destroy());
});
server.maxConnections = 128;
rmSync(process.env.SOCKET, { force: true });
server.listen(process.env.SOCKET, () => chmodSync(process.env.SOCKET, 0o666));
process.on('SIGTERM', () => process.exit());
