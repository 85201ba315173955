import './require.mjs';
export * from './json-schema.js';
