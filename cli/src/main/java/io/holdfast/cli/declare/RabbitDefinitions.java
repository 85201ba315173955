package io.holdfast.cli.declare;

import io.holdfast.cli.ShellWords;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.cli.declare.RabbitPolicies.Folded;
import io.holdfast.cli.declare.RabbitPolicy.Target;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.node.config.ConfigException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the definitions that RabbitMQ exports, of a cluster or of one virtual host. Messages never show the values of users and parameters,
 * because they contain passwords.
 */
final class RabbitDefinitions {
    static final String FEDERATION =
            "Holdfast has no federation. Run a shovel on a RabbitMQ node, with Holdfast's AMQP address at one end";

    /** A file of Holdfast can be JSON too, but its first section has another name, or is no list. */
    private static final Pattern START = Pattern.compile(
            "\\s*(//.*\\s*){0,20}+\\{(?!\\s*\"(topics|consumer-groups|namespaces)\")(?!\\s*\"(roles|users)\"\\s*:\\s*\\{)");

    private static final Pattern SECTION = Pattern.compile(
            "\"(rabbit(mq)?_version\"\\s*:|(vhosts|users|policies|parameters|queues|exchanges|bindings)\"\\s*:\\s*\\[)");
    private static final Set<String> SECTIONS = Set.of(
            "vhosts",
            "users",
            "permissions",
            "topic_permissions",
            "parameters",
            "global_parameters",
            "policies",
            "queues",
            "exchanges",
            "bindings",
            "limits");
    private static final String QUEUE_TYPE = "x-queue-type";
    private static final String DELAYED_TYPE = "x-delayed-type";

    private final ConfigMapping file;
    private final Declarations declarations = Declarations.none();
    private final List<String> leftOut = new ArrayList<>();
    private final Map<String, String> defaultQueueTypes = new HashMap<>();
    private final Set<Name> queuesLeftOut = new HashSet<>();
    private final Set<Name> exchangesLeftOut = new HashSet<>();
    /** Whether the file is of one virtual host. Its queues, exchanges and bindings then name none. */
    private final boolean isSingle;
    /** The one namespace to read; null for all. */
    private final @Nullable String only;

    static boolean recognizes(String text) {
        return START.matcher(text).lookingAt() && SECTION.matcher(text).find();
    }

    /**
     * @param name of the file, for error messages
     * @param namespace for a file of one virtual host, its name here. For a file of a cluster, the only one to read
     * @throws ConfigException if the file is invalid
     */
    static RabbitDefinitions parse(String text, String name, @Nullable String namespace) {
        RabbitDefinitions definitions = new RabbitDefinitions(new ConfigMapping(json(text, name), name), namespace);
        definitions.read();
        return definitions;
    }

    private static JsonNode json(String text, String name) {
        try {
            return JsonMapper.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build()
                    .readTree(text);
        } catch (JacksonException e) {
            String line =
                    e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr();
            String cause = e.getOriginalMessage()
                    .replaceFirst(
                            "(?s)( \\((start marker|of type|for \\w+ starting)|: was expecting \\(|: enable `).*", "");
            throw new ConfigException(name + line + ": not valid JSON: " + cause);
        }
    }

    private RabbitDefinitions(ConfigMapping file, @Nullable String namespace) {
        this.file = file;
        this.isSingle = !file.has("vhosts")
                && Stream.of("queues", "exchanges", "bindings")
                        .flatMap(section -> file.list(section).stream())
                        .noneMatch(entry -> entry.has("vhost"));
        this.only = namespace == null && isSingle ? file.text("original_vhost_name", hostOfPolicies(file)) : namespace;
    }

    /** Version 3 names a single virtual host only there. */
    private static String hostOfPolicies(ConfigMapping file) {
        return Stream.of("policies", "parameters")
                .flatMap(section -> file.list(section).stream())
                .filter(entry -> entry.has("vhost"))
                .map(entry -> entry.text("vhost"))
                .findFirst()
                .orElse(ExchangeAdmin.DEFAULT_NAMESPACE);
    }

    Declarations declarations() {
        return declarations;
    }

    /** Each thing that Holdfast does not take over, with what to do instead. */
    List<String> leftOut() {
        return leftOut;
    }

    private void read() {
        readNamespaces();
        RabbitPolicies policies = new RabbitPolicies(policies());
        entries("exchanges").forEach(entry -> exchange(entry, policies));
        entries("queues").forEach(entry -> queue(entry, policies));
        entries("bindings").forEach(this::binding);
        if (only != null && !declarations.namespaces().contains(only)) {
            throw file.wrong("it has no virtual host '" + only + "'");
        }
        leftOut.addAll(policies.leftOut());
        entries("parameters").forEach(this::parameter);
        readAccess();
        readRest();
    }

