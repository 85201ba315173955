package io.holdfast.cli.declare;

import io.holdfast.client.Grantee;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.YamlFile;
import io.holdfast.text.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/**
 * The topics and groups that a cluster should have, as written in YAML:
 *
 * <pre>
 * topics:
 *   orders:
 *     partitions: 16
 *     retain-for: 7d
 *     queue-groups:
 *       billing: {order: keyed, lease: 1m}
 * consumer-groups:
 *   analytics: {session-timeout: 20s}
 * namespaces:
 *   /: ...
 * users:
 *   billing: ...
 * roles:
 *   shop: ...
 * </pre>
 *
 * @param topics settings by name
 * @param queueGroups settings by name, by topic
 * @param consumerGroups settings by name
 * @param declarations see {@link DeclarationText}
 * @param grantees the users and roles, as permissions name them: see {@link GranteeText}
 */
record ClusterFile(
        Map<String, ObjectNode> topics,
        Map<String, Map<String, ObjectNode>> queueGroups,
        Map<String, ObjectNode> consumerGroups,
        Declarations declarations,
        Map<String, ObjectNode> grantees) {
    private static final String TOPICS = "topics";
    private static final String QUEUE_GROUPS = "queue-groups";
    private static final String CONSUMER_GROUPS = "consumer-groups";
    private static final String NAMESPACES = "namespaces";
    private static final String USERS = "users";
    private static final String ROLES = "roles";

    /** A file without topics and groups. */
    static ClusterFile of(Declarations declarations) {
        return new ClusterFile(
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                declarations,
                new LinkedHashMap<>());
    }

    private static YAMLMapper mapper() {
        return new YAMLMapper(YAMLFactory.builder()
                .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
                .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
                .enable(YAMLWriteFeature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
                .stringQuotingChecker(new QuotedControls())
                .build());
    }

    /** The name of a consumer group can be any text. YAML reads the escapes of {@link Printable} only in double quotes. */
    private static final class QuotedControls extends StringQuotingChecker.Default {
        private static final long serialVersionUID = 1;

        @Override
        public boolean needToQuoteName(String name) {
            return super.needToQuoteName(name)
                    || name.equals("<<")
                    || !Printable.of(name).equals(name);
        }

        @Override
        public boolean needToQuoteValue(String value) {
            return super.needToQuoteValue(value)
                    || !Printable.of(value).equals(value)
                    || !(ArgumentText.plain(value) instanceof String);
        }
    }

    /**
     * Reads all documents of the text.
     *
     * @param name of the file, for error messages
     * @throws ConfigException if the text is not YAML, has unknown sections, or describes a topic or group twice
     */
    static ClusterFile parse(String yaml, String name) {
        ClusterFile file = of(Declarations.none());
        YamlFile.documents(yaml, name).forEach(document -> file.add(document, name));
        file.topics.forEach((topic, settings) -> file.queueGroups.put(
                topic, named(settings.remove(QUEUE_GROUPS), name + ": " + topic + ": " + QUEUE_GROUPS)));
        return file;
    }

    private void add(ObjectNode sections, String name) {
        List<String> known = List.of(TOPICS, CONSUMER_GROUPS, NAMESPACES, USERS, ROLES);
        sections.propertyNames().forEach(section -> {
            if (!known.contains(section)) {
                throw new ConfigException(
                        name + ": there is no section '" + section + "'; there are " + String.join(", ", known));
            }
        });
        addOnce(topics, "", sections.get(TOPICS), name + ": " + TOPICS);
        addOnce(consumerGroups, "", sections.get(CONSUMER_GROUPS), name + ": " + CONSUMER_GROUPS);
        addOnce(grantees, Grantee.ROLE, sections.get(ROLES), name + ": " + ROLES);
        addOnce(grantees, "", sections.get(USERS), name + ": " + USERS);
        DeclarationText.read(sections.path(NAMESPACES), name + ": " + NAMESPACES, declarations);
    }

    private static void addOnce(Map<String, ObjectNode> all, String prefix, @Nullable JsonNode section, String where) {
        named(section, where).forEach((name, settings) -> {
            if (all.put(prefix + name, settings) != null) {
                throw new ConfigException(where + ": '" + name + "' is in two documents: write it only once");
            }
        });
    }

    private static Map<String, ObjectNode> named(@Nullable JsonNode section, String where) {
        Map<String, ObjectNode> things = new LinkedHashMap<>();
        if (section != null && !section.isNull()) {
            object(section, where)
                    .properties()
                    .forEach(thing ->
                            things.put(thing.getKey(), object(thing.getValue(), where + ": " + thing.getKey())));
        }
        return things;
    }

    private static ObjectNode object(JsonNode node, String where) {
        if (node.isNull() || node.asString("").isEmpty() && node.isValueNode()) {
            return JsonNodeFactory.instance.objectNode(); // all defaults
        }
        if (!node.isObject()) {
            throw new ConfigException(where + ": expected entries of the form NAME: SETTINGS");
        }
        return (ObjectNode) node;
    }

    String toYaml() {
        Map<String, Object> root = new LinkedHashMap<>();
        Map<String, ObjectNode> withGroups = new LinkedHashMap<>();
        topics.forEach((topic, settings) -> {
            ObjectNode all = settings.deepCopy();
            Map<String, ObjectNode> groups = queueGroups.getOrDefault(topic, Map.of());
            if (!groups.isEmpty()) {
                all.set(QUEUE_GROUPS, mapper().valueToTree(groups));
            }
            withGroups.put(topic, all);
        });
        root.put(TOPICS, withGroups);
        root.put(CONSUMER_GROUPS, consumerGroups);
        if (!declarations.isEmpty()) {
            root.put(NAMESPACES, DeclarationText.json(declarations));
        }
        Map<String, ObjectNode> roles = new LinkedHashMap<>();
        Map<String, ObjectNode> users = new LinkedHashMap<>();
        grantees.forEach((name, text) -> {
            if (name.startsWith(Grantee.ROLE)) {
                roles.put(name.substring(Grantee.ROLE.length()), text);
            } else {
                users.put(name, text);
            }
        });
        if (!grantees.isEmpty()) {
            root.put(ROLES, roles);
            root.put(USERS, users);
        }
        return mapper().writeValueAsString(root);
    }
}
