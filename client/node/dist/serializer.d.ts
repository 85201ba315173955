import type { SchemaFormat } from './generated/holdfast/v1/SchemaFormat';
import type { Client } from './index';
import { type SchemaReference, type Source } from './registry';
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
/** Converts values to and from Confluent's framing: a zero byte, the id of the schema, and the data. */
export declare abstract class Serializer<Value> {
    #private;
    private readonly format;
    private readonly options;
    readonly subject: string;
    protected constructor(client: Client, topic: string, format: SchemaFormat, options: SerializerOptions);
    serialize(value: Value): Promise<Buffer>;
    /** A record without a value gives null. */
    deserialize(data: Uint8Array | null): Promise<Value | null>;
    /** @param written the schema of the data */
    protected abstract compile(written: Source): Codec | Promise<Codec>;
    /** The schema of the options, which need not be registered. */
    protected ownSchema(): Promise<Source | undefined>;
}
