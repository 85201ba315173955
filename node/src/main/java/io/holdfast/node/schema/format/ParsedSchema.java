package io.holdfast.node.schema.format;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A valid schema with its references. Immutable; any thread. Methods throw {@link SchemaException} for bad input. */
public interface ParsedSchema {
    /** What the registry stores and returns. It is the same for two texts that differ only in their spelling. */
    String text();

    /** Like {@link #text}, and also the same for schemas that differ only in an order that has no meaning. */
    String normalizedText();

    /** For people, and for comparisons of versions line by line. */
    String indentedText();

    /** The answer to {@code format=serialized}. */
    default String serializedText() {
        return text();
    }

    /** See SCHEMA_VIEW_FRAMED. */
    default String framedText() {
        return "";
    }

    /** Refuses mistakes that other registries tolerate, such as an invalid default. An imported schema is exempt. */
    default void checkNew() {}

    /** Why a reader with this schema cannot read all data of {@code writer}, which has the same format. Empty if it can. */
    List<Incompatibility> problemsReading(ParsedSchema writer);

    /** Returns JSON on one line for the bytes of a record that follow the id of its schema. */
    String decode(ByteBuffer payload);

    /** @param messageName chooses the message of Protobuf if the bytes can be one of two */
    default String decode(ByteBuffer payload, String messageName) {
        return decode(payload);
    }

    /**
     * The reverse of {@link #decode}.
     *
     * @param messageName chooses among the messages of a Protobuf schema. Empty for the first one, and for other formats
     */
    byte[] encode(String json, String messageName);

    /** The declared fields at the top level. */
    default List<String> fieldNames(String messageName) {
        return List.of();
    }

    /**
     * What {@link #encode} takes for a field at the top level. Empty for an unknown field.
     *
     * @param field null for the whole record
     */
    default Set<FieldKind> kinds(@Nullable String field, String messageName) {
        return Set.of();
    }
}
