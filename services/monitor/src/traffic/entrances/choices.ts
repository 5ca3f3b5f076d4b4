/** Lets the owner of a host leave out an entrance or choose its path, as `starling.entrance` does for a container. */
import type { Result } from '@starling/gossip/format';
import { readLabels, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import type { DeclaredSites } from '../../records/entrances/declaration.ts';
import type { UnwatchedSite } from '../../records/entrances/record.ts';
import type { LocalDeclaration, LocalSites } from './containers.ts';
import { entranceNameOf, literalPathOf, siteOfEntrance } from './names.ts';

/** A path or `off`, by the name of an entrance. */
export type Choices = Readonly<Record<string, string>>;

const variable = 'STARLING_ENTRANCE_PATHS';

export const choiceSettings = {
  entrancePaths: setting(
    settingNames.entrancePaths,
    null,
    readChoices,
    'Gives sites of this machine another path or leaves them out, as in `shop.example=/healthz,old.example=off` (docs/monitor/sites.md).',
  ),
} as const;

function readChoices(text: string): Result<Choices> {
  const pairs = readLabels(text);
  if (!pairs.ok) return pairs;
  const [name] =
    Object.entries(pairs.value).find(([, value]) => value !== 'off' && literalPathOf(value) === null) ?? [];
  return name === undefined ? pairs : { ok: false, reason: `${name} needs "off" or a plain path, such as /healthz` };
}

/** Gives the named entrances their paths. A name such as `shop.example/hook` that is no entrance adds one to its site. */
export function withChosenPaths(sites: LocalSites, choices: Choices): LocalSites {
  const declarations: LocalDeclaration[] = [...sites.declarations];
  let { unwatched } = sites;
  for (const [key, value] of Object.entries(choices)) {
    const path = literalPathOf(value);
    if (path === null) continue;
    const site = siteOfEntrance(key);
    const index = sites.declarations.findIndex(({ name }) => name === key);
    const model = sites.declarations[index] ?? sites.declarations.find(({ name }) => siteOfEntrance(name) === site);
    unwatched = unwatched.filter(({ name }) => model === undefined || name !== key);
    if (model === undefined) {
      unwatched = [...unwatched, unknownChoice(key)];
      continue;
    }
    const { furtherNames, ...common } = model;
    const chosen = { ...common, name: entranceNameOf(site, path), path, isChosen: true, mayChangeStatus: false };
    if (index < 0) declarations.push(chosen);
    else declarations[index] = { ...chosen, ...(furtherNames && { furtherNames }) };
  }
  return { declarations, unwatched };
}

/** Leaves out the entrances that are `off`. The name of a site stands for all its paths. */
export function withoutLeftOut({ declarations, unwatched }: DeclaredSites, choices: Choices): DeclaredSites {
  const keys = new Set(Object.keys(choices).filter((key) => choices[key] === 'off'));
  if (keys.size === 0) return { declarations, unwatched };
  const unused = new Set(keys);
  const leftOut: UnwatchedSite[] = [];
  const isKept = (name: string, declaredBy: string): boolean => {
    const matching = [name, siteOfEntrance(name)].filter((key) => keys.has(key));
    for (const key of matching) unused.delete(key);
    if (matching.length > 0) leftOut.push({ name, declaredBy, reason: 'left-out' });
    return matching.length === 0;
  };
  const kept = declarations.flatMap((declaration) => {
    const { name, declaredBy, variants } = declaration;
    if (!isKept(name, declaredBy)) return [];
    return { ...declaration, ...(variants && { variants: variants.filter((one) => isKept(one.name, declaredBy)) }) };
  });
  const others = unwatched.filter(({ name, declaredBy }) => isKept(name, declaredBy));
  return { declarations: kept, unwatched: [...[...unused].map(unknownChoice), ...others, ...leftOut] };
}

function unknownChoice(name: string): UnwatchedSite {
  return { name, declaredBy: variable, reason: 'unknown-choice' };
}
