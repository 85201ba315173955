package io.holdfast.node.schema.format.avro;

import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.SchemaWalk;
import io.holdfast.node.schema.format.TypeComparison;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/**
 * Avro's rules of schema resolution. The verdicts are those of the library's {@code SchemaCompatibility}. That class
 * names no field inside a union, and its list of problems doubles with each level of shared types.
 */
final class AvroCompatibility {
    private static final List<Schema.Type> WIDENING =
            List.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.FLOAT, Schema.Type.DOUBLE);

    private final TypeComparison<Schema> comparison = new TypeComparison<>(this::compare);
    private final IdentityHashMap<Schema, Set<String>> aliases = new IdentityHashMap<>();
    private final boolean ignoresRecordNames;

    private AvroCompatibility(boolean ignoresRecordNames) {
        this.ignoresRecordNames = ignoresRecordNames;
    }

    static List<Incompatibility> problems(Schema reader, Schema writer) {
        return new AvroCompatibility(false).comparison.problems(reader, writer);
    }

    static List<Incompatibility> problemsIgnoringRecordNames(Schema reader, Schema writer) {
        return new AvroCompatibility(true).comparison.problems(reader, writer);
    }

    private void compare(Schema reader, Schema writer) {
        if (writer.isUnion()) {
            writer.getTypes().forEach(branch -> comparison.compare("", reader, branch));
        } else if (reader.isUnion()) {
            compareBranches(reader, writer);
        } else if (matches(reader, writer)) {
            compareContents(reader, writer);
        } else if (reader.getType() == writer.getType()) {
            comparison.report(
                    "",
                    "the reader's type is named " + reader.getFullName() + " and has no alias for the writer's name "
                            + writer.getFullName());
        } else {
            comparison.report(
                    "",
                    "the reader's type " + reader.getFullName() + " cannot read the writer's type "
                            + writer.getFullName());
        }
    }

    private void compareBranches(Schema union, Schema writer) {
        comparison.step(union.getTypes().size());
        List<Schema> matching = union.getTypes().stream()
                .filter(branch -> matches(branch, writer))
                .toList();
        if (matching.isEmpty()) {
            comparison.report("", "the reader's union lacks the writer's type " + writer.getFullName());
            return;
        }
        for (Schema branch : matching.subList(1, matching.size())) {
            if (comparison.reads(branch, writer)) {
                return;
            }
        }
        comparison.compare("", matching.get(0), writer);
    }

    private boolean matches(Schema reader, Schema writer) {
        Schema.Type written = writer.getType();
        return switch (reader.getType()) {
            case RECORD, ENUM, FIXED ->
                reader.getType() == written
                        && ((ignoresRecordNames && written == Schema.Type.RECORD)
                                || reader.getName().equals(writer.getName())
                                || aliases.computeIfAbsent(reader, Schema::getAliases)
                                        .contains(writer.getFullName()));
            case STRING, BYTES -> written == Schema.Type.STRING || written == Schema.Type.BYTES;
            case LONG, FLOAT, DOUBLE ->
                WIDENING.contains(written) && WIDENING.indexOf(written) <= WIDENING.indexOf(reader.getType());
            default -> reader.getType() == written;
        };
    }

    private void compareContents(Schema reader, Schema writer) {
        switch (reader.getType()) {
            case ARRAY -> comparison.compare("[]", reader.getElementType(), writer.getElementType());
            case MAP -> comparison.compare("*", reader.getValueType(), writer.getValueType());
            case RECORD -> reader.getFields().forEach(field -> compareField(field, writer));
            case ENUM -> {
                comparison.step(writer.getEnumSymbols().size());
                List<String> missing = writer.getEnumSymbols().stream()
                        .filter(symbol -> !reader.hasEnumSymbol(symbol))
                        .map(SchemaWalk::shortened)
                        .toList();
                if (!missing.isEmpty() && reader.getEnumDefault() == null) {
                    comparison.report(
                            "",
                            "the reader's enum has no default and lacks the writer's symbols "
                                    + SchemaWalk.shortened(missing));
                }
            }
            case FIXED -> {
                if (reader.getFixedSize() != writer.getFixedSize()) {
                    comparison.report(
                            "",
                            "the reader's size is " + reader.getFixedSize() + " bytes, and the writer's is "
                                    + writer.getFixedSize());
                }
            }
            default -> {}
        }
    }

    private void compareField(Schema.Field field, Schema writer) {
        comparison.step(1 + field.aliases().size());
        List<String> written = Stream.concat(Stream.of(field.name()), field.aliases().stream())
                .filter(name -> writer.getField(name) != null)
                .distinct()
                .toList();
        if (written.size() == 1) {
            comparison.compare(
                    field.name(),
                    field.schema(),
                    writer.getField(written.get(0)).schema());
        } else if (!written.isEmpty()) {
            comparison.report(
                    field.name(),
                    "the reader's aliases match several fields of the writer: " + SchemaWalk.shortened(written));
        } else if (!field.hasDefaultValue()) {
            comparison.report(field.name(), "the reader's field has no default, and the writer lacks the field");
        }
    }
}
