/** A client of one NATS server, with mutual TLS. The first member starts the server, whose CPU time counts too. */
import { spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connect } from '@nats-io/transport-node';
import { findProgram } from '../../support/installed.mjs';

const subject = 'events';
const port = 4222;

/** @type {import('./member.mjs').OpenMember} */
export async function open({ host, earlier, folder, onMessage }) {
  // NATS uses the same certificates as Starling's members.
  const files = {
    certFile: join(folder, 'certificate/tls.crt'),
    keyFile: join(folder, 'certificate/tls.key'),
    caFile: join(folder, 'trust', readdirSync(join(folder, 'trust'))[0]),
  };
  const [address = `${host}:${port}`] = earlier;
  const server = earlier.length === 0 ? await startServer(host, files) : undefined;
  // These certificates name no host.
  const tls = { ...files, checkServerIdentity: () => undefined };
  const connection = await connect({ servers: address, noEcho: true, tls });
  connection.subscribe(subject, { callback: (error, message) => error ?? onMessage(message.data) });
  await connection.flush();
  return {
    address,
    pid: process.pid,
    serverPid: server?.pid,
    send: async (bytes) => connection.publish(subject, bytes),
  };
}

async function startServer(host, { certFile, keyFile, caFile }) {
  const tls = ['--tlsverify', `--tlscert=${certFile}`, `--tlskey=${keyFile}`, `--tlscacert=${caFile}`];
  const server = spawn(findProgram('nats-server'), [`--addr=${host}`, `--port=${port}`, ...tls], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  process.on('exit', () => server.kill('SIGKILL'));
  await new Promise((resolve, reject) => {
    let lastLine = '';
    createInterface(server.stderr).on('line', (line) => (lastLine = line).includes('Server is ready') && resolve());
    server.on('close', (code) => reject(new Error(`nats-server ended with exit code ${code}: ${lastLine}`)));
  });
  return server;
}
