package io.holdfast.cli.exchange;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import io.holdfast.record.DeclaredNames;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Namespaces of exchanges and declared queues. */
@Command(
        name = "namespace",
        addMethodSubcommands = false,
        description = {
            "Creates, lists and deletes namespaces, which AMQP calls virtual hosts.",
            "Each has its own exchanges and declared queues. The namespace / always exists."
        })
public final class NamespaceCommand extends CommandGroup {
    @Command(description = "Creates a namespace with the standard exchanges, such as amq.direct, unless it exists.")
    int create(@Mixin ConnectOptions connect, @Parameters(paramLabel = "NAMESPACE") String name) {
        try (HoldfastClient client = connect.connect()) {
            client.exchanges().declareNamespace(name);
            Output.line("declared namespace " + DeclaredNames.namespace(name));
        }
        return 0;
    }

    @Command(description = "Lists the namespaces.")
    int list(@Mixin ConnectOptions connect, @Mixin Listing listing) {
        try (HoldfastClient client = connect.connect()) {
            ExchangeText.printNamespaces(client.exchanges().namespaces(), listing);
        }
        return 0;
    }

    @Command(
            description = "Deletes a namespace with its exchanges, queues and messages, and ends its connections. This"
                    + " cannot be undone.")
    int delete(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "NAMESPACE") String name,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        if (DeclaredNames.namespace(name).equals(ExchangeAdmin.DEFAULT_NAMESPACE)) {
            throw new IllegalArgumentException("name another namespace: / always exists");
        }
        try (HoldfastClient client = connect.connect()) {
            ExchangeAdmin cluster = client.exchanges();
            if (!cluster.namespaces().contains(name)) {
                throw new HoldfastException(
                        ErrorReason.NAMESPACE_NOT_FOUND,
                        WriteOutcome.NOT_APPLIED,
                        "see holdfast namespace list: there is no namespace '" + name + "'");
            }
            if (plan) {
                List<DeclaredQueue> queues = cluster.queuesWithCounts(name);
                Output.line("would delete namespace " + name + ": "
                        + cluster.exchanges(name).size() + " exchanges, " + queues.size() + " queues, "
                        + DeclaredQueueCommand.messages(queues));
            } else {
                cluster.deleteNamespace(name);
                Output.line("deleted namespace " + name);
            }
        }
        return 0;
    }
}
