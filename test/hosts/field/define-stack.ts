/** Makes a stack from a table of cases, which the script of a rig stages by their names. */
import { ShellRig } from './shell-rig.ts';
import type { Case, Circumstance, FaultGroup, Page, Stack } from './stack.ts';

/** The patterns are regular expressions, in which `#` stands for the number of the site, and `##` for that number with two digits. */
export interface Row {
  /** The kind of site, as the rig's script names it. */
  readonly shape: string;
  readonly cause?: string;
  readonly group?: FaultGroup;
  readonly symptom?: string;
  readonly change?: string;
  readonly line?: RegExp;
  readonly isLate?: true;
  readonly circumstance?: Circumstance;
}

interface Definition extends Omit<Stack, 'groupsIn'> {
  readonly rig: string;
  /** Matches the names that belong to a site. */
  readonly site: string;
  readonly frontPage: string;
  readonly pagesOf: (shape: string) => readonly Page[];
  readonly rows: Readonly<Record<string, Row>>;
}

export function defineStack({ rig, site, frontPage, pagesOf, rows, ...stack }: Definition): Stack {
  const patternAt = (source: string, number: number): RegExp =>
    new RegExp(source.replaceAll('##', String(number).padStart(2, '0')).replaceAll('#', String(number)));
  const cases = Object.entries(rows).map(
    ([name, { shape, group, cause, symptom, change, line, circumstance, isLate = false }]): Case => ({
      name,
      group,
      pages: pagesOf(shape),
      isLate: isLate || circumstance === 'restarted',
      circumstance,
      expectationAt: (number) => ({
        site: patternAt(site, number),
        frontPage: patternAt(frontPage, number),
        cause: cause === undefined ? undefined : patternAt(cause, number),
        symptom: symptom === undefined ? undefined : patternAt(symptom, number),
        change: change === undefined ? undefined : patternAt(change, number),
        line,
      }),
    }),
  );
  const shapeOf = ({ name }: Case): string => rows[name]?.shape ?? '';
  return {
    ...stack,
    groupsIn: (mode) =>
      mode === 'busy'
        ? []
        : [{ cases, rigFor: (chosen, settings) => new ShellRig(rig, chosen.map(shapeOf), settings) }],
  };
}

/** Returns one further page and one form. Two cores carry only a few visits of many real sites. */
export function pageAndForm(path: string, formPath: string, form: string): Page[] {
  return [
    { path, perMinute: 4 },
    { path: formPath, form, perMinute: 4 },
  ];
}

export const hostPackages = {
  iproute2: '/bin/ip',
  e2fsprogs: '/sbin/mkfs.ext4',
  mmdebstrap: '/usr/bin/mmdebstrap',
  curl: '/usr/bin/curl',
};
