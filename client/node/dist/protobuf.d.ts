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
export declare class ProtobufSerializer<Value = unknown> extends Serializer<Value> {
    #private;
    constructor(client: Client, topic: string, options?: ProtobufOptions);
    protected compile(source: Source): Codec;
}
