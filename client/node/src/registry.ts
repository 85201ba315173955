import type { GetSchemaRequest } from './generated/holdfast/v1/GetSchemaRequest';
import type { SchemaDefinition } from './generated/holdfast/v1/SchemaDefinition';
import { SchemaService } from './api';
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
  references: { name: string; text: string }[];
}

/** The calls of the schema registry that serializers need. */
export class Registry {
  constructor(private readonly cluster: Cluster) {}

  async idOf(subject: string, definition: SchemaDefinition, mayRegister: boolean): Promise<number> {
    const request = () => ({ subject, definition });
    const { schema } = await (mayRegister ? this.cluster.call(SchemaService.RegisterSchema, request) : this.cluster.call(SchemaService.LookUpSchema, request));
    return schema!.id;
  }

  async get(request: GetSchemaRequest): Promise<Source & { id: number; format: string }> {
    const { schema, resolvedReferences } = await this.cluster.call(SchemaService.GetSchema, () => ({ ...request, resolveReferences: true }));
    const { format, text } = schema!.definition!;
    return { id: schema!.id, format, text, references: resolvedReferences };
  }

  async resolve(references: readonly SchemaReference[]): Promise<Source['references']> {
    const texts = new Map<string, string>();
    for (const { name, subject, version } of references) {
      const { text, references: indirect } = await this.get({ subject, version });
      for (const one of [...indirect, { name, text }]) texts.set(one.name, one.text);
    }
    return [...texts].map(([name, text]) => ({ name, text }));
  }
}

/** By client. */
export const REGISTRIES = new WeakMap<object, Registry>();
