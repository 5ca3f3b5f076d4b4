/** Whatever the documents name exists: files, links, commands, messages, values, settings, metrics. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { loadAllCommands } from '../../services/cli/src/all-commands.ts';
import { alertNameOf } from '../../services/monitor/src/alerting/notifications/alert-name.ts';
import { findingKinds } from '../../services/monitor/src/core/findings/finding-kinds.ts';
import { anchorsOf, documents, filesIn, root, skippedFolders, textOf } from './pages.ts';
import { alerts, gatewaySettings, metricNames, nodeSettings } from './tables.ts';

const commands = await loadAllCommands();

const all = documents.map((document) => ({ document, text: textOf(document) }));

/** Git does not store empty folders, but a checkout may have them. */
function isNonEmptyFolder(path: string): boolean {
  return statSync(path).isDirectory() && readdirSync(path).length > 0;
}

/** The first group of every match of `pattern`, with its document. */
function named(pattern: RegExp): readonly { readonly document: string; readonly name: string }[] {
  return all.flatMap(({ document, text }) => [...text.matchAll(pattern)].map(([, name = '']) => ({ document, name })));
}

describe.each(documents)('%s', (document) => {
  const text = textOf(document);

  it('links to existing files and headings', () => {
    const broken = [...text.matchAll(/\]\(([^)\s]+)\)/g)].flatMap(([, target = '']) => {
      if (/^[a-z]+:/.test(target)) return [];
      const [path = '', anchor] = target.split('#');
      const file = path === '' ? document : join(dirname(document), path);
      if (!existsSync(join(root, file))) return [target];
      return anchor === undefined || anchorsOf(textOf(file)).includes(anchor) ? [] : [target];
    });
    expect(broken).toEqual([]);
  });

  it('names existing files', () => {
    const paths = [...text.matchAll(/`((?:services|ui|charts|k8s|test|docs|\.ci)\/[A-Za-z0-9_./-]*)`/g)].map(
      ([, path = '']) => path,
    );
    expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  });
});

