"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.JsonSchemaSerializer = void 0;
const optional_1 = require("./optional");
const serializer_1 = require("./serializer");
const [Draft7, Draft2019, Draft2020] = (0, optional_1.loadOptional)('ajv@8', () => [require('ajv'), require('ajv/dist/2019'), require('ajv/dist/2020')]);
/** Checks all keywords except `format`, when it writes and when it reads. */
class JsonSchemaSerializer extends serializer_1.Serializer {
    constructor(client, topic, options = {}) {
        super(client, topic, 'SCHEMA_FORMAT_JSON', options);
    }
    compile({ text, references }) {
        const schema = JSON.parse(text);
        const Draft = schema.$schema?.includes('2020-12') ? Draft2020 : schema.$schema?.includes('2019-09') ? Draft2019 : Draft7;
        // The registry has checked the schema.
        const ajv = new Draft({ strict: false, validateSchema: false, validateFormats: false });
        for (const reference of references)
            ajv.addSchema(JSON.parse(reference.text), reference.name);
        const validate = ajv.compile(schema);
        const parse = (json) => {
            const value = JSON.parse(json);
            if (!validate(value))
                throw new TypeError(`the value does not match its schema: ${ajv.errorsText(validate.errors, { dataVar: 'value' })}`);
            return value;
        };
        return {
            encode(value) {
                // Checks what readers will see, in which a Date is a string and NaN is null.
                const json = JSON.stringify(value) ?? 'null';
                parse(json);
                return Buffer.from(json);
            },
            decode: (bytes) => parse(bytes.toString()),
        };
    }
}
exports.JsonSchemaSerializer = JsonSchemaSerializer;
