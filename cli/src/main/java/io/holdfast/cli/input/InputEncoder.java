package io.holdfast.cli.input;

import io.holdfast.node.schema.format.FieldKind;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The schema of the keys, or of the values, of an input. */
public interface InputEncoder {
    /** @throws IllegalArgumentException if the JSON does not match */
    byte[] encode(String json);

    /** The field that has the name of a column, perhaps in another case. Otherwise that name. */
    String field(String column);

    /** @param field null for the whole key or value */
    Set<FieldKind> kinds(@Nullable String field);
}