    private void readNamespaces() {
        for (ConfigMapping host : isSingle ? List.of(file) : file.list("vhosts")) {
            String name = isSingle ? namespace(host) : host.text("name");
            if (only == null || only.equals(name)) {
                declarations.namespaces().add(name);
                String inMetadata =
                        host.node().at("/metadata/default_queue_type").asString("");
                defaultQueueTypes.put(name, host.text("default_queue_type", inMetadata));
            }
        }
    }

    private String namespace(ConfigMapping entry) {
        return isSingle && only != null ? only : entry.text("vhost");
    }

    private Name name(ConfigMapping entry) {
        return new Name(namespace(entry), entry.text("name"));
    }

    private List<ConfigMapping> entries(String section) {
        return file.list(section).stream()
                .filter(entry -> only == null || only.equals(namespace(entry)))
                .toList();
    }

    private List<RabbitPolicy> policies() {
        List<RabbitPolicy> policies = new ArrayList<>();
        for (ConfigMapping entry : entries("policies")) {
            policies.add(RabbitPolicy.of(namespace(entry), entry.text("name"), false, entry));
        }
        for (ConfigMapping entry : entries("parameters")) {
            if (entry.text("component").equals("operator_policy")) {
                policies.add(RabbitPolicy.of(namespace(entry), entry.text("name"), true, entry.inner("value")));
            }
        }
        return policies;
    }

    private void exchange(ConfigMapping entry, RabbitPolicies policies) {
        Name name = name(entry);
        if (name.name().isEmpty() || Declarations.STANDARD_EXCHANGES.contains(name.name())) {
            return;
        }
        Map<String, @Nullable Object> arguments = entry.arguments("arguments");
        boolean delayed = entry.text("type").equals("x-delayed-message");
        String typeName = delayed ? String.valueOf(arguments.get(DELAYED_TYPE)) : entry.text("type");
        Exchange.Type type = DeclarationText.type(typeName);
        if (type == null || name.name().startsWith("amq.")) {
            exchangesLeftOut.add(name);
            leftOut.add("exchange " + name + " and its bindings: "
                    + (type == null
                            ? "Holdfast has no type " + typeName + ". Use direct, fanout, topic or headers"
                            : "Holdfast has no such exchange. Use its log, its audit log and its metrics"));
            return;
        }
        Folded folded = policies.fold(Target.EXCHANGE, name, arguments);
        declarations.add(new Exchange(
                name.namespace(),
                name.name(),
                type,
                entry.flag("durable", true),
                entry.flag("auto_delete", false),
                entry.flag("internal", false),
                delayed,
                folded.arguments(),
                folded.preset()));
    }

    private void queue(ConfigMapping entry, RabbitPolicies policies) {
        Name name = name(entry);
        QueueDeclaration own = new QueueDeclaration(
                name.namespace(),
                name.name(),
                entry.flag("durable", true),
                entry.flag("exclusive", false),
                entry.flag("auto_delete", false),
                entry.arguments("arguments"),
                Set.of());
        String type = queueType(entry, own);
        String advice = adviceInsteadOf(own, type);
        if (advice != null) {
            queuesLeftOut.add(name);
            leftOut.add("queue " + name + " and its bindings: " + advice);
            return;
        }
        boolean isQuorum = type.equals("quorum");
        Folded folded = policies.fold(isQuorum ? Target.QUORUM_QUEUE : Target.CLASSIC_QUEUE, name, own.arguments());
        folded.arguments().remove(QUEUE_TYPE);
        if (isQuorum) { // the type may come from a default, which clients do not repeat
            folded.arguments().put(QUEUE_TYPE, type);
            folded.preset().add(QUEUE_TYPE);
        }
        declarations.add(new QueueDeclaration(
                own.namespace(),
                own.name(),
                own.durable(),
                false,
                own.autoDelete(),
                folded.arguments(),
                folded.preset()));
    }

    /** The versions of RabbitMQ write the type in different places, and some write "undefined". */
    private String queueType(ConfigMapping entry, QueueDeclaration queue) {
        boolean takesDefault = queue.durable() && !queue.autoDelete();
        return Stream.of(
                        entry.text("type", ""),
                        entry.node().path("arguments").path(QUEUE_TYPE).asString(""),
                        takesDefault ? defaultQueueTypes.getOrDefault(queue.namespace(), "") : "")
                .filter(type -> !type.isEmpty() && !type.equals("undefined") && !type.equals("null"))
                .findFirst()
                .orElse("classic")
                .replaceAll("^rabbit_|_queue$", "");
    }

