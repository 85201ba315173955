"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.startNode = startNode;
const node_child_process_1 = require("node:child_process");
const node_crypto_1 = require("node:crypto");
const node_events_1 = require("node:events");
const node_fs_1 = require("node:fs");
const node_os_1 = require("node:os");
const node_path_1 = require("node:path");
const checks_1 = require("./checks");
const index_1 = require("./index");
const waiting_1 = require("./waiting");
/** Runs the node until the standard input ends, which also happens if the test process is killed. `kill 0` reaches the children of a wrapper. */
const SUPERVISOR = `exec 3<&0
"$1" dev --dir "$2/data" --port "$3" & node=$!
trap '' TERM PIPE
{ read -r _ <&3; kill 0; kill -9 $node; } >/dev/null 2>&1 &
wait $node; status=$?
kill -9 $!; rm -rf "$2"; exit $status`;
/** Below the ports that systems give to outgoing connections. */
const PORTS = [10_000, 30_000];
const ATTEMPTS_MAX = 5;
const OUTPUT_LENGTH_MAX = 4_000;
const CLOSE_TIMEOUT_MS = 5_000;
/** Starts `holdfast dev` with the launcher in HOLDFAST_BIN, or on the PATH. The default timeout is 2 minutes. */
async function startNode(options = {}) {
    (0, checks_1.checkOptions)(options, waiting_1.WAIT_KINDS);
    for (let attempt = 1;; attempt++) {
        try {
            return await start((0, node_crypto_1.randomInt)(...PORTS), { timeoutMs: 120_000, ...options });
        }
        catch (error) {
            if (attempt === ATTEMPTS_MAX || !/in use|failed to bind/i.test(error.message))
                throw error;
        }
    }
}
async function start(port, options) {
    const launcher = process.env.HOLDFAST_BIN || 'holdfast';
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('HOLDFAST_')));
    // In a process group of its own, the supervisor outlives a Ctrl-C and deletes the data.
    const child = (0, node_child_process_1.spawn)('/bin/sh', ['-c', SUPERVISOR, 'sh', launcher, (0, node_fs_1.mkdtempSync)((0, node_path_1.join)((0, node_os_1.tmpdir)(), 'holdfast-test-')), `${port}`], { env, detached: true });
    const ended = (0, node_events_1.once)(child, 'close');
    const handles = [child, ...child.stdio];
    const stopNode = async () => {
        handles.forEach((handle) => handle.ref());
        child.stdin.destroy();
        await ended;
    };
    let output = '';
    await (0, waiting_1.wait)('the start of the node', options, () => new Promise((resolve, reject) => {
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
    const client = new index_1.Client(clientOptions);
    const stop = () => client.close({ timeoutMs: CLOSE_TIMEOUT_MS }).finally(stopNode);
    return { address, client, clientOptions, stop, [Symbol.asyncDispose]: stop };
}
