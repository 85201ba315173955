package io.holdfast.node.schema.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads and writes the JSON of schemas and records. Numbers stay exact; their size and the nesting are limited. */
public final class JsonText {
    /** Also the largest exponent, because arithmetic expands it to digits. */
    private static final int DIGITS_MAX = 1100;

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNumberLength(DIGITS_MAX).build())
            .build());

    private JsonText() {}

    /** Permits comments and repeated keys, as Avro's parser does. */
    public static JsonNode readSchema(String text) {
        return read(text, "the schema", parser -> tree(parser.enable(JsonParser.Feature.ALLOW_COMMENTS)));
    }

    public static JsonNode readRecord(String text) {
        return read(text, "the record", parser -> tree(parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)));
    }

    /** Removes the white space from a record. Builds no tree, which would take many times the record's size. */
    public static String oneLine(String text) {
        return read(text, "the record", parser -> {
            StringWriter line = new StringWriter();
            try (JsonGenerator out = JSON.createGenerator(line)) {
                do {
                    if (next(parser).isNumeric()) {
                        out.writeNumber(parser.getText());
                    } else {
                        out.copyCurrentEvent(parser);
                    }
                } while (!parser.getParsingContext().inRoot());
            }
            return line.toString();
        });
    }

    private interface Reading<T> {
        T from(JsonParser parser) throws IOException;
    }

    private static <T> T read(String text, String subject, Reading<T> reading) {
        if (text.length() > SchemaLimits.DECODED_CHARS_MAX) {
            throw new SchemaException(subject + " has more than " + SchemaLimits.DECODED_CHARS_MAX + " characters");
        }
        try (JsonParser parser = JSON.createParser(text.startsWith("\uFEFF") ? text.substring(1) : text)) {
            T value = reading.from(parser);
            if (parser.nextToken() != null) {
                throw new JsonParseException(parser, "more text follows the value");
            }
            return value;
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
            String reason = e.getOriginalMessage().replaceFirst(" \\([^(]*\\[Source.*", "");
            throw new SchemaException(
                    "cannot read " + subject + " as JSON" + where + ": " + SchemaWalk.shortened(reason), e);
        } catch (NumberFormatException e) {
            throw new SchemaException(subject + " has a number with an exponent beyond " + DIGITS_MAX, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonToken next(JsonParser parser) throws IOException {
        JsonToken token = parser.nextToken();
        if (token == null) {
            throw new JsonParseException(parser, "a value is missing");
        }
        if (parser.getParsingContext().getNestingDepth() > SchemaLimits.DEPTH_MAX) {
            throw new JsonParseException(parser, "it has more than " + SchemaLimits.DEPTH_MAX + " levels of nesting");
        }
        return token;
    }

    private static JsonNode tree(JsonParser parser) throws IOException {
        return tree(parser, next(parser));
    }

    private static JsonNode tree(JsonParser parser, JsonToken first) throws IOException {
        return switch (first) {
            case START_OBJECT -> {
                ObjectNode object = JSON.createObjectNode();
                while (next(parser) != JsonToken.END_OBJECT) {
                    object.set(parser.currentName(), tree(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = JSON.createArrayNode();
                while (next(parser) != JsonToken.END_ARRAY) {
                    array.add(tree(parser, parser.currentToken()));
                }
                yield array;
            }
            case VALUE_STRING -> TextNode.valueOf(parser.getText());
            case VALUE_NUMBER_FLOAT -> fraction(parser.getText());
            default -> JSON.readTree(parser);
        };
    }

    /** A number with a point or an exponent. Keeps all digits, and the sign of a zero. */
    public static JsonNode fraction(String text) {
        BigDecimal number = new BigDecimal(text);
        if (Math.abs((long) number.scale()) > DIGITS_MAX) {
            throw new NumberFormatException(text);
        }
        return number.signum() == 0 && text.startsWith("-") ? DoubleNode.valueOf(-0.0) : DecimalNode.valueOf(number);
    }

    /** A copy in which the keys of all objects are sorted. */
    public static JsonNode sorted(JsonNode value) {
        if (value.isObject()) {
            Map<String, JsonNode> members = new TreeMap<>();
            value.forEachEntry((name, member) -> members.put(name, sorted(member)));
            return JSON.createObjectNode().setAll(members);
        }
        if (value.isArray()) {
            ArrayNode items = JSON.createArrayNode();
            value.forEach(item -> items.add(sorted(item)));
            return items;
        }
        return value;
    }

    /** Sorts an array in place. Ignores any other value. */
    public static void sortNames(JsonNode names) {
        if (names instanceof ArrayNode array) {
            List<JsonNode> sorted = array.valueStream()
                    .sorted(Comparator.comparing(JsonNode::asText))
                    .toList();
            array.removeAll().addAll(sorted);
        }
    }

    public static String indented(String schema) {
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator(""));
        printer.indentObjectsWith(new Indentation());
        printer.indentArraysWith(new Indentation());
        try {
            return JSON.writer(printer).writeValueAsString(readSchema(schema));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The indentation stops growing at some level, or a deep schema would grow to 200 times its size. */
    private static final class Indentation implements DefaultPrettyPrinter.Indenter {
        private static final int LEVEL_MAX = 24;

        @Override
        public void writeIndentation(JsonGenerator out, int level) throws IOException {
            out.writeRaw("\n" + "  ".repeat(Math.min(level, LEVEL_MAX)));
        }

        @Override
        public boolean isInline() {
            return false;
        }
    }
}