    /** Null if the queue can be declared. */
    private static @Nullable String adviceInsteadOf(QueueDeclaration queue, String type) {
        if (queue.isTemporary() || queue.name().startsWith("amq.")) {
            return "nothing to do, because its client declares it again";
        }
        return switch (type) {
            case "classic", "quorum" -> null;
            case "stream" -> "it is a stream. Use a topic (holdfast topic create), with Kafka's or Holdfast's clients";
            default -> "Holdfast has no queues of the type " + type;
        };
    }

    private void binding(ConfigMapping entry) {
        String destinationType = entry.text("destination_type");
        boolean toQueue = destinationType.equals("queue");
        if (!toQueue && !destinationType.equals("exchange")) {
            throw entry.wrong("destination_type: expected queue or exchange");
        }
        Binding binding = new Binding(
                namespace(entry),
                entry.text("source"),
                toQueue ? DestinationType.QUEUE : DestinationType.EXCHANGE,
                entry.text("destination"),
                entry.text("routing_key", ""),
                entry.arguments("arguments"));
        if (binding.source().isEmpty() // each queue is bound to the default exchange
                || exchangesLeftOut.contains(Name.source(binding))
                || (toQueue ? queuesLeftOut : exchangesLeftOut).contains(Name.destination(binding))) {
            return;
        }
        String what = "the binding of " + Declarations.text(binding);
        boolean isExport = file.has("rabbit_version") || file.has("rabbitmq_version");
        if (binding.source().startsWith("amq.rabbitmq.")) {
            leftOut.add(what + ": Holdfast has no such exchange. Use its log, its audit log and its metrics");
        } else if (isExport && toQueue && !declarations.queues().containsKey(Name.destination(binding))) {
            leftOut.add(what + ": the file lacks the queue. If it is exclusive, its client binds it again");
        } else {
            declarations.add(binding);
        }
    }

    private void parameter(ConfigMapping entry) {
        String component = entry.text("component");
        String advice = switch (component) {
            case "operator_policy" -> null;
            case "shovel" -> "keep it on a RabbitMQ node, with Holdfast's AMQP address at one end";
            case "federation-upstream", "federation-upstream-set" -> FEDERATION;
            case "vhost-limits" -> "set limits for users instead: holdfast user update --help";
            default -> "Holdfast has no such plugin";
        };
        if (advice != null) {
            leftOut.add(component + " " + name(entry) + ": " + advice);
        }
    }

    private void readAccess() {
        for (ConfigMapping user : file.list("users")) {
            String name = user.text("name");
            leftOut.add("user " + name + ": Holdfast cannot use RabbitMQ's password hashes. On a secured cluster:"
                    + " holdfast user create " + ShellWords.quote(name) + " --password-prompt");
        }
        for (ConfigMapping entry : entries("permissions")) {
            leftOut.add("the permissions of " + new Name(namespace(entry), entry.text("user")) + " (configure '"
                    + entry.text("configure", "") + "', write '" + entry.text("write", "") + "', read '"
                    + entry.text("read", "") + "'): Holdfast has names and prefixes instead of regular expressions."
                    + " On a secured cluster: holdfast permission grant USER ACTION --exchange NAME --queue NAME"
                    + (namespace(entry).equals("/") ? "" : " --namespace " + ShellWords.quote(namespace(entry)))
                    + ", with create and delete for configure, publish for write, and consume for read");
        }
        for (ConfigMapping entry : entries("topic_permissions")) {
            leftOut.add("the topic permissions of " + new Name(namespace(entry), entry.text("user")) + " for exchange "
                    + entry.text("exchange", "") + ": Holdfast checks routing keys only for amq.topic, as subjects."
                    + " On a secured cluster: holdfast permission grant --help");
        }
    }

    private void readRest() {
        for (ConfigMapping entry : file.list("global_parameters")) {
            String name = entry.text("name");
            if (!name.startsWith("cluster_") && !name.startsWith("internal") && !name.startsWith("imported_")) {
                leftOut.add("global parameter " + name + ": Holdfast has no such setting");
            }
        }
        file.node().properties().stream()
                .filter(section -> !SECTIONS.contains(section.getKey())
                        && section.getValue().isArray())
                .filter(section -> !section.getValue().isEmpty())
                .forEach(section -> leftOut.add("the section " + section.getKey() + ": Holdfast does not know it"));
    }
}
