/**
 * Reads the texts of Starling that fields of the API and of stored files carry without their parts. Each function says why
 * no typed field can do its job. The texts in records have their reader in the features (records/earlier-texts.ts).
 */
import type { Finding } from './types.ts';

/** Puts the subject before a text, unless the text has it. An old finding in incidents.json has no statement that says so. */
export function withSubject({ node, name }: Pick<Finding, 'node' | 'name'>, text: string, subject = name): string {
  return node === '' && text.startsWith(`${name} `) ? text : `${subject}: ${text}`;
}

/** Returns the names in a line of `describeAffected`. A message in a notifications.json of 0.7.0 has only that line. */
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

/** Returns true if an attribute `sink` names the heartbeat. The metrics of a receiver have no attribute for its type. */
export function isHeartbeatSink(sink = ''): boolean {
  return sink.startsWith('heartbeat ');
}

/** Returns the packages that a change names. The journal record and the API carry the list as one `subject`. */
export function packagesOf(subject: string): string[] {
  return subject === '' ? [] : subject.split(', ');
}

/** Cuts a text before its details, to fit a caption. The API has no short form of a sign, a reason or a finding's text. */
export function withoutDetails(text: string, separator: ' (' | ': '): string {
  return text.split(separator)[0] ?? '';
}

/** Returns true if a report's evidence ends with the text of a fault. Neither field has the key of its finding. */
export function repeatsFault(evidence: string, fault: string): boolean {
  return evidence.endsWith(fault);
}
