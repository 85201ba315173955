package io.holdfast.node.schema.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.JsonText;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A JSON Schema. Its text is the source without white space; the order of the keys stays. */
public final class JsonSchema implements ParsedSchema {
    private final String text;
    private final JsonBundle bundle;
    private final Supplier<JsonValidator> validator;

    private JsonSchema(String text, JsonBundle bundle) {
        this.text = text;
        this.bundle = bundle;
        this.validator = Suppliers.memoize(() -> new JsonValidator(bundle.document()));
    }

    /** The map has the names and texts of all direct and indirect references, dependencies first. */
    public static ParsedSchema parse(String text, Map<String, String> references) {
        JsonNode source = JsonText.readSchema(text);
        return new JsonSchema(source.toString(), JsonBundler.bundle(source, references));
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalizedText() {
        JsonNode sorted = JsonText.sorted(JsonText.readSchema(text));
        sortSets(sorted);
        return sorted.toString();
    }

    /** The order of enum, type and oneOf stays, because generated code and converters depend on it. */
    private static void sortSets(JsonNode schema) {
        JsonText.sortNames(schema.path("required"));
        JsonDocuments.forEachChild(schema, JsonSchema::sortSets);
    }

    @Override
    public String indentedText() {
        return JsonText.indented(text);
    }

    @Override
    public void checkNew() {
        bundle.patterns().forEach(new JsonPatterns()::checkSyntax);
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer) {
        return JsonCompatibility.problems(bundle, ((JsonSchema) writer).bundle);
    }

    /** Does not validate: serializers need not, and people must be able to see an invalid record. */
    @Override
    public String decode(ByteBuffer payload) {
        try {
            return JsonText.oneLine(
                    UTF_8.newDecoder().decode(payload.duplicate()).toString());
        } catch (CharacterCodingException e) {
            throw new SchemaException("the record is not valid UTF-8", e);
        }
    }

    @Override
    public byte[] encode(String json, String messageName) {
        validator.get().validate(JsonText.readRecord(json));
        String line = JsonText.oneLine(json);
        if (!UTF_8.newEncoder().canEncode(line)) {
            throw new SchemaException("a string in the record has half of a surrogate pair");
        }
        return line.getBytes(UTF_8);
    }

    @Override
    public List<String> fieldNames(String messageName) {
        return bundle.withParts(bundle.root()).stream()
                .flatMap(part -> part.path("properties").propertyStream())
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public Set<FieldKind> kinds(@Nullable String field, String messageName) {
        return new JsonKinds(bundle).of(field);
    }
}
