/* eslint-disable @typescript-eslint/no-require-imports */
import type { Schema, Type } from 'avsc';
import type { Client } from './index';
import { loadOptional } from './optional';
import type { Source } from './registry';
import { type Codec, Serializer, type SerializerOptions } from './serializer';

const avro = loadOptional<typeof import('avsc')>('avsc', () => require('avsc'));

/** With a schema of its own, it converts the records of other versions to that schema. */
export class AvroSerializer<Value = unknown> extends Serializer<Value> {
  constructor(client: Client, topic: string, options: SerializerOptions = {}) {
    super(client, topic, 'SCHEMA_FORMAT_AVRO', options);
  }

  protected async compile(written: Source): Promise<Codec> {
    const [writer, own] = [parse(written), await this.ownSchema()];
    const reader = own ? parse(own) : writer;
    const resolver = reader.createResolver(writer);
    // Confluent writes no length if the whole value is bytes.
    const isBare = writer.typeName === 'bytes';
    return {
      encode(value) {
        writer.isValid(value, { noUndeclaredFields: true, errorHook: (path, _, type) => refuse(path, type) });
        return isBare ? value as Buffer : writer.toBuffer(value);
      },
      decode: (bytes) => reader.fromBuffer(isBare ? writer.toBuffer(bytes) : bytes, resolver) as unknown,
    };
  }
}

function parse({ text, references }: Source): Type {
  const registry = {};
  const add = (schema: string) => avro.Type.forSchema(JSON.parse(schema) as Schema, { registry });
  for (const reference of references) add(reference.text);
  return add(text);
}

function refuse(path: string[], type: Type): never {
  throw new TypeError(`the value does not match its schema: ${path.join('.') || 'it'} must be ${type.toString()}`);
}
