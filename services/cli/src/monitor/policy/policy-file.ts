import { printable } from '@starling/contract';
import { maxPolicyBytes, type Policy, readPolicy } from '@starling/monitor/policy';
import { decodeText, formatSize, readTextFile } from '@starling/runtime';
import { CommandError } from '../../usage.ts';

/** Reads a policy with the node's own reader, and accepts no error at all. @throws CommandError */
export async function readPolicyFile(path: string): Promise<Policy> {
  let text: string;
  try {
    text = readTextFile(path, maxPolicyBytes);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new CommandError(code === 'EILSEQ' ? message : `The policy ${path} cannot be read: ${message}`);
  }
  return validPolicyOf(text, path);
}

/** Reads a policy from standard input, in the same encodings as from a file. @throws CommandError */
export async function readPolicyInput(
  input: AsyncIterable<Uint8Array> & { readonly isTTY?: boolean },
): Promise<Policy> {
  if (input.isTTY === true) throw new CommandError('"-" reads the policy from standard input. Add "< policy.yaml".');
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > maxPolicyBytes)
      throw new CommandError(`The standard input is larger than ${formatSize(maxPolicyBytes)}. Nothing was changed.`);
  }
  return validPolicyOf(decodeText(Buffer.concat(chunks), 'The standard input'), 'standard input');
}

/** @param path what the error calls the text @throws CommandError */
export async function validPolicyOf(text: string, path: string): Promise<Policy> {
  const read = await readPolicy(text);
  if (read.ok && read.value.errors.length === 0) return read.value;
  const errors = read.ok ? read.value.errors : [read.reason];
  throw new CommandError([...errors.map((error) => printable(`${path}: ${error}`)), 'Nothing was changed.'].join('\n'));
}
