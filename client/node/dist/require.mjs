import { createRequire } from 'node:module';
if (import.meta.url) globalThis.require ??= createRequire(import.meta.url);
