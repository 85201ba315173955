import './require.mjs';
export * from './index.js';
