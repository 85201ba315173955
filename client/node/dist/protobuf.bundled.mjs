import './require.mjs';
export * from './protobuf.js';
