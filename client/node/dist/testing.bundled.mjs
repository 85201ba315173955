import './require.mjs';
export * from './testing.js';
