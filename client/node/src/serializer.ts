import { isDate, isUint8Array } from 'node:util/types';
import type { SchemaFormat } from './generated/holdfast/v1/SchemaFormat';
import { check, checkOptions } from './checks';
import type { Client } from './index';
import { REGISTRIES, type Registry, type SchemaReference, type Source } from './registry';

export interface SerializerOptions {
  /** Default: the latest version of the subject for writing, and the schema of each record for reading. */
  schema?: string | object;
  references?: readonly SchemaReference[];
  /** Use the subject TOPIC-key instead of TOPIC-value. */
  isKey?: boolean;
  /** With false, the subject must have the schema already. Default: true. */
  register?: boolean;
}

/** For the bytes after the id of one schema. */
export interface Codec {
  encode(value: unknown): Uint8Array;
  decode(bytes: Buffer): unknown;
}

interface Writer {
  id: number;
  codec: Codec;
}

const HEADER_BYTES = 5;
const CODECS_MAX = 1_000;

/** Unlike `structuredClone`, it keeps Buffers and instances of classes, which the codecs need. */
function copyOf(value: unknown): unknown {
  if (isUint8Array(value)) return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice();
  if (isDate(value)) return new Date(value);
  if (Array.isArray(value)) return value.map(copyOf);
  const isPlain = typeof value === 'object' && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value) as object);
  return isPlain ? Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOf(field)])) : value;
}

/** Converts values to and from Confluent's framing: a zero byte, the id of the schema, and the data. */
export abstract class Serializer<Value> {
  readonly subject: string;
  readonly #registry: Registry;
  readonly #text?: string;
  /** By the id of their schema. */
  readonly #codecs = new Map<number, Promise<Codec>>();
  #writing?: Promise<Writer>;
  #writer?: Writer;

  protected constructor(client: Client, topic: string, private readonly format: SchemaFormat, private readonly options: SerializerOptions) {
    if (!REGISTRIES.has(client)) throw new TypeError('give the client first, and then the topic');
    check('topic', topic, 'string');
    checkOptions(options, { schema: 'any', references: 'array', isKey: 'boolean', register: 'boolean' });
    const { schema, isKey } = options;
    this.subject = `${topic}-${isKey ? 'key' : 'value'}`;
    this.#registry = REGISTRIES.get(client)!;
    this.#text = typeof schema === 'string' ? schema : isUint8Array(schema) ? Buffer.from(schema).toString() : JSON.stringify(schema);
  }

  async serialize(value: Value): Promise<Buffer> {
    // The caller may change the value while the schema loads.
    const given = this.#writer ? value : copyOf(value);
    const { id, codec } = this.#writer ?? await (this.#writing ??= this.#loadWriter());
    const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), codec.encode(given)]);
    bytes.writeUInt32BE(id, 1);
    return bytes;
  }

  /** A record without a value gives null. */
  async deserialize(data: Uint8Array | null): Promise<Value | null> {
    if (data === null) return null;
    if (!isUint8Array(data)) throw new TypeError('give the value or the key of a record');
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    const id = bytes.length >= HEADER_BYTES && bytes[0] === 0 ? bytes.readUInt32BE(1) : 0;
    if (!id) throw new TypeError('the data has no schema: it does not begin with a zero byte and an id');
    return (await this.#codec(id)).decode(bytes.subarray(HEADER_BYTES)) as Value;
  }

  /** @param written the schema of the data */
  protected abstract compile(written: Source): Codec | Promise<Codec>;

  /** The schema of the options, which need not be registered. */
  protected async ownSchema(): Promise<Source | undefined> {
    return this.#text === undefined ? undefined : { text: this.#text, references: await this.#registry.resolve(this.options.references ?? []) };
  }

  async #loadWriter(): Promise<Writer> {
    try {
      const id = await this.#findId();
      return this.#writer = { id, codec: await this.#codec(id) };
    } finally {
      this.#writing = undefined;
    }
  }

  async #findId(): Promise<number> {
    const { subject, format, options: { references = [], register = true } } = this;
    if (this.#text === undefined) return (await this.#registry.get({ subject })).id;
    return this.#registry.idOf(subject, { format, text: this.#text, references: [...references] }, register);
  }

  #codec(id: number): Promise<Codec> {
    if (!this.#codecs.has(id)) {
      if (this.#codecs.size >= CODECS_MAX) this.#codecs.clear();
      this.#codecs.set(id, this.#load(id).catch((error) => {
        this.#codecs.delete(id);
        throw error;
      }));
    }
    return this.#codecs.get(id)!;
  }

  async #load(id: number): Promise<Codec> {
    const schema = await this.#registry.get({ id, subject: this.subject });
    if (schema.format !== this.format) throw new TypeError(`use another serializer: schema ${id} has ${schema.format}, not ${this.format}`);
    return this.compile(schema);
  }
}
