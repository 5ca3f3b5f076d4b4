/** What a report tells people to do: about the fault, and so that it is found sooner next time. */
import { describeQuietReason, type ExaminedService, explainQuiet, factsOf, type Finding } from '@starling/monitor/api';
import { parseSubject } from '../../core/causes/subject.ts';
import { isHarm, kindOf } from '../../core/findings/finding-kinds.ts';
import type { IncidentEntries } from './entries.ts';

/** A unit that systemd restarts is back long before this time. */
const minUnrestartedSeconds = 60;

export function adviceOf({ cause, victims }: IncidentEntries, examined: readonly ExaminedService[]): string[] {
  const { finding, durationSeconds } = cause;
  const { ended, signal, unit = '' } = factsOf(finding);
  const { type, name } = parseSubject(finding.about ?? '');
  const isService = type === 'port' || type === 'unit';
  const ownUnit = type === 'unit' ? name : String(unit);
  const advice = [fillAdvice(kindOf(finding.cause).advice, finding)];
  if (ended === 'on-request')
    advice.push('The service was asked to stop. Find out by whom, and start it if that was a mistake.');
  const hasStayedDown = (ended === 'by-itself' || signal !== undefined) && durationSeconds >= minUnrestartedSeconds;
  if (hasStayedDown && isPlainName(ownUnit) && ownUnit.endsWith('.service'))
    advice.push(`The service stayed down. \`systemctl show -p Restart ${ownUnit}\` says whether systemd restarts it.`);
  if (examined.length > 0 && examined.every(({ hasLog, gaps }) => !hasLog && gaps === undefined))
    advice.push('With `STARLING_LOGS=true`, the next report quotes the errors that the services log.');
  if (isService && ![cause, ...victims].some((entry) => isHarm(entry.finding)))
    advice.push('No check failed, so the effect on users is unknown. `starling check add` adds a check.');
  const members = [cause, ...victims].map((entry) => entry.finding);
  // An incident may have become a note after its message, as when somebody has muted it.
  if (members.every(({ notified }) => notified === undefined))
    advice.push(...explainQuiet(members).map((reason) => `${describeQuietReason(reason)} ${reason.remedy}`));
  return advice;
}

/** Fills the placeholders of advice. People paste its commands into a shell, so a value with other characters is left out. */
function fillAdvice(
  advice: string,
  { evidence, about = '', node, name }: Pick<Finding, 'evidence'> & Partial<Finding>,
): string {
  const [type, , ...rest] = about.split('/');
  const values = {
    '<name>': evidence['check'],
    '<mount point>': type === 'mount' ? rest.join('/') : /mountpoint="([^"]*)"/.exec(String(evidence['metric']))?.[1],
    '<node>': node && name,
    '<port>': type === 'port' && rest[0],
    '<unit>': type === 'unit' && rest[0],
  };
  return Object.entries(values).reduce(
    (text, [placeholder, value]) => (isPlainName(value) ? text.replaceAll(placeholder, value) : text),
    advice,
  );
}

function isPlainName(value: unknown): value is string {
  return typeof value === 'string' && /^[\w/][\w./@-]*$/.test(value);
}
