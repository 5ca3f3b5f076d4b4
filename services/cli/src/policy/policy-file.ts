import { printable } from '@starling/contract';
import { maxPolicyBytes, type Policy, readPolicy } from '@starling/features/policy';
import { readTextFile } from '@starling/runtime';
import { CommandError } from '../usage.js';

/** Reads a policy with the node's own reader, and accepts no error at all. @throws CommandError */
export async function readPolicyFile(path: string): Promise<Policy> {
  let text: string;
  try {
    text = readTextFile(path, maxPolicyBytes);
  } catch (error) {
    throw new CommandError(`The policy ${path} cannot be read: ${(error as Error).message}`);
  }
  const read = await readPolicy(text);
  if (read.ok && read.value.errors.length === 0) return read.value;
  const errors = read.ok ? read.value.errors : [read.reason];
  throw new CommandError([...errors.map((error) => printable(`${path}: ${error}`)), 'Nothing was changed.'].join('\n'));
}
