import './require.mjs';
export * from './avro.js';
