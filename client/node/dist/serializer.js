"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Serializer = void 0;
const types_1 = require("node:util/types");
const checks_1 = require("./checks");
const registry_1 = require("./registry");
const HEADER_BYTES = 5;
const CODECS_MAX = 1_000;
/** Unlike `structuredClone`, it keeps Buffers and instances of classes, which the codecs need. */
function copyOf(value) {
    if ((0, types_1.isUint8Array)(value))
        return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice();
    if ((0, types_1.isDate)(value))
        return new Date(value);
    if (Array.isArray(value))
        return value.map(copyOf);
    const isPlain = typeof value === 'object' && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value));
    return isPlain ? Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOf(field)])) : value;
}
/** Converts values to and from Confluent's framing: a zero byte, the id of the schema, and the data. */
class Serializer {
    format;
    options;
    subject;
    #registry;
    #text;
    /** By the id of their schema. */
    #codecs = new Map();
    #writing;
    #writer;
    constructor(client, topic, format, options) {
        this.format = format;
        this.options = options;
        if (!registry_1.REGISTRIES.has(client))
            throw new TypeError('give the client first, and then the topic');
        (0, checks_1.check)('topic', topic, 'string');
        (0, checks_1.checkOptions)(options, { schema: 'any', references: 'array', isKey: 'boolean', register: 'boolean' });
        const { schema, isKey } = options;
        this.subject = `${topic}-${isKey ? 'key' : 'value'}`;
        this.#registry = registry_1.REGISTRIES.get(client);
        this.#text = typeof schema === 'string' ? schema : (0, types_1.isUint8Array)(schema) ? Buffer.from(schema).toString() : JSON.stringify(schema);
    }
    async serialize(value) {
        // The caller may change the value while the schema loads.
        const given = this.#writer ? value : copyOf(value);
        const { id, codec } = this.#writer ?? await (this.#writing ??= this.#loadWriter());
        const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), codec.encode(given)]);
        bytes.writeUInt32BE(id, 1);
        return bytes;
    }
    /** A record without a value gives null. */
    async deserialize(data) {
        if (data === null)
            return null;
        if (!(0, types_1.isUint8Array)(data))
            throw new TypeError('give the value or the key of a record');
        const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
        const id = bytes.length >= HEADER_BYTES && bytes[0] === 0 ? bytes.readUInt32BE(1) : 0;
        if (!id)
            throw new TypeError('the data has no schema: it does not begin with a zero byte and an id');
        return (await this.#codec(id)).decode(bytes.subarray(HEADER_BYTES));
    }
    /** The schema of the options, which need not be registered. */
    async ownSchema() {
        return this.#text === undefined ? undefined : { text: this.#text, references: await this.#registry.resolve(this.options.references ?? []) };
    }
    async #loadWriter() {
        try {
            const id = await this.#findId();
            return this.#writer = { id, codec: await this.#codec(id) };
        }
        finally {
            this.#writing = undefined;
        }
    }
    async #findId() {
        const { subject, format, options: { references = [], register = true } } = this;
        if (this.#text === undefined)
            return (await this.#registry.get({ subject })).id;
        return this.#registry.idOf(subject, { format, text: this.#text, references: [...references] }, register);
    }
    #codec(id) {
        if (!this.#codecs.has(id)) {
            if (this.#codecs.size >= CODECS_MAX)
                this.#codecs.clear();
            this.#codecs.set(id, this.#load(id).catch((error) => {
                this.#codecs.delete(id);
                throw error;
            }));
        }
        return this.#codecs.get(id);
    }
    async #load(id) {
        const schema = await this.#registry.get({ id, subject: this.subject });
        if (schema.format !== this.format)
            throw new TypeError(`use another serializer: schema ${id} has ${schema.format}, not ${this.format}`);
        return this.compile(schema);
    }
}
exports.Serializer = Serializer;
