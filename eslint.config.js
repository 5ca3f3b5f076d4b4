/** ESLint checks only Vue's components, because oxlint does not read templates. oxlint.config.ts has all other rules. */
import typescriptParser from '@typescript-eslint/parser';
import vue from 'eslint-plugin-vue';

export default [
  ...vue.configs['flat/recommended'],
  {
    files: ['**/*.vue'],
    languageOptions: { parserOptions: { parser: typescriptParser } },
    rules: {
      // oxlint counts only the lines of the script.
      'max-lines': ['error', 500],
      'vue/multi-word-component-names': 'off',
      // Prettier formats templates.
      'vue/html-closing-bracket-newline': 'off',
      'vue/html-indent': 'off',
      'vue/html-self-closing': 'off',
      'vue/max-attributes-per-line': 'off',
      'vue/multiline-html-element-content-newline': 'off',
      'vue/singleline-html-element-content-newline': 'off',
    },
  },
];
