/**
 * The process of one member. It runs the same commands on each contender. Each line of the input is a command, and each line
 * of the output is an answer. The member in `go-gossipsub` does the same in Go.
 */
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * @typedef {object} Member
 * @property {string} address What later members get in `earlier`.
 * @property {number} pid The process whose CPU time counts.
 * @property {number} [serverPid] A server that this member has started for all members.
 * @property {(bytes: Uint8Array) => Promise<unknown>} send Sends a message to all members.
 * @property {(name: string, bytes: Uint8Array) => Promise<unknown>} [keep] Publishes a lasting value.
 * @property {(bytes: Uint8Array) => Promise<unknown>} [change] Changes a value. A contender without values sends a message.
 * @property {() => Promise<{ name: string, state: string }[]>} [members]
 *
 * @typedef {(options: object) => Promise<Member>} OpenMember
 */

/** A message begins with its round, its sender, and the microseconds at which it was due. Random bytes fill the rest. */
const at = { round: 0, sender: 1, time: 2 };
const timeBytes = 6;
const pollMs = 50;

/** All processes of a machine share this clock. */
const nowUs = () => Number((process.hrtime.bigint() / 1_000n) % 2n ** BigInt(8 * timeBytes));

/** @type {Member} */
let member;
let self = 0;
let round = 0;
let delaysMs = [];
let receivedCount = 0;

function messageOf(bytes, dueUs) {
  const message = randomBytes(bytes);
  message[at.round] = round;
  message[at.sender] = self;
  message.writeUIntBE(Math.round(dueUs), at.time, timeBytes);
  return message;
}

function onMessage(bytes) {
  receivedCount += 1;
  if (bytes[at.round] !== round || bytes[at.sender] === self) return;
  const dueUs = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).readUIntBE(at.time, timeBytes);
  delaysMs.push((nowUs() - dueUs) / 1_000);
}

const commands = {
  async open({ contender, index, ...options }) {
    self = index;
    const { open } = await import(`./${contender}.mjs`);
    member = await open({ ...options, onMessage });
    return { address: member.address, pid: member.pid, serverPid: member.serverPid };
  },

  begin(next) {
    round = next;
    delaysMs = [];
  },

  delays: () => delaysMs,
  received: () => receivedCount,

  async sendOne(bytes) {
    await member.send(messageOf(bytes, nowUs()));
  },

  /** A delay counts from when the message was due, so a sender that falls behind gains nothing. Returns the number offered. */
  async sendSteadily({ bytes, intervalMs, durationMs, isChange }) {
    const send = (isChange && member.change) || member.send;
    const startUs = nowUs();
    let count = 0;
    for (let dueMs = Math.random() * intervalMs; dueMs < durationMs; dueMs += intervalMs) {
      const dueUs = startUs + 1_000 * dueMs;
      const waitUs = dueUs - nowUs();
      if (waitUs > 0) await sleep(Math.ceil(waitUs / 1_000));
      // A refused message counts as lost.
      send(messageOf(bytes, dueUs)).catch(() => {});
      count += 1;
    }
    return count;
  },

  /** Publishes the large values one after the other, and then the first value of the topic that changes. */
  async keepValues({ count, bytes, smallBytes }) {
    for (let i = 0; i < count; i++) await member.keep?.(`value-${i}`, randomBytes(bytes));
    await member.change?.(messageOf(smallBytes, nowUs()));
  },

  async awaitState({ names, state }) {
    const isReached = (members) =>
      names.every((name) => members.some((one) => one.name === name && one.state === state));
    while (!isReached(await member.members())) await sleep(pollMs);
  },
};

createInterface(process.stdin)
  .on('line', async (line) => {
    const { command, argument } = JSON.parse(line);
    console.log(JSON.stringify({ result: await commands[command](argument) }));
  })
  .on('close', () => process.exit(0));
