package io.holdfast.node.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Reads YAML strictly. Each value is null or its text as written, because only the setting knows whether {@code no} or {@code 010} is a
 * name. Aliases and merges ({@code <<}) are resolved; a repeated key is refused. The tree grows from the parser's events, so that the limits
 * apply before a file takes much memory.
 */
public final class YamlFile {
    /** For the text that callers read. */
    public static final int MEBIBYTES_MAX = 4;

    private static final int DEPTH_MAX = 20;
    /** An alias counts as all its values. */
    private static final int VALUES_MAX = 250_000;

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final Set<String> TAGS = Set.of(
            "!",
            Tag.STR.getValue(),
            Tag.INT.getValue(),
            Tag.FLOAT.getValue(),
            Tag.BOOL.getValue(),
            Tag.NULL.getValue(),
            Tag.MAP.getValue(),
            Tag.SEQ.getValue());
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Parser events;
    private final String name;
    private final Map<String, JsonNode> anchors = new HashMap<>();
    private int values;

    /** Text that was written without quotes. Where a value can have any type, {@code 5} is a number and {@code "5"} is not. */
    public static final class Plain extends TextNode {
        private static final long serialVersionUID = 1;

        public Plain(String text) {
            super(text);
        }
    }

    private YamlFile(String text, String name) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(MEBIBYTES_MAX << 20);
        this.events = new ParserImpl(new StreamReader(text), options);
        this.name = name;
    }

    /**
     * The documents that are not empty.
     *
     * @param name of the file, for error messages
     * @throws ConfigException that names the line and the cause
     */
    public static List<ObjectNode> documents(String text, String name) {
        YamlFile file = new YamlFile(text, name);
        try {
            return file.documents();
        } catch (MarkedYAMLException e) {
            String start = e.getContextMark() == null
                    ? ""
                    : " (" + e.getContext() + " from line " + line(e.getContextMark()) + ")";
            throw file.wrong(
                    e.getProblemMark(),
                    "not valid YAML: " + e.getProblem() + start + falseSpace(text, e.getProblemMark()));
        } catch (ReaderException e) {
            long line = 1
                    + text.codePoints()
                            .takeWhile(c -> c != e.getCodePoint())
                            .filter(c -> c == '\n')
                            .count();
            throw new ConfigException(String.format(
                    Locale.ROOT, "%s, line %d: remove the invisible character U+%04X", name, line, e.getCodePoint()));
        } catch (YAMLException e) {
            throw new ConfigException(name + " is not valid YAML: " + e.getMessage());
        }
    }

    /** Text from web pages has no-break spaces, which look right and are letters to YAML. The parser can fail a line later. */
    private static String falseSpace(String text, Mark problem) {
        boolean isNear = text.lines()
                .limit(line(problem))
                .skip(Math.max(0, line(problem) - 2))
                .anyMatch(line -> line.contains("\u00a0"));
        return isNear ? "; replace the no-break space (U+00A0) in or before this line" : "";
    }

    private List<ObjectNode> documents() {
        List<ObjectNode> documents = new ArrayList<>();
        while (!events.checkEvent(Event.ID.StreamEnd)) {
            if (events.getEvent().is(Event.ID.DocumentStart)) {
                Mark start = events.peekEvent().getStartMark();
                JsonNode root = value(0);
                if (root instanceof ObjectNode mapping) {
                    documents.add(mapping);
                } else if (!root.isNull()) {
                    throw wrong(start, "expected entries of the form NAME: VALUE, with a space after the colon");
                }
            }
        }
        return documents;
    }

    private JsonNode value(int depth) {
        NodeEvent event = (NodeEvent) events.getEvent();
        Mark at = event.getStartMark();
        if (event instanceof AliasEvent) {
            JsonNode anchored = anchors.get(event.getAnchor());
            if (anchored == null) {
                throw wrong(at, "no value before it has the anchor &" + event.getAnchor());
            }
            countAll(anchored, depth, at);
            return anchored.deepCopy();
        }
        count(depth, at);
        JsonNode value;
        if (event instanceof ScalarEvent scalar) {
            checkTag(scalar.getTag(), at);
            boolean isNull = scalar.getTag() == null
                    ? scalar.isPlain() && NULLS.contains(scalar.getValue())
                    : scalar.getTag().equals(Tag.NULL.getValue());
            boolean isPlain = scalar.isPlain() && !Tag.STR.getValue().equals(scalar.getTag());
            value = isNull
                    ? NODES.nullNode()
                    : isPlain ? new Plain(scalar.getValue()) : NODES.textNode(scalar.getValue());
        } else {
            checkTag(((CollectionStartEvent) event).getTag(), at);
            value = event.is(Event.ID.MappingStart) ? mapping(depth + 1) : list(depth + 1);
        }
        if (event.getAnchor() != null) {
            anchors.put(event.getAnchor(), value);
        }
        return value;
    }

    private ArrayNode list(int depth) {
        ArrayNode list = NODES.arrayNode();
        while (!events.checkEvent(Event.ID.SequenceEnd)) {
            list.add(value(depth));
        }
        events.getEvent();
        return list;
    }

    private ObjectNode mapping(int depth) {
        ObjectNode mapping = NODES.objectNode();
        Map<String, Integer> lines = new HashMap<>();
        while (!events.checkEvent(Event.ID.MappingEnd)) {
            Event event = events.getEvent();
            Mark at = event.getStartMark();
            if (!(event instanceof ScalarEvent key)) {
                throw wrong(at, "a name before a colon must be plain text");
            }
            checkTag(key.getTag(), at);
            if (key.getAnchor() != null) {
                anchors.put(key.getAnchor(), NODES.textNode(key.getValue()));
            }
            Integer first = lines.put(key.getValue(), line(at));
            if (first != null) {
                throw wrong(at, "'" + key.getValue() + "' is already in line " + first + ": write it only once");
            }
            if (key.isPlain() && key.getValue().equals("<<")) {
                merge(value(depth), mapping, at);
            } else {
                mapping.set(key.getValue(), value(depth));
            }
        }
        events.getEvent();
        return mapping;
    }

    /** The mapping's own entries win, and then those of earlier sources. */
    private void merge(JsonNode sources, ObjectNode mapping, Mark at) {
        Iterable<JsonNode> all = sources.isArray() ? sources : List.of(sources);
        for (JsonNode source : all) {
            if (!source.isObject() && !source.isNull()) {
                throw wrong(at, "<< takes only entries of the form NAME: VALUE");
            }
            source.properties().forEach(entry -> mapping.putIfAbsent(entry.getKey(), entry.getValue()));
        }
    }

    private void checkTag(@Nullable String tag, Mark at) {
        if (tag != null && !TAGS.contains(tag)) {
            throw wrong(at, "the tag " + tag + " is not supported; put a value that starts with ! in quotes");
        }
    }

    private void countAll(JsonNode value, int depth, Mark at) {
        count(depth, at);
        value.forEach(inner -> countAll(inner, depth + 1, at));
    }

    private void count(int depth, Mark at) {
        if (depth > DEPTH_MAX) {
            throw wrong(at, "more than " + DEPTH_MAX + " levels, the limit for YAML");
        }
        if (++values > VALUES_MAX) {
            throw wrong(at, "more than " + VALUES_MAX + " values, the limit for YAML");
        }
    }

    private ConfigException wrong(Mark at, String cause) {
        return new ConfigException(name + ", line " + line(at) + ": " + cause);
    }

    private static int line(Mark mark) {
        return mark.getLine() + 1;
    }
}
