package io.holdfast.cli.exchange;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueDeclaration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The queues that exchanges route to. */
@Command(
        name = "declared-queue",
        addMethodSubcommands = false,
        description = {
            "Creates, lists, purges and deletes the queues of AMQP and STOMP.",
            "Unless it is temporary, such a queue is a queue group of a topic. The list names both, for the commands"
                    + " queue, dlq, explain and consume."
        })
public final class DeclaredQueueCommand extends CommandGroup {
    @Command(
            description = {
                "Creates a queue. It is no error if the queue exists with the same settings.",
                "",
                "  holdfast declared-queue create billing --argument x-message-ttl=60000"
            })
    int create(
            @Mixin ConnectOptions connect,
            @Mixin NamespaceOption namespace,
            @Parameters(paramLabel = "QUEUE", description = "Name: any text of at most 255 bytes.") String name,
            @Option(names = "--transient", description = "Declare it as not durable, for clients that do so too.")
                    boolean isTransient,
            @Option(
                            names = "--auto-delete",
                            description = "Delete it when its last consumer leaves. With --transient it is temporary:"
                                    + " its messages are in the memory of one node.")
                    boolean autoDelete,
            @Option(
                            names = "--argument",
                            paramLabel = "NAME=VALUE",
                            description = "As RabbitMQ names it, such as x-dead-letter-exchange." + TypedArguments.HELP)
                    @Nullable
                    Map<String, String> arguments,
            @Option(names = "--preset", description = "Let clients declare the queue without these arguments.")
                    boolean preset) {
        Map<String, @Nullable Object> values = TypedArguments.read(arguments, "--argument");
        QueueDeclaration declaration = new QueueDeclaration(
                namespace.name(), name, !isTransient, false, autoDelete, values, preset ? values.keySet() : Set.of());
        try (HoldfastClient client = connect.connect()) {
            DeclaredQueue queue = client.exchanges().declare(declaration);
            Output.line("declared queue " + namespace.of(queue.declaration().name()) + ": "
                    + (queue.topic() == null
                            ? "temporary, on node " + queue.node()
                            : "topic " + queue.topic() + ", group " + queue.group()));
        }
        return 0;
    }

    @Command(
            description = "Lists the queues. READY messages wait for a consumer; consumers have the HELD ones. ? stands"
                    + " for a count whose node does not answer.")
    int list(
            @Mixin ConnectOptions connect,
            @Option(
                            names = {"--namespace", "--vhost"},
                            paramLabel = "NAME",
                            defaultValue = "",
                            description = ExchangeCommand.LISTED_NAMESPACE)
                    String namespace,
            @Mixin Listing listing) {
        try (HoldfastClient client = connect.connect()) {
            ExchangeText.printQueues(client.exchanges().queuesWithCounts(namespace), listing);
        }
        return 0;
    }

    @Command(description = "Removes the messages that no consumer holds. This cannot be undone.")
    int purge(
            @Mixin ConnectOptions connect,
            @Mixin NamespaceOption namespace,
            @Parameters(paramLabel = "QUEUE") String name,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            ExchangeAdmin cluster = client.exchanges();
            Output.line((plan
                            ? "would purge " + messages(List.of(cluster.queue(namespace.name(), name)))
                            : "purged " + cluster.purgeQueue(namespace.name(), name) + " messages")
                    + " of queue " + namespace.of(name));
        }
        return 0;
    }

    @Command(
            description =
                    "Deletes a queue with its bindings, messages and dead letters. Its topic stays if it was there"
                            + " first, or has other queue groups. This cannot be undone.")
    int delete(
            @Mixin ConnectOptions connect,
            @Mixin NamespaceOption namespace,
            @Parameters(paramLabel = "QUEUE") String name,
            @Option(names = "--if-unused", description = "Fail if it has consumers.") boolean ifUnused,
            @Option(names = "--if-empty", description = "Fail if it has ready messages.") boolean ifEmpty,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            DeclaredQueue queue = client.exchanges().queue(namespace.name(), name); // reports a wrong name
            if (plan) {
                client.exchanges().validateQueueDeletion(namespace.name(), name, ifUnused, ifEmpty);
            } else {
                client.exchanges().deleteQueue(namespace.name(), name, ifUnused, ifEmpty);
            }
            Output.line((plan ? "would delete" : "deleted") + " queue " + namespace.of(name) + ": "
                    + messages(List.of(queue)));
        }
        return 0;
    }

    /** Such as: 5 ready messages */
    static String messages(List<DeclaredQueue> queues) {
        long ready = 0;
        for (DeclaredQueue queue : queues) {
            DeclaredQueue.Counts counts = queue.counts();
            if (counts == null) {
                return "an unknown number of messages";
            }
            ready += counts.ready();
        }
        return ready + " ready messages";
    }
}
