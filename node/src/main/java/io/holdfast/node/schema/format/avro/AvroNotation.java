package io.holdfast.node.schema.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.SchemaWalk;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import tools.jackson.databind.JsonNode;

/** Which JSON stands for a value of an Avro type. Looks only at the outermost level, so a union needs no backtracking. */
enum AvroNotation {
    /** Of records: logical types are readable, and a union's value may be wrapped as {@code {"type": value}}. */
    READABLE,
    /** Of the defaults in a schema, as Avro specifies it. */
    DEFAULT;

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    /** The value as one of the underlying type, if it fits. */
    Optional<JsonNode> raw(Schema type, JsonNode value) {
        return (this == READABLE ? AvroLogicalTypes.raw(type, value) : Optional.of(value))
                .filter(raw -> fits(type, raw));
    }

    private static boolean fits(Schema type, JsonNode raw) {
        return switch (type.getType()) {
            case NULL -> raw.isNull();
            case BOOLEAN -> raw.isBoolean();
            case INT -> raw.canConvertToInt() && raw.canConvertToExactIntegral();
            case LONG -> raw.canConvertToLong() && raw.canConvertToExactIntegral();
            case FLOAT, DOUBLE ->
                NOT_FINITE.contains(raw.asString("")) || (raw.isNumber() && !NOT_FINITE.contains(rounded(type, raw)));
            case STRING -> raw.isString() && UTF_8.newEncoder().canEncode(raw.asString());
            case BYTES -> isBytes(raw);
            case FIXED -> raw.asString("").length() == type.getFixedSize() && isBytes(raw);
            case ENUM -> raw.isString() && type.hasEnumSymbol(raw.asString());
            case ARRAY -> raw.isArray();
            case MAP, RECORD -> raw.isObject();
            case UNION -> true;
        };
    }

    /** Of {@link #READABLE}, for a type that is no union. */
    static Set<FieldKind> kinds(Schema type) {
        return AvroLogicalTypes.kinds(type).orElseGet(() -> switch (type.getType()) {
            case NULL -> Set.of(FieldKind.NULL);
            case BOOLEAN -> Set.of(FieldKind.BOOLEAN);
            case INT, LONG -> Set.of(FieldKind.INTEGER);
            case FLOAT, DOUBLE -> Set.of(FieldKind.NUMBER);
            case STRING, BYTES -> Set.of(FieldKind.TEXT);
            case ARRAY, MAP, RECORD -> Set.of(FieldKind.STRUCTURE);
            case FIXED, ENUM, UNION -> Set.of();
        });
    }

    private static boolean isBytes(JsonNode raw) {
        return raw.isString() && raw.asString().chars().allMatch(one -> one <= 0xFF);
    }

    private static String rounded(Schema type, JsonNode number) {
        return switch (type.getType()) {
            case FLOAT -> Float.toString(Float.parseFloat(number.asString("")));
            case DOUBLE -> Double.toString(Double.parseDouble(number.asString("")));
            default -> number.asString("");
        };
    }

    /** The branch that a wrapped value names. */
    Optional<Schema> namedBranch(Schema union, JsonNode value) {
        if (this == DEFAULT || !value.isObject() || value.size() != 1) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                        union.getIndexNamed(value.propertyNames().iterator().next()))
                .map(index -> union.getTypes().get(index));
    }

    /** The branches for a plain value: all for an object, otherwise the first, preferring one that does not round. */
    List<Schema> branches(Schema union, JsonNode value, SchemaWalk walk) {
        List<Schema> fitting = new ArrayList<>();
        for (Schema branch : union.getTypes()) {
            walk.step(1);
            if (raw(branch, value).isPresent()) {
                if (!value.isObject() && !rounds(branch, value)) {
                    return List.of(branch);
                }
                fitting.add(branch);
            }
        }
        if (value.isNumber() && fitting.size() > 1) {
            fitting.removeIf(branch -> branch.getType() == Schema.Type.FLOAT);
        }
        return fitting;
    }

    private static boolean rounds(Schema type, JsonNode value) {
        return value.isNumber()
                && new BigDecimal(rounded(type, value)).compareTo(new BigDecimal(value.asString(""))) != 0;
    }

    String mismatch(Schema type, JsonNode value) {
        return (this == DEFAULT ? "invalid default: expected " : "expected ") + SchemaWalk.shortened(expectation(type))
                + ", but found " + SchemaWalk.shortened(value);
    }

    private String expectation(Schema type) {
        return AvroLogicalTypes.expectation(type)
                .filter(unused -> this == READABLE)
                .orElseGet(() -> switch (type.getType()) {
                    case UNION ->
                        type.getTypes().stream()
                                .map(this::expectation)
                                .distinct()
                                .collect(Collectors.joining(" or "));
                    case ENUM -> "one of " + type.getEnumSymbols();
                    case BYTES -> "bytes as a string of the characters U+0000 to U+00FF";
                    case FIXED -> type.getFixedSize() + " bytes as a string of the characters U+0000 to U+00FF";
                    case RECORD, MAP -> "an object";
                    case INT, ARRAY -> "an " + type.getName();
                    case NULL -> "null";
                    default -> "a " + type.getName();
                });
    }
}
