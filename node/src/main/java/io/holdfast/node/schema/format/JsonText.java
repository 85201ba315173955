package io.holdfast.node.schema.format;

import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Reads and writes the JSON of schemas and records. Numbers stay exact; their size and the nesting are limited. */
public final class JsonText {
    /** Also the largest exponent, because arithmetic expands it to digits. */
    private static final int DIGITS_MAX = 1100;

    private static final ObjectMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNumberLength(DIGITS_MAX)
                            .build())
                    .build())
            // It reads single values from the middle of a text.
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final ObjectReader OF_SCHEMAS = JSON.reader().with(JsonReadFeature.ALLOW_JAVA_COMMENTS);
    private static final ObjectReader OF_RECORDS = JSON.reader().with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);

    private JsonText() {}

    /** Permits comments and repeated keys, as Avro's parser does. */
    public static JsonNode readSchema(String text) {
        return read(OF_SCHEMAS, text, "the schema", JsonText::tree);
    }

    public static JsonNode readRecord(String text) {
        return read(OF_RECORDS, text, "the record", JsonText::tree);
    }

    /** Removes the white space from a record. Builds no tree, which would take many times the record's size. */
    public static String oneLine(String text) {
        return read(JSON.reader(), text, "the record", parser -> {
            StringWriter line = new StringWriter();
            try (JsonGenerator out = JSON.createGenerator(line)) {
                do {
                    if (next(parser).isNumeric()) {
                        out.writeNumber(parser.getString());
                    } else {
                        out.copyCurrentEvent(parser);
                    }
                } while (!parser.streamReadContext().inRoot());
            }
            return line.toString();
        });
    }

    private static <T> T read(ObjectReader reader, String text, String subject, Function<JsonParser, T> reading) {
        if (text.length() > SchemaLimits.DECODED_CHARS_MAX) {
            throw new SchemaException(subject + " has more than " + SchemaLimits.DECODED_CHARS_MAX + " characters");
        }
        try (JsonParser parser = reader.createParser(text.startsWith("\uFEFF") ? text.substring(1) : text)) {
            T value = reading.apply(parser);
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "more text follows the value");
            }
            return value;
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
            String reason = e.getOriginalMessage().replaceFirst(" \\([^(]*\\[Source.*", "");
            throw new SchemaException(
                    "cannot read " + subject + " as JSON" + where + ": " + SchemaWalk.shortened(reason), e);
        } catch (NumberFormatException e) {
            throw new SchemaException(subject + " has a number with an exponent beyond " + DIGITS_MAX, e);
        }
    }

    private static JsonToken next(JsonParser parser) {
        JsonToken token = parser.nextToken();
        if (token == null) {
            throw new StreamReadException(parser, "a value is missing");
        }
        if (parser.streamReadContext().getNestingDepth() > SchemaLimits.DEPTH_MAX) {
            throw new StreamReadException(parser, "it has more than " + SchemaLimits.DEPTH_MAX + " levels of nesting");
        }
        return token;
    }

    private static JsonNode tree(JsonParser parser) {
        return tree(parser, next(parser));
    }

    private static JsonNode tree(JsonParser parser, JsonToken first) {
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
            case VALUE_STRING -> StringNode.valueOf(parser.getString());
            case VALUE_NUMBER_FLOAT -> fraction(parser.getString());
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
                    .sorted(Comparator.comparing(name -> name.asString("")))
                    .toList();
            array.removeAll().addAll(sorted);
        }
    }

    public static String indented(String schema) {
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator(""));
        printer.indentObjectsWith(new Indentation());
        printer.indentArraysWith(new Indentation());
        return JSON.writer().with(printer).writeValueAsString(readSchema(schema));
    }

    /** The indentation stops growing at some level, or a deep schema would grow to 200 times its size. */
    private static final class Indentation implements DefaultPrettyPrinter.Indenter {
        private static final int LEVEL_MAX = 24;

        @Override
        public void writeIndentation(JsonGenerator out, int level) {
            out.writeRaw("\n" + "  ".repeat(Math.min(level, LEVEL_MAX)));
        }

        @Override
        public boolean isInline() {
            return false;
        }
    }
}
