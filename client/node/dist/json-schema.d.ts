import type { Client } from './index';
import type { Source } from './registry';
import { type Codec, Serializer, type SerializerOptions } from './serializer';
/** Checks all keywords except `format`, when it writes and when it reads. */
export declare class JsonSchemaSerializer<Value = unknown> extends Serializer<Value> {
    constructor(client: Client, topic: string, options?: SerializerOptions);
    protected compile({ text, references }: Source): Codec;
}
