import type { GetSchemaRequest } from './generated/holdfast/v1/GetSchemaRequest';
import type { SchemaDefinition } from './generated/holdfast/v1/SchemaDefinition';
import type { Cluster } from './cluster';
/** Says which registered schema a type of Avro, an import of Protobuf or a `$ref` means. */
export interface SchemaReference {
    name: string;
    subject: string;
    /** Default: the latest. */
    version?: number;
}
export interface Source {
    text: string;
    /** Direct and indirect ones, each after those that it refers to. */
    references: {
        name: string;
        text: string;
    }[];
}
/** The calls of the schema registry that serializers need. */
export declare class Registry {
    private readonly cluster;
    constructor(cluster: Cluster);
    idOf(subject: string, definition: SchemaDefinition, mayRegister: boolean): Promise<number>;
    get(request: GetSchemaRequest): Promise<Source & {
        id: number;
        format: string;
    }>;
    resolve(references: readonly SchemaReference[]): Promise<Source['references']>;
}
/** By client. */
export declare const REGISTRIES: WeakMap<object, Registry>;
