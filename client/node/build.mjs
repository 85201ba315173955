// Writes the schema and the types of the API to src/generated, and compiles src to dist.
import { execFileSync, execSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';

const folders = ['../../proto/src/main/protobuf', 'node_modules/protobufjs'];
const files = ['log', 'queue', 'record', 'schedule', 'schema', 'subject', 'topic', 'transaction'].map((name) => `holdfast/v1/${name}.proto`);

// When an application installs this folder, npm runs this script without installing its tools.
if (!existsSync('node_modules/typescript')) {
  execSync('npm ci --prefix . --global=false --include=dev --ignore-scripts --no-audit --no-fund', { stdio: ['ignore', 2, 2] });
}
for (const folder of ['dist', 'src/generated']) rmSync(folder, { recursive: true, force: true });

/** @param {string} tool @param {string[]} args */
const run = (tool, ...args) => execFileSync(process.execPath, [`node_modules/${tool}`, ...args], { stdio: 'inherit' });

run('@grpc/proto-loader/build/bin/proto-loader-gen-types.js', ...files, '--longs=Number', '--enums=String', '--defaults',
  '--includeComments', '--grpcLib=@grpc/grpc-js', '--outDir=src/generated', '--includeDirs', ...folders);

const root = new (await import('protobufjs')).default.Root();
/** @type {(origin: string, file: string) => string} */
root.resolvePath = (_, file) => folders.map((folder) => `${folder}/${file}`).find(existsSync) ?? file;
const schema = JSON.stringify(root.loadSync(files));
writeFileSync('src/generated/schema.ts', `export const SCHEMA: string = ${JSON.stringify(schema)};\n`);

run('typescript/bin/tsc');

// Only bundlers use the condition `module`. In a bundle that is an ES module, grpc-js would find no `require` for the modules of Node.js.
writeFileSync('dist/require.mjs', `import { createRequire } from 'node:module';
if (import.meta.url) globalThis.require ??= createRequire(import.meta.url);
`);
for (const entry of Object.values(JSON.parse(readFileSync('package.json', 'utf8')).exports)) {
  writeFileSync(entry.module, `import './require.mjs';\nexport * from './${basename(entry.default)}';\n`);
}
