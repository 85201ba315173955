/* eslint-disable @typescript-eslint/no-require-imports */
import type { Ajv, SchemaObject } from 'ajv';
import type { Client } from './index';
import { loadOptional } from './optional';
import type { Source } from './registry';
import { type Codec, Serializer, type SerializerOptions } from './serializer';

const [Draft7, Draft2019, Draft2020] =
  loadOptional<(typeof Ajv)[]>('ajv@8', () => [require('ajv'), require('ajv/dist/2019'), require('ajv/dist/2020')] as unknown);

/** Checks all keywords except `format`, when it writes and when it reads. */
export class JsonSchemaSerializer<Value = unknown> extends Serializer<Value> {
  constructor(client: Client, topic: string, options: SerializerOptions = {}) {
    super(client, topic, 'SCHEMA_FORMAT_JSON', options);
  }

  protected compile({ text, references }: Source): Codec {
    const schema = JSON.parse(text) as SchemaObject;
    const Draft = schema.$schema?.includes('2020-12') ? Draft2020 : schema.$schema?.includes('2019-09') ? Draft2019 : Draft7;
    // The registry has checked the schema.
    const ajv = new Draft({ strict: false, validateSchema: false, validateFormats: false });
    for (const reference of references) ajv.addSchema(JSON.parse(reference.text) as SchemaObject, reference.name);
    const validate = ajv.compile(schema);
    const parse = (json: string) => {
      const value: unknown = JSON.parse(json);
      if (!validate(value)) throw new TypeError(`the value does not match its schema: ${ajv.errorsText(validate.errors, { dataVar: 'value' })}`);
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