describe('docs/develop/architecture.md', () => {
  const sections = ['docs/develop/architecture.md', 'test/README.md'].flatMap((document) =>
    textOf(document).split(/^#+ /m),
  );

  it.each(['services/gossip/src', 'services/telemetry/src', 'services/node/src', 'test'])(
    'lists every folder of %s, and no other',
    (folder) => {
      const section = sections.find((one) => one.split('\n', 1)[0]?.includes(`\`${folder}\``)) ?? '';
      const rows = [...section.matchAll(/^\| `([a-z-]+)\/` \|/gm)].map(([, name]) => name);
      const folders = readdirSync(join(root, folder)).filter(
        (name) => !skippedFolders.has(name) && isNonEmptyFolder(join(root, folder, name)),
      );
      expect(rows.sort()).toEqual(folders.sort());
    },
  );

  it('leads to every folder of the features', () => {
    const features = 'services/monitor/src';
    const foldersIn = (path: string): string[] =>
      readdirSync(join(root, path)).filter((name) => isNonEmptyFolder(join(root, path, name)));
    const text = sections.find((section) => section.split('\n', 1)[0]?.includes(features)) ?? '';
    const rowOf = (folder: string): string => new RegExp(`^\\| \`${folder}/\` \\|.*`, 'm').exec(text)?.[0] ?? '';
    const missing = foldersIn(features).flatMap((folder) => {
      if (rowOf(folder) === '') return folder;
      const isArea = !['records', 'machine', 'platform', 'watchers'].includes(folder);
      return isArea ? foldersIn(join(features, folder)).filter((name) => !rowOf(folder).includes(`\`${name}\``)) : [];
    });
    expect(missing).toEqual([]);
  });

  it('lists every service', () => {
    const services = readdirSync(join(root, 'services')).filter((name) =>
      existsSync(join(root, 'services', name, 'package.json')),
    );
    expect(
      services.filter((name) => !textOf('docs/develop/architecture.md').includes(`| \`services/${name}\` |`)),
    ).toEqual([]);
  });
});

/** Messages that stand at the beginning of a list item, or after "The log has", with "..." for what varies. */
it('the pages on troubleshooting quote messages as the programs print them', () => {
  const quoted = all
    .filter(({ document }) => document.endsWith('troubleshooting.md'))
    .flatMap(({ text }) => [...text.replaceAll(/\s+/g, ' ').matchAll(/(?:- |The log has |status 403, )`([^`]+)`/gi)])
    .map(([, message = '']) => message);
  const sources = ['services', 'ui/src', 'charts/starling/templates']
    .flatMap((folder) => [...filesIn(folder, /\.(ts|vue|yaml)$/)])
    .filter((path) => !path.endsWith('.test.ts'))
    .map(textOf)
    .join('\n');
  const parts = quoted.flatMap((text) => text.split('...').map((part) => part.trim())).filter((part) => part !== '');
  expect(parts.length).toBeGreaterThan(15);
  expect(parts.filter((part) => !sources.includes(part))).toEqual([]);
});

describe('all documents', () => {
  it('name existing npm scripts', () => {
    const { scripts } = JSON.parse(textOf('package.json')) as { scripts: Record<string, string> };
    expect(named(/\bnpm run ([a-z:]+)(?! -w)\b/g).filter(({ name }) => scripts[name] === undefined)).toEqual([]);
  });

  it('name existing commands of starling', () => {
    const names = ['help', ...commands.map(({ name }) => name)];
    expect(
      named(/(?:npx |`|^ {4}|bin\/)starling ([a-z]+(?:-[a-z]+)*)/gm).filter(({ name }) => !names.includes(name)),
    ).toEqual([]);
  });

  it('name existing values of the chart', () => {
    const values = parse(textOf('charts/starling/values.yaml')) as Record<string, unknown>;
    const own = all.flatMap(({ document, text }) =>
      text
        .split('\n')
        .filter((line) => line.includes('charts/starling'))
        .flatMap((line) =>
          [...line.matchAll(/--set '?([A-Za-z0-9.]+)=/g)].map(([, name = '']) => ({ document, name })),
        ),
    );
    const exists = ({ name }: { readonly name: string }) =>
      name
        .split('.')
        .reduce<unknown>(
          (inner, key) =>
            typeof inner === 'object' && inner !== null ? (inner as Record<string, unknown>)[key] : undefined,
          values,
        ) !== undefined;
    expect(own.length).toBeGreaterThan(5);
    expect(own.filter((one) => !exists(one))).toEqual([]);
  });

  it('name existing settings, metrics and alerts', () => {
    // Documents in test/ also name variables of the tests. Only the command line reads the login file.
    const settings = new Set([...nodeSettings, ...gatewaySettings].map(({ variable }) => variable));
    for (const [, variable = ''] of textOf('compose.yaml').matchAll(/\$\{(STARLING_\w+)/g)) settings.add(variable);
    // starling_replica is a label.
    const metrics = new Set([...metricNames, 'starling_replica']);
    const alertNames = new Set([...alerts.map(({ alert }) => alert), ...[...findingKinds.keys()].map(alertNameOf)]);
    const unknown = [
      ...named(/\b(STARLING_(?!TEST_|LABLES|GATEWAY_LOGIN_FILE)[A-Z_]+[A-Z])\b/g).filter(
        ({ document, name }) => !settings.has(name) && !document.startsWith('test/'),
      ),
      ...named(/\b((?:starling|process|nodejs)_[a-z0-9_]+[a-z])\b/g).filter(
        ({ name }) => !metrics.has(name.replace(/_bucket$/, '')),
      ),
      ...named(/\b(Starling[A-Z]\w+)\b/g).filter(({ name }) => !alertNames.has(name)),
    ];
    // The changelog also names what was removed.
    expect(unknown.filter(({ document }) => document !== 'CHANGELOG.md')).toEqual([]);
  });
});
