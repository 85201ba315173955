package io.holdfast.node.schema.format.avro;

import com.google.common.base.Splitter;
import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaWalk;
import io.holdfast.record.SchemaFraming;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An Avro schema. Its text is the one that Avro's Java library prints, with referenced types as names. */
public final class AvroSchema implements ParsedSchema {
    private final AvroTypes types;
    private final Map<String, String> references;
    private final String text;

    private AvroSchema(String source, Map<String, String> references) {
        this.references = new LinkedHashMap<>(references);
        this.types = AvroTypes.parse(JsonText.readSchema(source), references);
        // Printing moves a type to its first use, so the stored text can be deeper than the source.
        this.text = types.text();
        JsonText.readSchema(text);
    }

    /** The map has the names and texts of all direct and indirect references, dependencies first. */
    public static ParsedSchema parse(String text, Map<String, String> references) {
        return new AvroSchema(text, references);
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalizedText() {
        JsonNode sorted = JsonText.sorted(JsonText.readSchema(text));
        return AvroTypes.parse(AvroTypes.rewrite(sorted, part -> JsonText.sortNames(part.path("aliases"))), references)
                .text();
    }

    @Override
    public String indentedText() {
        return JsonText.indented(text);
    }

    /** The record gets another namespace, because its fields can contain the original. */
    @Override
    public String framedText() {
        Schema root = types.root();
        if (root.getType() != Schema.Type.RECORD) {
            return "";
        }
        Schema header = Schema.createFixed("Header", null, "holdfast.framing", SchemaFraming.HEADER_BYTES);
        List<Schema.Field> fields = new ArrayList<>(List.of(new Schema.Field("_holdfast_framing", header)));
        root.getFields().forEach(field -> fields.add(new Schema.Field(field.name(), field.schema())));
        return Schema.createRecord(root.getName(), null, "holdfast.framed", false, fields)
                .toString();
    }

    @Override
    public void checkNew() {
        SchemaWalk walk = new SchemaWalk("the default");
        AvroEncoder defaults = new AvroEncoder(walk);
        for (Schema type : types.own()) {
            walk.enter(type.getName());
            Splitter.on('.').split(type.getFullName()).forEach(part -> checkName(part, walk));
            if (type.getType() == Schema.Type.ENUM) {
                type.getEnumSymbols().forEach(symbol -> checkName(symbol, walk));
            } else if (type.getType() == Schema.Type.RECORD) {
                for (Schema.Field field : type.getFields()) {
                    checkName(field.name(), walk);
                    defaults.checkDefault(field);
                }
            }
            walk.leave();
        }
    }

    private static void checkName(String name, SchemaWalk walk) {
        if (!NameValidator.UTF_VALIDATOR.validate(name).isOK()) {
            throw walk.error("'" + SchemaWalk.shortened(name)
                    + "' is not a valid name: use letters, digits and _, and no digit first");
        }
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer) {
        return AvroCompatibility.problems(types.root(), ((AvroSchema) writer).types.root());
    }

    /** Compares records only by their fields, as the decoder of Avro's Java library does. */
    public List<Incompatibility> problemsIgnoringRecordNames(ParsedSchema writer) {
        return AvroCompatibility.problemsIgnoringRecordNames(types.root(), ((AvroSchema) writer).types.root());
    }

    @Override
    public String decode(ByteBuffer payload) {
        return new AvroDecoder(payload).decode(types.root());
    }

    @Override
    public byte[] encode(String json, String messageName) {
        return new AvroEncoder(new SchemaWalk("the record")).encode(types.root(), JsonText.readRecord(json));
    }

    @Override
    public List<String> fieldNames(String messageName) {
        return branches(types.root())
                .filter(root -> root.getType() == Schema.Type.RECORD)
                .flatMap(root -> root.getFields().stream())
                .map(Schema.Field::name)
                .toList();
    }

    @Override
    public Set<FieldKind> kinds(@Nullable String field, String messageName) {
        return branches(types.root())
                .flatMap(root -> field == null ? Stream.of(root) : member(root, field))
                .flatMap(AvroSchema::branches)
                .flatMap(type -> AvroNotation.kinds(type).stream())
                .collect(Collectors.toSet());
    }

    private static Stream<Schema> branches(Schema type) {
        return type.isUnion() ? type.getTypes().stream() : Stream.of(type);
    }

    private static Stream<Schema> member(Schema type, String name) {
        return switch (type.getType()) {
            case RECORD -> Stream.ofNullable(type.getField(name)).map(Schema.Field::schema);
            case MAP -> Stream.of(type.getValueType());
            default -> Stream.empty();
        };
    }
}
