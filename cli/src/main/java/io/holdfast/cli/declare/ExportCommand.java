package io.holdfast.cli.declare;

import io.holdfast.cli.AnyReplicaOption;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.cli.security.Grantees;
import io.holdfast.cli.security.Visibility;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Prints the topics, groups and declarations of a cluster. */
@Command(
        name = "export",
        description = {
            "Prints the topics and groups of a cluster, with their settings, as YAML for holdfast apply.",
            "Also prints namespaces, exchanges, bindings, and the declared queues that are not temporary. Such a queue"
                    + " stands for its group, and for its topic if no other group uses that.",
            "Leaves out dead-letter topics, because queue groups create them. To copy records and positions:"
                    + " holdfast backup"
        })
public final class ExportCommand implements Callable<Integer> {
    private final ObjectMapper json = new ObjectMapper();

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Option(
            names = "--partial",
            description = "Print only the topics and groups that the user may see. Without it, the"
                    + " command fails unless the user may describe all topics and groups.")
    boolean partial;

    @Option(names = "--users", description = "Also print the users and roles with their permissions, but no secrets.")
    boolean users;

    @Mixin
    AnyReplicaOption anyReplica = new AnyReplicaOption();

    @Override
    public Integer call() throws IOException {
        try (HoldfastClient client = connect.connect(anyReplica.isSet())) {
            if (!partial) {
                Visibility.of(client).requireComplete("the export");
            }
            Output.lines(of(client).toYaml().lines().toList());
            if (anyReplica.isSet()) {
                Output.error("the export can be behind: no majority has confirmed it");
                AnyReplicaOption.unreadable(client)
                        .forEach(partition -> Output.error("no replica of " + partition + " answers"));
            }
        }
        return 0;
    }

    private ClusterFile of(HoldfastClient client) {
        List<QueueGroup> groups = client.queueGroups().list();
        Set<String> deadLetters = new HashSet<>();
        groups.forEach(group ->
                deadLetters.add(client.deadLetters(group.topic(), group.name()).topicName()));
        ExchangeAdmin exchanges = client.exchanges();
        List<DeclaredQueue> queues = exchanges.queues(ExchangeAdmin.ALL_NAMESPACES);
        ClusterFile file = ClusterFile.of(Declarations.of(exchanges, queues).lasting());
        Set<String> declared = new HashSet<>();
        queues.forEach(queue -> declared.add(queue.topic() + "/" + queue.group()));
        List<QueueGroup> others = groups.stream()
                .filter(group -> !declared.contains(group.topic() + "/" + group.name()))
                .toList();
        Set<@Nullable String> ofQueues = new HashSet<>();
        queues.stream().filter(DeclaredQueue::ownsTopic).forEach(queue -> ofQueues.add(queue.topic()));
        others.forEach(group -> ofQueues.remove(group.topic()));
        for (Topic topic : client.topics().list()) {
            if (!topic.deadLetters()
                    && !SchemaCopy.isRegistry(topic)
                    && !deadLetters.contains(topic.name())
                    && !ofQueues.contains(topic.name())) {
                file.topics().put(topic.name(), settings(topic.config()));
            }
        }
        for (QueueGroup group : others) {
            if (!file.topics().containsKey(group.topic())) {
                Output.error("left out queue group " + group.name() + ", because its topic " + group.topic()
                        + " is left out");
            }
            file.queueGroups()
                    .computeIfAbsent(group.topic(), topic -> new LinkedHashMap<>())
                    .put(group.name(), settings(group.config()));
        }
        for (ConsumerGroup group : client.consumerGroups().list()) {
            file.consumerGroups().put(group.name(), settings(group.config()));
        }
        if (users) {
            Grantees.read(client, false)
                    .forEach((name, one) -> file.grantees().compute(name, (key, none) -> GranteeText.write(one)));
        }
        return file;
    }

    private ObjectNode settings(Record config) {
        return json.valueToTree(ConfigText.text(config));
    }
}
