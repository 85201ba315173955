import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { files: ['node/src/main/**'], languageOptions: { globals: globals.browser } },
  { ignores: ['node/src/main/**'], languageOptions: { globals: globals.node } },
];
