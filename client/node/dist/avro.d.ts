import type { Client } from './index';
import type { Source } from './registry';
import { type Codec, Serializer, type SerializerOptions } from './serializer';
/** With a schema of its own, it converts the records of other versions to that schema. */
export declare class AvroSerializer<Value = unknown> extends Serializer<Value> {
    constructor(client: Client, topic: string, options?: SerializerOptions);
    protected compile(written: Source): Promise<Codec>;
}
