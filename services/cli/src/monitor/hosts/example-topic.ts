/** Keeps a new installation from sending its messages to an ntfy topic that a manual of Starling has printed. */
import { randomBytes } from 'node:crypto';
import { UsageError } from '../../usage.ts';

/** The chart's "starling.usesExampleTopic" has the same names. */
const exampleTopic = /\/\/ntfy\.sh\/(?:my-secret-topic|your-topic)(?![\w-])/i;

/** Returns a warning with a random topic if a receiver is an example topic, and otherwise null. */
export function describeExampleTopic(addresses: string): string | null {
  if (!exampleTopic.test(addresses)) return null;
  const topic = `starling-${randomBytes(12).toString('hex')}`;
  return `The ntfy topic is the example of the manual, so everybody can read and write it. Use a random topic, such as ntfy:https://ntfy.sh/${topic}`;
}

/** Call this only for a new installation, because an upgrade must keep its receivers. @throws UsageError */
export function refuseExampleTopic(addresses: string, source: string): void {
  const warning = describeExampleTopic(addresses);
  if (warning !== null) throw new UsageError(`${source}: ${warning}`);
}
