"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.AvroSerializer = void 0;
const optional_1 = require("./optional");
const serializer_1 = require("./serializer");
const avro = (0, optional_1.loadOptional)('avsc', () => require('avsc'));
/** With a schema of its own, it converts the records of other versions to that schema. */
class AvroSerializer extends serializer_1.Serializer {
    constructor(client, topic, options = {}) {
        super(client, topic, 'SCHEMA_FORMAT_AVRO', options);
    }
    async compile(written) {
        const [writer, own] = [parse(written), await this.ownSchema()];
        const reader = own ? parse(own) : writer;
        const resolver = reader.createResolver(writer);
        // Confluent writes no length if the whole value is bytes.
        const isBare = writer.typeName === 'bytes';
        return {
            encode(value) {
                writer.isValid(value, { noUndeclaredFields: true, errorHook: (path, _, type) => refuse(path, type) });
                return isBare ? value : writer.toBuffer(value);
            },
            decode: (bytes) => reader.fromBuffer(isBare ? writer.toBuffer(bytes) : bytes, resolver),
        };
    }
}
exports.AvroSerializer = AvroSerializer;
function parse({ text, references }) {
    const registry = {};
    const add = (schema) => avro.Type.forSchema(JSON.parse(schema), { registry });
    for (const reference of references)
        add(reference.text);
    return add(text);
}
function refuse(path, type) {
    throw new TypeError(`the value does not match its schema: ${path.join('.') || 'it'} must be ${type.toString()}`);
}
