/** A real ntfy server, to which the installation guides send their first message. */
import { findProgram } from './installed.mjs';

/** The placeholder of the guides, which a test keeps as its topic. */
const topic = 'YOUR-TOPIC';
const defaultPort = 9_099;

/** Returns the command that serves ntfy on an address of its machine, with the messages in memory. */
export function ntfyCommand(host: string, port: number = defaultPort): string[] {
  // A test polls from the sender's address, and would use up the 60 requests that ntfy allows a visitor at once.
  const burst = ['--visitor-request-limit-burst', '10000'];
  return [findProgram('ntfy') ?? 'ntfy', 'serve', '--listen-http', `${host}:${port}`, ...burst];
}

/** Returns the text that replaces `https://ntfy.sh` in a guide. */
export function ntfyOrigin(host: string, port: number = defaultPort): string {
  return `http://${host}:${port}`;
}

/** Returns the URL that lists the stored messages of the guides' topic, one JSON object on each line. */
export function ntfyMessagesUrl(host: string): string {
  return `${ntfyOrigin(host)}/${topic}/json?poll=1`;
}

/** Returns the title and the text of each message in the answer of `ntfyMessagesUrl`. */
export function readNtfyMessages(answer: string): string {
  const lines = answer.split('\n').filter((line) => line !== '');
  const messages = lines.map((line) => JSON.parse(line) as { readonly title: string; readonly message: string });
  return messages.map(({ title, message }) => `${title} ${message}`).join('\n');
}
