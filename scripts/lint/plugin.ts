/** The project's own rules for oxlint. oxlint.config.ts says to which files each rule applies. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RuleTester } from 'oxlint/plugins-dev';
import { allowedImports } from './allowed-imports.ts';

type Rule = Parameters<RuleTester['run']>[1];
type ImportKind = 'value' | 'type' | 'dynamic';

const wildcards: Readonly<Record<string, string>> = {
  '**/': '(?:.*/)?',
  '**': '.+',
  '*': '[^/]*',
  '.': '\\.',
  '{': '(?:',
  ',': '|',
  '}': ')',
};
const expressions = new Map<string, RegExp>();

/** Returns the beginning of `name` that the pattern matches. `path.matchesGlob` cannot say which part has matched. */
function matchOf(pattern: string, name: string): string | undefined {
  const expression = expressions.getOrInsertComputed(pattern, () => {
    const source = pattern.replaceAll(/\*\*\/?|[*.{,}]/g, (wildcard) => wildcards[wildcard] ?? wildcard);
    return new RegExp(`^${source}(?=/|$)`);
  });
  return expression.exec(name)?.[0];
}

const matchesAny = (patterns: readonly string[], name: string): boolean =>
  patterns.some((pattern) => matchOf(pattern, name) !== undefined);

/** Returns the name of a file in the table. A file outside the sources of the packages keeps its absolute path. */
const nameOfFile = (path: string): string => path.replace(/^.*\/(?:services\/([\w-]+)|(ui))\/src\//, '$1$2/');

function nameOfImport(specifier: string, importer: string): string {
  if (specifier.startsWith('.')) return nameOfFile(join(dirname(importer), specifier));
  if (specifier.startsWith('node:')) return specifier;
  if (!specifier.startsWith('@starling/')) return `npm:${specifier}`;
  try {
    return nameOfFile(fileURLToPath(import.meta.resolve(specifier)));
  } catch {
    // The package does not export this path, which the compiler reports.
    return specifier.slice('@starling/'.length);
  }
}

const imports: Rule = {
  create(context) {
    const file = nameOfFile(context.filename);
    const isTest = /\.(test|fixture)\.ts$/.test(file);
    const rules = allowedImports.flatMap((rule) => {
      if (isTest && !rule.includesTests) return [];
      for (const [pattern, allowed] of Object.entries(rule.allows)) {
        const ownFolder = matchOf(pattern, file);
        if (ownFolder !== undefined) return { ...rule, allowed: [ownFolder, ...allowed] };
      }
      return [];
    });
    if (rules.length === 0) return {};

    function check(source: { type: string; range: [number, number]; value?: unknown } | null, kind: ImportKind): void {
      if (typeof source?.value !== 'string') return;
      const imported = nameOfImport(source.value, context.filename);
      for (const { reason, guards, allowed, ignores } of rules) {
        if (kind !== 'value' && ignores?.includes(kind)) continue;
        if (matchesAny(guards, imported) && !matchesAny(allowed, imported))
          context.report({ node: source, message: `${reason} (${file} imports ${imported})` });
      }
    }
    return {
      ImportDeclaration: (node) => check(node.source, node.importKind ?? 'value'),
      ExportNamedDeclaration: (node) => check(node.source, node.exportKind ?? 'value'),
      ExportAllDeclaration: (node) => check(node.source, node.exportKind ?? 'value'),
      ImportExpression: (node) => check(node.source, 'dynamic'),
      TSImportType: (node) => check(node.source, 'type'),
    };
  },
};

/** Returns a rule that rejects the syntax which the selectors match. oxlint has no `no-restricted-syntax`. */
const rejecting = (message: string, ...selectors: string[]): Rule => ({
  create: (context) => ({ [selectors.join(', ')]: (node) => context.report({ node, message }) }),
});

export default {
  meta: { name: 'starling' },
  rules: {
    imports,
    'no-async': rejecting('Nothing in the core is asynchronous.', ':function[async=true]', 'AwaitExpression'),
    'no-date': rejecting(
      'The core has no clock. Only Date.UTC is allowed, which is pure.',
      'Identifier[name="Date"]:not(MemberExpression[computed=false][property.name="UTC"] > .object)',
    ),
    'virtual-time': rejecting(
      'Use the scheduler and the clock of the context, so that the feature runs in virtual time.',
      'CallExpression[callee.name=/^set(Timeout|Interval)$/]',
      'MemberExpression[object.name=/^(Date|performance)$/][property.name="now"]',
    ),
    'quiet-if': rejecting(
      'Name the reason why the finding sends no message, with quietIf or withQuietIf of core/findings/quiet.ts.',
      'ObjectExpression > Property[key.name=/^(isQuiet|quietReasons)$/]',
      'AssignmentExpression[left.property.name=/^(isQuiet|quietReasons)$/]',
    ),
    'no-cause-names': rejecting(
      'In the core, only the ranking of causes compares the kind of a finding with a name. Add a trait to `FindingKind`.',
      'BinaryExpression[right.raw=/^\'/]:matches([left.name="cause"], [left.property.name="cause"])',
      'CallExpression[callee.property.name="startsWith"][arguments.0.type="Literal"]:matches([callee.object.name="cause"], [callee.object.property.name="cause"])',
      'CallExpression[callee.property.name="test"]:matches([arguments.0.name="cause"], [arguments.0.property.name="cause"])',
    ),
  },
};
