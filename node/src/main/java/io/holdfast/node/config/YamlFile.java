package io.holdfast.node.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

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
    private final Map<Anchor, JsonNode> anchors = new HashMap<>();
    private int values;

    /** Text that was written without quotes. Where a value can have any type, {@code 5} is a number and {@code "5"} is not. */
    public static final class Plain extends StringNode {
        private static final long serialVersionUID = 1;

        public Plain(String text) {
            super(text);
        }
    }

    private YamlFile(String text, String name) {
        LoadSettings settings =
                LoadSettings.builder().setCodePointLimit(MEBIBYTES_MAX << 20).build();
        this.events = new ParserImpl(settings, new StreamReader(settings, text));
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
        } catch (MarkedYamlEngineException e) {
            String start = e.getContextMark()
                    .map(mark -> " (" + e.getContext() + " from line " + line(mark) + ")")
                    .orElse("");
            Mark at = e.getProblemMark().orElseThrow();
            throw file.wrong(at, "not valid YAML: " + e.getProblem() + start + falseSpace(text, at));
        } catch (ReaderException e) {
            long line = 1
                    + text.codePoints()
                            .takeWhile(c -> c != e.getCodePoint())
                            .filter(c -> c == '\n')
                            .count();
            throw new ConfigException(String.format(
                    Locale.ROOT, "%s, line %d: remove the invisible character U+%04X", name, line, e.getCodePoint()));
        } catch (YamlEngineException e) {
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
            if (events.next().getEventId() == Event.ID.DocumentStart) {
                Mark start = events.peekEvent().getStartMark().orElseThrow();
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
        NodeEvent event = (NodeEvent) events.next();
        Mark at = event.getStartMark().orElseThrow();
        if (event instanceof AliasEvent alias) {
            JsonNode anchored = anchors.get(alias.getAlias());
            if (anchored == null) {
                throw wrong(at, "no value before it has the anchor &" + alias.getAlias());
            }
            countAll(anchored, depth, at);
            return anchored.deepCopy();
        }
        count(depth, at);
        JsonNode value;
        if (event instanceof ScalarEvent scalar) {
            String tag = scalar.getTag().orElse(null);
            checkTag(tag, at);
            boolean isNull = tag == null
                    ? scalar.isPlain() && NULLS.contains(scalar.getValue())
                    : tag.equals(Tag.NULL.getValue());
            boolean isPlain = scalar.isPlain() && !Tag.STR.getValue().equals(tag);
            value = isNull
                    ? NODES.nullNode()
                    : isPlain ? new Plain(scalar.getValue()) : NODES.stringNode(scalar.getValue());
        } else {
            checkTag(((CollectionStartEvent) event).getTag().orElse(null), at);
            value = event.getEventId() == Event.ID.MappingStart ? mapping(depth + 1) : list(depth + 1);
        }
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor, value));
        return value;
    }

    private ArrayNode list(int depth) {
        ArrayNode list = NODES.arrayNode();
        while (!events.checkEvent(Event.ID.SequenceEnd)) {
            list.add(value(depth));
        }
        events.next();
        return list;
    }

    private ObjectNode mapping(int depth) {
        ObjectNode mapping = NODES.objectNode();
        Map<String, Integer> lines = new HashMap<>();
        while (!events.checkEvent(Event.ID.MappingEnd)) {
            Event event = events.next();
            Mark at = event.getStartMark().orElseThrow();
            if (!(event instanceof ScalarEvent key)) {
                throw wrong(at, "a name before a colon must be plain text");
            }
            checkTag(key.getTag().orElse(null), at);
            key.getAnchor().ifPresent(anchor -> anchors.put(anchor, NODES.stringNode(key.getValue())));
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
        events.next();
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
