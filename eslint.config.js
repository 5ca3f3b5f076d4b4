/**
 * The layer rules of docs/develop/architecture.md, executable. Rules that need types are in .oxlintrc.json, and
 * test/documents/layers.test.ts guards the folders of the features.
 */
import { readdirSync } from 'node:fs';
import importX from 'eslint-plugin-import-x';
import { createTypeScriptImportResolver } from 'eslint-import-resolver-typescript';
import vue from 'eslint-plugin-vue';
import tseslint from 'typescript-eslint';
import vueParser from 'vue-eslint-parser';

const coreGlobals = [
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

/** The layers of the core, lowest first: a layer imports nothing from the layers above it. */
const coreLayers = [
  ['format/**/*.ts', 'limits.ts'],
  ['input.ts', 'output.ts', 'config.ts'],
  ['state/**/*.ts'],
  ['admission/**/*.ts', 'membership/**/*.ts', 'dissemination/**/*.ts'],
  ['questions/**/*.ts', 'programs/**/*.ts'],
  ['engine.ts', 'parts.ts', 'messages.ts', 'due-timers.ts', 'index.ts'],
].map((files, i, layers) => ({
  files,
  above: layers.slice(i + 1).flatMap((layer) => layer.map((pattern) => pattern.replace(/(\/\*\*\/\*)?\.ts$/, ''))),
}));

const foldersIn = (path) =>
  readdirSync(new URL(path, import.meta.url), { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? entry.name : [],
  );

/** Adapters of the node: each folder but `wiring` and `monitor`, which join them. */
const adapters = foldersIn('services/node/src').filter((name) => name !== 'wiring' && name !== 'monitor');

/** The packages of a node, lowest first. A package imports no later package, not even a type. */
const packages = ['gossip', 'runtime', 'network', 'contract', 'http', 'telemetry', 'monitor', 'node'];

/** The parts of the network that do not know one another. The files beside their folders join them. */
const networkParts = ['certificates', 'discovery', 'driver', 'identity', 'transport'];
/** The driver carries out the requests of the engine on the transport. */
const isAllowedImport = (part, other) => part === other || (part === 'driver' && other === 'transport');
const noEventEmitter = { regex: '^(node:)?events$', message: 'No EventEmitter: hand in a listener.' };
const networkImports = [
  noEventEmitter,
  {
    regex: '^@starling/(?!gossip|runtime)|^(\\.\\./)+[\\w-]+/(src|dist)/',
    message: 'The network imports only gossip and runtime, so that it runs without the monitor.',
  },
];

const telemetry = 'services/telemetry/src';
const monitor = 'services/monitor/src';

export default tseslint.config(
  { ignores: ['**/dist/**', '**/node_modules/**', '**/*.d.ts', 'test-results/**'] },
  {
    files: ['**/*.ts', '**/*.vue'],
    extends: [tseslint.configs.recommended],
    plugins: { 'import-x': importX },
    settings: {
      'import-x/resolver-next': [
        createTypeScriptImportResolver({ conditionNames: ['import', 'default'], project: [] }),
      ],
    },
    rules: {
      'import-x/no-cycle': ['error', { maxDepth: 12, ignoreExternal: true }],
      'no-console': 'error',
      'max-lines': ['error', 500],
      // eslint-suppressions.json counts the older functions above this limit. Remove entries there, and add none.
      complexity: ['error', 20],
      eqeqeq: 'error',
      'prefer-const': 'error',
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/no-unused-vars': [
        'error',
        { argsIgnorePattern: '^_', varsIgnorePattern: '^_', ignoreRestSiblings: true },
      ],
      'no-restricted-imports': ['error', { patterns: [noEventEmitter] }],
    },
  },
  {
    files: [`services/{${packages.join(',')}}/src/**/*.ts`],
    ignores: ['**/*.test.ts', '**/*.fixture.ts'],
    rules: {
      'import-x/no-restricted-paths': [
        'error',
        {
          basePath: import.meta.dirname,
          zones: packages.slice(0, -1).map((name, i) => ({
            target: `services/${name}`,
            from: packages.slice(i + 1).map((later) => `services/${later}`),
            message: 'Imports point down only: the monitor imports telemetry, and telemetry imports the network.',
          })),
        },
      ],
    },
  },
  {
    files: ['services/node/src/**/*.ts'],
    ignores: ['**/*.test.ts', 'services/node/src/monitor/**'],
    rules: {
      'no-restricted-syntax': [
        'error',
        {
          selector: [
            ':matches(ImportDeclaration, ExportNamedDeclaration, ExportAllDeclaration)[source.value=/\\Wmonitor\\x2F/]',
            'TSImportType Literal[value=/\\Wmonitor\\x2F/]',
            'ImportExpression[source.value=/starling.monitor|monitor.src/]',
          ].join(', '),
          message:
            'Only the folder monitor/ imports the monitor, and the rest of the node loads that folder with import().',
        },
      ],
    },
  },
  {
    files: ['services/*/src/**/*.ts'],
    ignores: ['**/*.test.ts', 'services/{gossip,network}/**'],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          name: '@starling/gossip',
          importNames: ['createEngine', 'Engine'],
          message: 'Use the interface `Member` of @starling/network.',
        },
      ],
    },
  },
  ...[
    ['runtime/src/**', '^@starling/(?!gossip)', 'The runtime imports only gossip.'],
    ['runtime/src/basics', '^(?!\\./)', 'The basics also run in the browser.'],
    ['contract/src/**', '^node:|^@starling/(?!runtime/basics$)', 'The contract also runs in the browser.'],
  ].map(([folder, regex, message]) => ({
    files: [`services/${folder}/*.ts`],
    ignores: ['**/*.test.ts'],
    rules: { 'no-restricted-imports': ['error', { patterns: [noEventEmitter, { regex, message }] }] },
  })),
  {
    files: ['services/gossip/src/**/*.ts'],
    ignores: ['**/*.test.ts'],
    rules: {
      'no-restricted-globals': ['error', ...coreGlobals],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'Randomness is handed in.' },
      ],
      'no-restricted-syntax': [
        'error',
        {
          selector:
            'FunctionDeclaration[async=true], FunctionExpression[async=true], ArrowFunctionExpression[async=true], AwaitExpression',
          message: 'Nothing in the core is asynchronous.',
        },
        {
          selector: 'Identifier[name="Date"]:not(MemberExpression[computed=false][property.name="UTC"] > .object)',
          message: 'The core has no clock. Only Date.UTC is allowed, which is pure.',
        },
      ],
    },
  },
  ...coreLayers.map(({ files, above }) => ({
    files: files.map((pattern) => `services/gossip/src/${pattern}`),
    ignores: ['**/*.test.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            { regex: '^[^.]', message: 'The core imports nothing but itself.' },
            ...(above.length === 0
              ? []
              : [
                  {
                    regex: `^\\.\\.?/(${above.join('|')})(/|\\.ts$)`,
                    message: 'Imports inside the core point down only.',
                  },
                ]),
          ],
        },
      ],
    },
  })),
  ...adapters.map((adapter) => ({
    files: [`services/node/src/${adapter}/**/*.ts`],
    ignores: ['**/*.test.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: `^(\\.\\./)+(${adapters.filter((other) => other !== adapter).join('|')}|wiring)/`,
              message: 'Adapters do not know one another: wiring/ joins them.',
            },
            noEventEmitter,
          ],
        },
      ],
    },
  })),
  {
    files: ['services/network/src/**/*.ts'],
    ignores: ['**/*.test.ts'],
    rules: { 'no-restricted-imports': ['error', { patterns: networkImports }] },
  },
  ...networkParts.map((part) => ({
    files: [`services/network/src/${part}/**/*.ts`],
    ignores: ['**/*.test.ts'],
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            ...networkImports,
            {
              regex: `^(\\.\\./)+(${networkParts.filter((other) => !isAllowedImport(part, other)).join('|')})/`,
              message: 'The parts of the network do not know one another.',
            },
          ],
        },
      ],
    },
  })),
  {
    files: [`${telemetry}/**/*.ts`, `${monitor}/**/*.ts`],
    // These files implement the interfaces through which the features reach the machine and the network.
    ignores: [
      '**/*.{test,fixture}.ts',
      `${telemetry}/{kubernetes,machine}/**`,
      `${monitor}/{platform/probes,watchers}/**`,
      `${telemetry}/measuring/{mount-prober,platform,user-metrics,user-sources}.ts`,
      `${monitor}/alerting/notifications/*-client.ts`,
    ],
    rules: {
      'no-restricted-syntax': [
        'error',
        {
          selector:
            'CallExpression[callee.name=/^set(Timeout|Interval)$/], MemberExpression[object.name=/^(Date|performance)$/][property.name="now"], ImportDeclaration[source.value=/^node:timers/]',
          message: 'Use the scheduler and the clock of the context, so that the feature runs in virtual time.',
        },
        {
          selector: 'ImportDeclaration[importKind="value"][source.value=/^node:(fs|child_process|os|dns|dgram|http)/]',
          message: 'Use the machine or the probes of the context, which a test can replace.',
        },
        {
          selector:
            'ObjectExpression > Property[key.name=/^(isQuiet|quietReasons)$/], AssignmentExpression[left.property.name=/^(isQuiet|quietReasons)$/]',
          message:
            'Name the reason why the finding sends no message, with quietIf or withQuietIf of core/findings/quiet.ts.',
        },
      ],
    },
  },
  {
    files: [
      'services/{telemetry,monitor}/src/**/{record,findings}.ts',
      'services/monitor/src/{record-kind-list,record-kinds,status-findings}.ts',
      'services/monitor/src/core/findings/finder.ts',
      'services/telemetry/src/{records/{record-kind,conditions},history/format/*recap}.ts',
    ],
    rules: {
      'no-restricted-globals': ['error', 'process', 'Buffer', 'setTimeout', 'setInterval', 'fetch'],
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '^node:|^@starling/(runtime|http)|/node\\.ts$',
              message: 'Records and findings are pure: they also run in the browser.',
            },
          ],
        },
      ],
    },
  },
  {
    files: ['services/cli/**/*.ts', 'test/**/*.ts', '**/*.test.ts'],
    rules: { 'no-console': 'off' },
  },
  {
    files: ['**/*.vue'],
    extends: [vue.configs['flat/recommended']],
    languageOptions: { parser: vueParser, parserOptions: { parser: tseslint.parser, sourceType: 'module' } },
    rules: {
      // Prettier formats templates.
      'vue/html-closing-bracket-newline': 'off',
      'vue/multiline-html-element-content-newline': 'off',
      'vue/max-attributes-per-line': 'off',
      'vue/singleline-html-element-content-newline': 'off',
      'vue/html-self-closing': 'off',
      'vue/html-indent': 'off',
      'vue/multi-word-component-names': 'off',
    },
  },
);
