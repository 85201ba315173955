"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.REGISTRIES = exports.Registry = void 0;
const api_1 = require("./api");
/** The calls of the schema registry that serializers need. */
class Registry {
    cluster;
    constructor(cluster) {
        this.cluster = cluster;
    }
    async idOf(subject, definition, mayRegister) {
        const request = () => ({ subject, definition });
        const { schema } = await (mayRegister ? this.cluster.call(api_1.SchemaService.RegisterSchema, request) : this.cluster.call(api_1.SchemaService.LookUpSchema, request));
        return schema.id;
    }
    async get(request) {
        const { schema, resolvedReferences } = await this.cluster.call(api_1.SchemaService.GetSchema, () => ({ ...request, resolveReferences: true }));
        const { format, text } = schema.definition;
        return { id: schema.id, format, text, references: resolvedReferences };
    }
    async resolve(references) {
        const texts = new Map();
        for (const { name, subject, version } of references) {
            const { text, references: indirect } = await this.get({ subject, version });
            for (const one of [...indirect, { name, text }])
                texts.set(one.name, one.text);
        }
        return [...texts].map(([name, text]) => ({ name, text }));
    }
}
exports.Registry = Registry;
/** By client. */
exports.REGISTRIES = new WeakMap();
