/** The field `needs` of a check or a job, which declares an edge of the graph of what needs what. */
import { suggestName } from '@starling/runtime';
import { type DocumentNode, InvalidValue, itemsOf, textOf } from './document.ts';
import { oneOrList, scalar } from './schema-parts.ts';

export type DeclaredNeed =
  | { readonly type: 'check' | 'job' | 'machine'; readonly name: string }
  | { readonly type: 'port'; readonly name: string; readonly port: string };

const maxNeeds = 16;
const forms = 'the name of a check, job:NAME, machine:NAME or MACHINE:PORT';

export const needsSchema = {
  ...oneOrList(scalar),
  description: `What this needs in order to work, so that one outage is one incident: ${forms}.`,
};

/** @throws InvalidValue */
export function readNeeds(node: DocumentNode | undefined): DeclaredNeed[] {
  if (node === undefined) return [];
  const items = itemsOf(node);
  if (items.length > maxNeeds) throw new InvalidValue(`"needs" has more than ${maxNeeds} items`, node);
  return items.map((item): DeclaredNeed => {
    const [, first, second] = /^([^\s:,/]+)(?::([^\s:,/]+))?$/.exec(textOf(item)?.trim() ?? '') ?? [];
    if (first !== undefined && second === undefined) return { type: 'check', name: first };
    if (second !== undefined && (first === 'check' || first === 'job' || first === 'machine'))
      return { type: first, name: second };
    if (first !== undefined && /^[1-9]\d*$/.test(second ?? '') && Number(second) <= 65_535)
      return { type: 'port', name: first, port: String(second) };
    throw new InvalidValue(`each item of "needs" must be ${forms}, as in ["app", "db-1:5432"]`, item);
  });
}

interface Dependent {
  readonly name: string;
  readonly needs: readonly DeclaredNeed[];
}

/** Returns a warning for each needed check that the policy does not define. */
export function doubtsAboutNeeds(checks: readonly Dependent[], jobs: readonly Dependent[]): string[] {
  const names = checks.map(({ name }) => name);
  const doubtsOf = (noun: string, { name, needs }: Dependent): string[] =>
    needs
      .filter((need) => need.type === 'check' && !names.includes(need.name))
      .map((need) => {
        const advice = suggestName(need.name, names) || `. For a machine, write machine:${need.name}`;
        return `${noun} ${name}: it needs ${need.name}, which is no check of this policy${advice}`;
      });
  return [...checks.flatMap((check) => doubtsOf('check', check)), ...jobs.flatMap((job) => doubtsOf('job', job))];
}
