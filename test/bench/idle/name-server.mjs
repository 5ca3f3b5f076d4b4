/** Gives the nodes a name server, so that their DNS probe succeeds. Call it only in new network and mount namespaces. */
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const headerBytes = 12;
/** The answer points to the name of the question, and has the address 127.0.0.1. */
const answer = Buffer.from('c00c000100010000003c00047f000001', 'hex');

export function startNameServer(folder) {
  writeFileSync(join(folder, 'resolv.conf'), 'nameserver 127.0.0.1\n');
  execFileSync('mount', ['--bind', join(folder, 'resolv.conf'), '/etc/resolv.conf']);
  const socket = createSocket('udp4', (query, { port, address }) => {
    const question = query.subarray(headerBytes, query.indexOf(0, headerBytes) + 5);
    const header = Buffer.concat([query.subarray(0, 2), Buffer.from('81800001000100000000', 'hex')]);
    socket.send(Buffer.concat([header, question, answer]), port, address);
  });
  socket.bind(53, '127.0.0.1').unref();
}
