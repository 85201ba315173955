import { common, type INamespace, type Namespace, parse, Reader, Root, Type, Writer } from 'protobufjs';
import { check, checkNames } from './checks';
import type { Client } from './index';
import type { Source } from './registry';
import { type Codec, Serializer, type SerializerOptions } from './serializer';

export interface ProtobufOptions extends SerializerOptions {
  /** The text of a .proto file. */
  schema?: string | Uint8Array;
  /** The message to write. Default: the first one. */
  message?: string;
}

/** Values are plain objects, with names in camel case. It reads enums and 64-bit integers as strings. */
export class ProtobufSerializer<Value = unknown> extends Serializer<Value> {
  readonly #message?: string;

  constructor(client: Client, topic: string, options: ProtobufOptions = {}) {
    check('options', options, 'object');
    const { message, ...others } = options;
    super(client, topic, 'SCHEMA_FORMAT_PROTOBUF', others);
    this.#message = message;
  }

  protected compile(source: Source): Codec {
    const messages = parseMessages(source);
    const name = this.#message;
    const named = name === undefined ? messages.slice(0, 1) : messages.filter(({ type }) => type.fullName.endsWith(`.${name}`));
    const [written, ...others] = named.filter(({ path }) => named.every((other) => other.path.length >= path.length));
    return {
      encode(value) {
        if (!written) throw new TypeError(`the schema has no message '${name}'`);
        if (others.length) throw new TypeError(`set message to one of ${named.map(({ type }) => type.fullName.slice(1)).join(', ')}`);
        const { type, path } = written;
        checkValue(type, value);
        const writer = Writer.create();
        // The first message has a short form.
        for (const number of String(path) === '0' ? [0] : [path.length, ...path]) writer.sint32(number);
        return type.encode(type.fromObject(value as object), writer).finish();
      },
      decode(bytes) {
        const reader = Reader.create(bytes);
        const path = [];
        for (let count = reader.sint32(); count > 0; count--) path.push(reader.sint32());
        const key = String(path.length ? path : 0);
        const type = messages.find((message) => String(message.path) === key)?.type;
        if (!type) throw new TypeError(`the schema has no message with the index ${key}`);
        return type.toObject(type.decode(reader), { longs: String, enums: String, defaults: true });
      },
    };
  }
}

/** The messages of the file itself, each with its place among its siblings and that of its parents. */
function parseMessages({ text, references }: Source): { type: Type; path: number[] }[] {
  const root = new Root();
  const { package: name, imports = [] } = parse(text, root);
  const list = (parent: Namespace, above: number[]): { type: Type; path: number[] }[] => parent.nestedArray
    .filter((nested) => nested instanceof Type)
    .flatMap((type, index) => [{ type, path: [...above, index] }, ...list(type, [...above, index])]);
  const messages = list(name ? root.define(name) : root, []);
  for (const reference of references) imports.push(...parse(reference.text, root).imports ?? []);
  for (const file of new Set(imports)) {
    const standard: INamespace | null = references.some((reference) => reference.name === file) ? null : common.get(file);
    if (standard?.nested) root.addJSON(standard.nested);
  }
  root.resolveAll();
  return messages;
}

/** protobufjs would drop an unknown field, and turn a wrong value into 0. */
function checkValue(type: Type, value: unknown): void {
  checkNames(value, Object.keys(type.fields));
  for (const [name, given] of Object.entries(value) as [string, object | null][]) {
    const { resolvedType, type: scalar, repeated, map } = type.fields[name];
    if (given == null) continue;
    if (repeated || map) check(name, given, map ? 'object' : 'array');
    for (const item of repeated || map ? Object.values(given) as unknown[] : [given]) {
      if (resolvedType instanceof Type) checkValue(resolvedType, item);
      else if (resolvedType ? !(String(item) in resolvedType.values) && !Number.isInteger(item) : !fits(scalar, item)) {
        throw new TypeError(`the value does not match its schema: ${name} must be of the type ${scalar}`);
      }
    }
  }
}

function fits(scalar: string, value: unknown): boolean {
  if (scalar === 'bytes') return value instanceof Uint8Array;
  const [, bits] = /(32|64)$/.exec(scalar) ?? [];
  if (!bits) return typeof value === ({ string: 'string', bool: 'boolean' }[scalar] ?? 'number');
  if (!/^-?\d+$/.test(String(value))) return false;
  const number = BigInt(String(value));
  return number === (/^(uint|fixed)/.test(scalar) ? BigInt.asUintN(Number(bits), number) : BigInt.asIntN(Number(bits), number));
}
