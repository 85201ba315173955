import './require.mjs';
export * from './opentelemetry.js';
