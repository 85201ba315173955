"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.findSettings = findSettings;
exports.readCertificates = readCertificates;
// Finds addresses, certificates and the login by the rules of the command line.
const node_fs_1 = require("node:fs");
const node_os_1 = require("node:os");
const node_path_1 = require("node:path");
const node_tls_1 = require("node:tls");
const dot_properties_1 = require("dot-properties");
const checks_1 = require("./checks");
const CONTEXTS_BYTES_MAX = 1 << 20;
const variable = (name) => process.env[`HOLDFAST_${name}`]?.trim() || undefined;
function findSettings(options) {
    (0, checks_1.checkOptions)(options, {
        addresses: 'any', context: 'string', certificates: 'string', user: 'string', password: 'string', apiKey: 'string', token: 'any',
        plaintextLogin: 'boolean', rack: 'string', requestTimeoutMs: 'any', onRetry: 'function', onWarning: 'function', hooks: 'object',
    });
    (0, checks_1.checkOptions)(options.hooks ?? {}, { onSend: 'function', aroundHandler: 'function' });
    const context = findContext(options);
    const addresses = String(options.addresses ?? context.address ?? variable('ADDRESS') ?? '127.0.0.1:7400');
    const certificates = options.certificates ?? variable('CERTIFICATES') ?? context.certificates;
    const authorization = findLogin(options, context.user);
    if (authorization && !certificates && !(options.plaintextLogin ?? variable('PLAINTEXT_LOGIN')?.toLowerCase() === 'true')) {
        throw new TypeError('set certificates, too: credentials are sent only over encrypted connections, unless you set plaintextLogin');
    }
    return { addresses: addresses.trim().replace(/,$/, '').split(/\s*,\s*/), certificates, authorization, rack: options.rack ?? variable('RACK') };
}
/** None if an address is given, because certificates are valid for one cluster only. */
function findContext(options) {
    if (options.addresses && options.context)
        throw new TypeError('give a context or addresses, not both');
    const chosen = options.context ?? variable('CONTEXT');
    if (options.addresses || (!chosen && variable('ADDRESS')))
        return {};
    const file = (0, node_path_1.join)(process.env.XDG_CONFIG_HOME?.trim() || (0, node_path_1.join)((0, node_os_1.homedir)(), '.config'), 'holdfast', 'contexts.properties');
    if ((0, node_fs_1.existsSync)(file) && (0, node_fs_1.statSync)(file).size > CONTEXTS_BYTES_MAX)
        throw new RangeError(`${file} is larger than 1 MiB`);
    const entries = ((0, node_fs_1.existsSync)(file) ? (0, dot_properties_1.parse)(readText(file)) : {});
    const entry = (key) => entries[key]?.trimEnd() || undefined;
    const name = chosen ?? entry('current');
    if (!name)
        return {};
    if (!entry(`${name}.address`))
        throw new TypeError(`there is no context '${name}': see holdfast context list`);
    return { address: entry(`${name}.address`), certificates: entry(`${name}.certificates`), user: entry(`${name}.user`) };
}
function findLogin(options, contextUser) {
    if ([options.user, options.apiKey, options.token].filter(Boolean).length > 1)
        throw new TypeError('give only one of user, apiKey and token');
    const given = options.token ?? options.apiKey;
    const user = given ? undefined : options.user ?? variable('USER') ?? contextUser;
    if (user) {
        const password = options.password ?? variable('PASSWORD');
        if (password === undefined)
            throw new TypeError(`give the password of user '${user}', or set HOLDFAST_PASSWORD`);
        if (user.includes(':'))
            throw new TypeError(`the name of a user cannot contain a colon: '${user}'`);
        return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
    }
    if (options.password)
        throw new TypeError('a password needs a user');
    const secret = given ?? variable('API_KEY');
    return typeof secret === 'function' ? async () => bearer(await secret()) : secret && bearer(secret);
}
function bearer(secret) {
    // The error of grpc-js would show the secret.
    if (typeof secret !== 'string' || !/^[!-~]+$/.test(secret.trim())) {
        throw new TypeError('an API key or token is a string that has only letters, digits and punctuation');
    }
    return `Bearer ${secret.trim()}`;
}
function readCertificates(folder) {
    const read = (name) => readText((0, node_path_1.join)(folder, name));
    try {
        const ca = read('ca.crt');
        // With an empty text, Node.js would trust the public authorities.
        if (!ca.includes('CERTIFICATE-----'))
            throw new Error('ca.crt has no certificate in PEM format');
        return (0, node_tls_1.createSecureContext)((0, node_fs_1.existsSync)((0, node_path_1.join)(folder, 'client.crt')) ? { ca, cert: read('client.crt'), key: read('client.key') } : { ca });
    }
    catch (cause) {
        throw new TypeError(`check the certificates in ${folder}: ${cause.message}`, { cause });
    }
}
function readText(file) {
    const bytes = (0, node_fs_1.readFileSync)(file);
    return new TextDecoder({ 0xff: 'utf-16le', 0xfe: 'utf-16be' }[bytes[0]]).decode(bytes);
}
