/** The rules for all TypeScript. scripts/lint has the table of allowed imports, and the rules named `starling/…`. */
import { defineConfig } from 'oxlint';
import { adaptersOfFeatures, recordsAndFindings } from './scripts/lint/allowed-imports.ts';

const tests = ['**/*.test.ts', '**/*.fixture.ts'];

/** Returns the glob for a name of the table of imports. */
const globOf = (name: string): string => `services/${name.replace('/', '/src/')}${name.endsWith('.ts') ? '' : '/**'}`;

const noEventEmitter = {
  regex: '^(node:)?events$',
  allowImportNames: ['once'],
  message: 'No EventEmitter: hand in a listener.',
};
const noEngine = {
  name: '@starling/gossip',
  importNames: ['createEngine', 'Engine'],
  message: 'Use the interface `Member` of @starling/network.',
};
const platformGlobals = [
  'performance',
  'process',
  'Buffer',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'Promise',
  'console',
  'crypto',
  'fetch',
  'window',
  'document',
  'globalThis',
  'structuredClone',
  'require',
].map((name) => ({
  name,
  message: 'The core has no clock, no platform and nothing asynchronous: the driver passes in what it needs.',
}));

export default defineConfig({
  plugins: ['typescript', 'import'],
  jsPlugins: [`${import.meta.dirname}/scripts/lint/plugin.ts`],
  categories: { correctness: 'off' },
  options: { reportUnusedDisableDirectives: 'error' },
  ignorePatterns: ['**/*.{js,mjs,cjs}', '**/*.d.ts'],
  rules: {
    'starling/imports': 'error',
    'import/no-cycle': 'error',
    // Older functions above this limit have a comment that disables the rule. Remove such comments, and add none.
    complexity: ['error', 20],
    'max-lines': ['error', 500],
    eqeqeq: 'error',
    'no-array-constructor': 'error',
    'no-console': 'error',
    'no-restricted-imports': ['error', { patterns: [noEventEmitter] }],
    'no-unused-expressions': 'error',
    'no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_', ignoreRestSiblings: true }],
    'no-var': 'error',
    'prefer-const': 'error',
    'prefer-rest-params': 'error',
    'prefer-spread': 'error',
    'typescript/ban-ts-comment': 'error',
    'typescript/no-empty-object-type': 'error',
    'typescript/no-explicit-any': 'error',
    'typescript/no-extra-non-null-assertion': 'error',
    'typescript/no-misused-new': 'error',
    'typescript/no-namespace': 'error',
    'typescript/no-non-null-asserted-optional-chain': 'error',
    'typescript/no-require-imports': 'error',
    'typescript/no-this-alias': 'error',
    'typescript/no-unnecessary-type-constraint': 'error',
    'typescript/no-unsafe-declaration-merging': 'error',
    'typescript/no-unsafe-function-type': 'error',
    'typescript/no-wrapper-object-types': 'error',
    'typescript/prefer-as-const': 'error',
    'typescript/triple-slash-reference': 'error',
  },
  overrides: [
    { files: ['services/cli/**', 'scripts/**', 'test/**', '**/*.test.ts'], rules: { 'no-console': 'off' } },
    {
      // These rules need types, and run only with `--type-aware`.
      files: ['services/**', 'scripts/**', 'test/protocol/simulator/**'],
      excludeFiles: tests,
      rules: {
        'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
        'typescript/no-floating-promises': 'error',
        'typescript/no-misused-promises': 'error',
      },
    },
    { files: ['services/**'], excludeFiles: tests, rules: { 'import/no-cycle': ['error', { ignoreTypes: false }] } },
    {
      files: ['services/*/src/**'],
      excludeFiles: ['**/*.test.ts', 'services/{gossip,network}/**'],
      rules: { 'no-restricted-imports': ['error', { paths: [noEngine], patterns: [noEventEmitter] }] },
    },
    {
      files: ['services/gossip/src/**'],
      excludeFiles: ['**/*.test.ts'],
      rules: {
        'starling/no-async': 'error',
        'starling/no-date': 'error',
        'no-restricted-globals': ['error', ...platformGlobals],
        'no-restricted-properties': [
          'error',
          { object: 'Math', property: 'random', message: 'Randomness is handed in.' },
        ],
      },
    },
    {
      files: ['services/{telemetry,monitor}/src/**'],
      excludeFiles: [...tests, ...adaptersOfFeatures.map(globOf)],
      rules: { 'starling/virtual-time': 'error' },
    },
    {
      files: ['services/{telemetry,monitor}/src/**'],
      excludeFiles: [...tests, 'services/monitor/src/api/**', 'services/monitor/src/core/findings/quiet.ts'],
      rules: { 'starling/quiet-if': 'error' },
    },
    {
      files: ['services/monitor/src/core/**'],
      excludeFiles: [...tests, '**/core/causes/{broad-faults,evidence,fault,objections}.ts'],
      rules: { 'starling/no-cause-names': 'error' },
    },
    {
      files: recordsAndFindings.map(globOf),
      rules: { 'no-restricted-globals': ['error', 'process', 'Buffer', 'setTimeout', 'setInterval', 'fetch'] },
    },
  ],
});
