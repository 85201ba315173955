import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkOptions } from './checks';
import { Client, type ClientOptions } from './index';
import { wait, WAIT_KINDS, type WaitOptions } from './waiting';

export interface TestNode extends AsyncDisposable {
  address: string;
  client: Client;
  /** For more clients. They override the variables and contexts of the user. */
  clientOptions: ClientOptions;
  /** Closes the client, stops the node, and deletes its data. */
  stop(): Promise<void>;
}

/** Runs the node until the standard input ends, which also happens if the test process is killed. `kill 0` reaches the children of a wrapper. */
const SUPERVISOR = `exec 3<&0
"$1" dev --dir "$2/data" --port "$3" & node=$!
trap '' TERM PIPE
{ read -r _ <&3; kill 0; kill -9 $node; } >/dev/null 2>&1 &
wait $node; status=$?
kill -9 $!; rm -rf "$2"; exit $status`;

/** Below the ports that systems give to outgoing connections. */
const PORTS = [10_000, 30_000] as const;
const ATTEMPTS_MAX = 5;
const OUTPUT_LENGTH_MAX = 4_000;
const CLOSE_TIMEOUT_MS = 5_000;

/** Starts `holdfast dev` with the launcher in HOLDFAST_BIN, or on the PATH. The default timeout is 2 minutes. */
export async function startNode(options: WaitOptions = {}): Promise<TestNode> {
  checkOptions(options, WAIT_KINDS);
  for (let attempt = 1; ; attempt++) {
    try {
      return await start(randomInt(...PORTS), { timeoutMs: 120_000, ...options });
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !/in use|failed to bind/i.test((error as Error).message)) throw error;
    }
  }
}

async function start(port: number, options: WaitOptions): Promise<TestNode> {
  const launcher = process.env.HOLDFAST_BIN || 'holdfast';
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('HOLDFAST_')));
  // In a process group of its own, the supervisor outlives a Ctrl-C and deletes the data.
  const child = spawn('/bin/sh', ['-c', SUPERVISOR, 'sh', launcher, mkdtempSync(join(tmpdir(), 'holdfast-test-')), `${port}`], { env, detached: true });
  const ended = once(child, 'close');
  const handles = [child, ...child.stdio as unknown as Socket[]];
  const stopNode = async () => {
    handles.forEach((handle) => handle.ref());
    child.stdin.destroy();
    await ended;
  };

  let output = '';
  await wait('the start of the node', options, () => new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (data) => (output = `${output}${data}`.slice(-OUTPUT_LENGTH_MAX)).includes('holdfast serves on') && resolve());
    }
    ended.then(([status]) => reject(new Error(status === 126 || status === 127
      ? `set HOLDFAST_BIN to the launcher holdfast, or put it on the PATH: cannot run '${launcher}'`
      : `${launcher} dev has ended with status ${status}: ${output}`)), reject);
  })).catch(async (error) => {
    await stopNode();
    throw error;
  });
  handles.forEach((handle) => handle.unref());

  const address = `127.0.0.1:${port}`;
  const clientOptions = { addresses: address, certificates: '', user: '', apiKey: '' };
  const client = new Client(clientOptions);
  const stop = () => client.close({ timeoutMs: CLOSE_TIMEOUT_MS }).finally(stopNode);
  return { address, client, clientOptions, stop, [Symbol.asyncDispose]: stop };
}
