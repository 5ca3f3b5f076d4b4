/**
 * Reads the texts of Starling that released fields carry without their parts. Each function says why no typed field can do
 * its job. The texts in records have their reader in the features (records/earlier-texts.ts).
 */
import type { Finding } from './types.js';

/** Puts the subject before a text, unless the text has it. A finding of an earlier release has no statement that says so. */
export function withSubject({ node, name }: Pick<Finding, 'node' | 'name'>, text: string, subject = name): string {
  return node === '' && text.startsWith(`${name} `) ? text : `${subject}: ${text}`;
}

/** Returns the names in a line of `describeAffected`. A message that release 0.7.0 has queued has only that line. */
export function namesInAffectedLine(line: string): string[] {
  return line.split(/[:,.] | and (?:\S+ more)?/);
}

/**
 * Returns true if a sentence begins with the words for a finding. The field `possiblyRelated` and the title of a stored
 * incident name another finding only by these words, without its key.
 */
export function isLedBy(sentence: string, wordsOfFinding: string): boolean {
  return sentence.startsWith(wordsOfFinding);
}

/** Reads the attribute `resource` of a forecast, such as `space on /data`. The series has no attribute for its disk. */
export function diskOfResource(resource: string): { isInodes: boolean; isPool: boolean; name: string } | undefined {
  const [, measure, place, name] = /^(space|inodes) (on|in ZFS pool) (.+)/.exec(resource) ?? [];
  return name === undefined ? undefined : { isInodes: measure === 'inodes', isPool: place !== 'on', name };
}

/** Returns true if an error or a hint of a policy is about an item, such as `rule disk`. The API lists both as texts. */
export function isAboutPolicyItem(text: string, item: string): boolean {
  return text.startsWith(`${item}: `);
}

/** Removes the line number from an error of a policy. */
export function withoutLineNumber(error: string): string {
  return error.replace(/ \(line \d+\)$/, '');
}
