/** The section `windows` of the policy: maintenance windows, which are silences that return every week. */
import { type DocumentNode, InvalidValue, knownFieldsOf, textOf, textsOf } from '../document.ts';
import { rejectOwnerFields } from '../owner-selector.ts';
import type { PolicySection } from '../section.ts';
import { type NodeSelector, readSelector } from '../selector.ts';

export interface MaintenanceWindow {
  readonly name: string;
  /** The days on which the window begins; 0 is Sunday. */
  readonly days: readonly number[];
  /** Minutes since the local midnight of the first day. The end may lie on a later day. */
  readonly fromMinute: number;
  readonly toMinute: number;
  readonly timeZone: string;
  readonly on: NodeSelector;
  /** The causes or finding ids that the window mutes; empty for all. */
  readonly rules: readonly string[];
}

const maxWindows = 32;
const minutesPerDay = 1_440;
const dayNames = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'];
const texts = { type: ['string', 'array'], items: { type: 'string' } };
const properties = {
  days: {
    ...texts,
    description: 'The days on which the window begins, such as ["sat", "sun"] or "mon-fri". By default, every day.',
  },
  from: {
    type: 'string',
    description: 'The local time of the start, such as "02:00", or "fri 18:00" in place of "days".',
  },
  to: {
    type: 'string',
    description: 'The local time of the end. A time before "from" is on the next day, unless both name a day.',
  },
  timezone: { type: 'string', description: 'A time zone, such as "Europe/Berlin" or "UTC".' },
  on: {
    type: 'object',
    description:
      'Labels of the machines, as for a rule. On Kubernetes also `namespace` and `labels.KEY`. By default, all.',
  },
  rule: { ...texts, description: 'What is muted, as for `starling silence --rule`. By default, everything.' },
};

export const windowsSection: PolicySection<readonly MaintenanceWindow[]> = {
  empty: [],
  schema: {
    type: ['object', 'null'],
    description: 'Weekly maintenance windows, by name. A fault within a window is sent only if it outlasts the window.',
    maxProperties: maxWindows,
    additionalProperties: {
      type: 'object',
      required: ['from', 'to', 'timezone'],
      additionalProperties: false,
      properties,
    },
  },
  read(section, report) {
    const windows: MaintenanceWindow[] = [];
    report.forEachItem('window', section, (name, node) => {
      if (windows.length === maxWindows) throw new InvalidValue(`a policy has at most ${maxWindows} windows`, node);
      const example = '{ "days": "sun", "from": "02:00", "to": "04:00", "timezone": "Europe/Berlin" }';
      rejectOwnerFields(node);
      const fields = knownFieldsOf(node, Object.keys(properties), example);
      windows.push({
        name,
        ...readTimes(fields, node),
        timeZone: readTimeZone(fields.get('timezone') ?? node),
        on: readSelector(fields.get('on')),
        rules: textsOf(fields, 'rule'),
      });
    });
    return windows;
  },
};

function readTimes(
  fields: ReadonlyMap<string, DocumentNode>,
  node: DocumentNode,
): Pick<MaintenanceWindow, 'days' | 'fromMinute' | 'toMinute'> {
  const from = readTime('from', fields.get('from') ?? node);
  const to = readTime('to', fields.get('to') ?? node);
  if (from.minute === minutesPerDay)
    throw new InvalidValue('"from" cannot be "24:00". Write "00:00" and name the next day', node);
  if (from.minute === to.minute && from.day === to.day)
    throw new InvalidValue('"from" and "to" are equal. A whole day is 00:00 to 24:00', node);
  if (from.day === undefined && to.day === undefined) {
    const days = textsOf(fields, 'days').flatMap((text) => readDays(text, fields.get('days') ?? node));
    const toMinute = to.minute < from.minute ? to.minute + minutesPerDay : to.minute;
    return { days: days.length === 0 ? [...dayNames.keys()] : days, fromMinute: from.minute, toMinute };
  }
  if (from.day === undefined || to.day === undefined || fields.has('days'))
    throw new InvalidValue('name a day either in both "from" and "to", or in "days"', node);
  const toMinute = daysBetween(from.day, to.day) * minutesPerDay + to.minute;
  return {
    days: [from.day],
    fromMinute: from.minute,
    toMinute: toMinute < from.minute ? toMinute + 7 * minutesPerDay : toMinute,
  };
}

function readTime(field: string, node: DocumentNode): { readonly day: number | undefined; readonly minute: number } {
  const [, day, hours, minutes] = /^(?:([a-z]+) +)?(\d\d?):([0-5]\d)$/i.exec(textOf(node)?.trim() ?? '') ?? [];
  const minute = 60 * Number(hours) + Number(minutes);
  if (minute <= minutesPerDay) return { day: day === undefined ? undefined : readDay(day, node), minute };
  throw new InvalidValue(`"${field}" must be a time from "00:00" to "24:00", in quotes`, node);
}

/** Reads one day, or a range such as `mon-fri` or `fri..mon`. */
function readDays(text: string, node: DocumentNode): number[] {
  const [, firstName = text, lastName = text] = /^(\w+) *(?:-|\.\.) *(\w+)$/.exec(text) ?? [];
  const first = readDay(firstName, node);
  return Array.from({ length: daysBetween(first, readDay(lastName, node)) + 1 }, (_, index) => (first + index) % 7);
}

function readDay(text: string, node: DocumentNode): number {
  const day = dayNames.findIndex((name) => text.length >= 3 && name.startsWith(text.toLowerCase()));
  if (day < 0)
    throw new InvalidValue(`"${text}" is no day of the week. Write days such as ["sat", "sun"] or "mon-fri"`, node);
  return day;
}

function daysBetween(first: number, last: number): number {
  return (last - first + 7) % 7;
}

function readTimeZone(node: DocumentNode): string {
  const timeZone = textOf(node)?.trim() ?? '';
  try {
    // Abbreviations are rejected, because they are ambiguous: to Node.js, BST is the time of Bangladesh.
    if (/\/|^UTC$/i.test(timeZone)) return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;
  } catch {
    // The error below names the right form.
  }
  throw new InvalidValue('"timezone" must be a time zone such as "Europe/Berlin" or "UTC"', node);
}
