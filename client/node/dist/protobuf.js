"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.ProtobufSerializer = void 0;
const protobufjs_1 = require("protobufjs");
const checks_1 = require("./checks");
const serializer_1 = require("./serializer");
/** Values are plain objects, with names in camel case. It reads enums and 64-bit integers as strings. */
class ProtobufSerializer extends serializer_1.Serializer {
    #message;
    constructor(client, topic, options = {}) {
        (0, checks_1.check)('options', options, 'object');
        const { message, ...others } = options;
        super(client, topic, 'SCHEMA_FORMAT_PROTOBUF', others);
        this.#message = message;
    }
    compile(source) {
        const messages = parseMessages(source);
        const name = this.#message;
        const named = name === undefined ? messages.slice(0, 1) : messages.filter(({ type }) => type.fullName.endsWith(`.${name}`));
        const [written, ...others] = named.filter(({ path }) => named.every((other) => other.path.length >= path.length));
        return {
            encode(value) {
                if (!written)
                    throw new TypeError(`the schema has no message '${name}'`);
                if (others.length)
                    throw new TypeError(`set message to one of ${named.map(({ type }) => type.fullName.slice(1)).join(', ')}`);
                const { type, path } = written;
                checkValue(type, value);
                const writer = protobufjs_1.Writer.create();
                // The first message has a short form.
                for (const number of String(path) === '0' ? [0] : [path.length, ...path])
                    writer.sint32(number);
                return type.encode(type.fromObject(value), writer).finish();
            },
            decode(bytes) {
                const reader = protobufjs_1.Reader.create(bytes);
                const path = [];
                for (let count = reader.sint32(); count > 0; count--)
                    path.push(reader.sint32());
                const key = String(path.length ? path : 0);
                const type = messages.find((message) => String(message.path) === key)?.type;
                if (!type)
                    throw new TypeError(`the schema has no message with the index ${key}`);
                return type.toObject(type.decode(reader), { longs: String, enums: String, defaults: true });
            },
        };
    }
}
exports.ProtobufSerializer = ProtobufSerializer;
/** The messages of the file itself, each with its place among its siblings and that of its parents. */
function parseMessages({ text, references }) {
    const root = new protobufjs_1.Root();
    const { package: name, imports = [] } = (0, protobufjs_1.parse)(text, root);
    const list = (parent, above) => parent.nestedArray
        .filter((nested) => nested instanceof protobufjs_1.Type)
        .flatMap((type, index) => [{ type, path: [...above, index] }, ...list(type, [...above, index])]);
    const messages = list(name ? root.define(name) : root, []);
    for (const reference of references)
        imports.push(...(0, protobufjs_1.parse)(reference.text, root).imports ?? []);
    for (const file of new Set(imports)) {
        const standard = references.some((reference) => reference.name === file) ? null : protobufjs_1.common.get(file);
        if (standard?.nested)
            root.addJSON(standard.nested);
    }
    root.resolveAll();
    return messages;
}
/** protobufjs would drop an unknown field, and turn a wrong value into 0. */
function checkValue(type, value) {
    (0, checks_1.checkNames)(value, Object.keys(type.fields));
    for (const [name, given] of Object.entries(value)) {
        const { resolvedType, type: scalar, repeated, map } = type.fields[name];
        if (given == null)
            continue;
        if (repeated || map)
            (0, checks_1.check)(name, given, map ? 'object' : 'array');
        for (const item of repeated || map ? Object.values(given) : [given]) {
            if (resolvedType instanceof protobufjs_1.Type)
                checkValue(resolvedType, item);
            else if (resolvedType ? !(String(item) in resolvedType.values) && !Number.isInteger(item) : !fits(scalar, item)) {
                throw new TypeError(`the value does not match its schema: ${name} must be of the type ${scalar}`);
            }
        }
    }
}
function fits(scalar, value) {
    if (scalar === 'bytes')
        return value instanceof Uint8Array;
    const [, bits] = /(32|64)$/.exec(scalar) ?? [];
    if (!bits)
        return typeof value === ({ string: 'string', bool: 'boolean' }[scalar] ?? 'number');
    if (!/^-?\d+$/.test(String(value)))
        return false;
    const number = BigInt(String(value));
    return number === (/^(uint|fixed)/.test(scalar) ? BigInt.asUintN(Number(bits), number) : BigInt.asIntN(Number(bits), number));
}
