/** A Serf agent with its default profile and encryption, used through its RPC interface. Only the agent's CPU time counts. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { decodeMultiStream, encode } from '@msgpack/msgpack';

const rpcPort = 7373;
const text = (bytes) => Buffer.from(bytes).toString();

/** @type {import('./member.mjs').OpenMember} */
export async function open({ name, host, earlier, secret, onMessage }) {
  const address = `${host}:7946`;
  const flags = [`-node=${name}`, `-bind=${address}`, `-rpc-addr=${host}:${rpcPort}`, `-encrypt=${secret}`];
  const seeds = earlier.slice(0, 2).map((seed) => `-retry-join=${seed}`);
  const agent = spawn('serf', ['agent', ...flags, ...seeds, '-log-level=err'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  process.on('exit', () => agent.kill('SIGKILL'));
  await new Promise((resolve, reject) => {
    createInterface(agent.stdout).on('line', (line) => line.includes('Serf agent running') && resolve());
    agent.on('exit', (code) => reject(new Error(`serf ended with exit code ${code}`)));
  });
  const call = await openRpc(host, ({ Payload }) => onMessage(Payload));
  await call('handshake', { Version: 1 });
  await call('stream', { Type: 'user' });
  return {
    address,
    pid: agent.pid,
    send: (bytes) => call('event', { Name: 'e', Payload: bytes, Coalesce: false }),
    members: async () => {
      const { Members } = await call('members');
      return Members.map(({ Name, Status }) => ({ name: text(Name), state: text(Status) }));
    },
  };
}

/** Each answer is a header. A body follows the header of a list of members, and of each event of the stream. */
async function openRpc(host, onEvent) {
  const socket = connect({ host, port: rpcPort, noDelay: true });
  await once(socket, 'connect');
  const calls = new Map();
  let sequence = 0;
  const read = async () => {
    let onBody = null;
    // Serf encodes bytes as strings.
    for await (const value of decodeMultiStream(socket, { rawStrings: true })) {
      if (onBody !== null) {
        onBody(value);
        onBody = null;
        continue;
      }
      const call = calls.get(value.Seq);
      calls.delete(value.Seq);
      if (call === undefined) onBody = onEvent;
      else if (value.Error.length > 0) call.reject(new Error(text(value.Error)));
      else if (call.command === 'members') onBody = call.resolve;
      else call.resolve();
    }
  };
  read().catch(() => process.exit(1));
  return (command, body) =>
    new Promise((resolve, reject) => {
      calls.set(++sequence, { command, resolve, reject });
      const header = encode({ Command: command, Seq: sequence });
      socket.write(body === undefined ? header : Buffer.concat([header, encode(body)]));
    });
}
