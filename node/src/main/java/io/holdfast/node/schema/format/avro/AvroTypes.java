package io.holdfast.node.schema.format.avro;

import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.node.schema.format.SchemaWalk;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.avro.NameValidator;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.util.SchemaResolver;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The result of Avro's parser, which gets only input that it can finish quickly.
 *
 * @param own the named types that the schema itself defines
 * @param referenced the named types of its references
 */
record AvroTypes(Schema root, List<Schema> own, List<Schema> referenced) {
    /** The parser copies a namespace into each name that inherits it. */
    private static final int NAME_CHARS_MAX = 512;

    private static final Set<String> KINDS = Set.of(
            "null", "boolean", "int", "long", "float", "double", "bytes", "string", "record", "error", "enum", "array",
            "map", "fixed");

    static AvroTypes parse(JsonNode source, Map<String, String> references) {
        // AvroSchema.checkNew checks names and defaults.
        ParseContext context = new ParseContext(NameValidator.NO_VALIDATION);
        Schema.Parser parser = new Schema.Parser(context).setValidateDefaults(false);
        try {
            for (String reference : references.values()) {
                parser.parseInternal(rewrite(JsonText.readSchema(reference), AvroTypes::checkNames)
                        .toString());
            }
            int referenced = context.typesByName().size();
            Schema unresolved =
                    parser.parseInternal(rewrite(source, AvroTypes::checkNames).toString());
            Schema root = resolve(unresolved, context);
            List<Schema> named = context.resolveAllSchemas();
            return new AvroTypes(root, named.subList(referenced, named.size()), named.subList(0, referenced));
        } catch (SchemaException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new SchemaException(
                    "invalid Avro schema: " + SchemaWalk.shortened(String.valueOf(e.getMessage())), e);
        } catch (StackOverflowError e) {
            // The library follows names in another order than checkReachable.
            throw new SchemaException("the schema has more than " + SchemaLimits.DEPTH_MAX + " levels of nesting", e);
        }
    }

    /** Visits each definition and field, and replaces {@code {"type":"Name"}}, which older parsers accept, by the name. */
    static JsonNode rewrite(JsonNode type, Consumer<JsonNode> visitor) {
        if (type instanceof ArrayNode union) {
            for (int i = 0; i < union.size(); i++) {
                union.set(i, rewrite(union.get(i), visitor));
            }
        } else if (type.path("type").isString()) {
            String kind = type.get("type").asString("");
            if (!KINDS.contains(kind)) {
                return type.get("type");
            }
            visitor.accept(type);
            switch (kind) {
                case "array" -> rewriteMember(type, "items", visitor);
                case "map" -> rewriteMember(type, "values", visitor);
                case "record", "error" -> {
                    for (JsonNode field : type.path("fields")) {
                        visitor.accept(field);
                        rewriteMember(field, "type", visitor);
                    }
                }
                default -> {}
            }
        }
        return type;
    }

    private static void rewriteMember(JsonNode owner, String key, Consumer<JsonNode> visitor) {
        if (owner.has(key)) {
            ((ObjectNode) owner).set(key, rewrite(owner.get(key), visitor));
        }
    }

    private static void checkNames(JsonNode part) {
        String name = part.path("name").asString("");
        if (name.length() + part.path("namespace").asString("").length() > NAME_CHARS_MAX) {
            throw new SchemaException(SchemaWalk.shortened(name) + ": a name with its namespace may have at most "
                    + NAME_CHARS_MAX + " characters");
        }
        if (!part.path("symbols").valueStream().allMatch(JsonNode::isString)) {
            throw new SchemaException(name + ": symbols must be strings");
        }
    }

    @SuppressWarnings("deprecation") // ParseContext has no other switch for the check of defaults
    private static Schema resolve(Schema root, ParseContext context) {
        // The library walks from each named type through all that it reaches. Do the same within limits first.
        SchemaWalk walk = new SchemaWalk("the schema");
        checkReachable("", root, context, new HashSet<>(), walk);
        context.typesByName().forEach((name, type) -> checkReachable(name, type, context, new HashSet<>(), walk));
        boolean validating = Schema.getValidateDefaults();
        Schema.setValidateDefaults(false);
        try {
            context.commit();
            return context.resolve(root);
        } finally {
            Schema.setValidateDefaults(validating);
        }
    }

    private static void checkReachable(
            String level, Schema use, ParseContext context, Set<String> seen, SchemaWalk walk) {
        walk.enter(level);
        Schema type = use;
        if (SchemaResolver.isUnresolvedSchema(use)) {
            String name = SchemaResolver.getUnresolvedSchemaName(use);
            type = context.getNamedSchema(name);
            if (type == null) {
                throw walk.error(
                        "the type " + SchemaWalk.shortened(name) + " is not defined in the schema or its references");
            }
        }
        switch (type.getType()) {
            case ARRAY -> checkReachable("[]", type.getElementType(), context, seen, walk);
            case MAP -> checkReachable("*", type.getValueType(), context, seen, walk);
            case UNION -> type.getTypes().forEach(branch -> checkReachable("", branch, context, seen, walk));
            case RECORD -> {
                if (seen.add(type.getFullName())) {
                    type.getFields()
                            .forEach(field -> checkReachable(field.name(), field.schema(), context, seen, walk));
                }
            }
            default -> {}
        }
        walk.leave();
    }

    @SuppressWarnings("deprecation") // SchemaFormatter cannot leave out referenced types
    String text() {
        return root.toString(referenced, false);
    }
}
