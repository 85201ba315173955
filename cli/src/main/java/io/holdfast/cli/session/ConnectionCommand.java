package io.holdfast.cli.session;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.ConnectionDescription;
import io.holdfast.client.ConnectionFilter;
import io.holdfast.client.ConnectionPage;
import io.holdfast.client.HoldfastClient;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The connections of clients. */
@Command(
        name = "connection",
        addMethodSubcommands = false,
        description = "Lists, describes and closes the connections of clients, in all protocols and on all nodes.")
public final class ConnectionCommand extends CommandGroup {
    private static final String ID = "The id of the connection, from the list.";

    @Command(
            description = {
                "Lists the connections, oldest first. IN/S and OUT/S count messages. HELD are unsettled messages, and ? is unknown. STALLED says how long the client has held messages and settled none, or has not read.",
                "",
                "Exit code 1 if a node does not answer."
            })
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "TEXT",
                            arity = "0..1",
                            defaultValue = "",
                            description =
                                    "Part of the user, address, name or library, or of a consumer's name, topic, group or queue.")
                    String search,
            @Option(
                            names = "--protocol",
                            paramLabel = "NAME",
                            description = "Only this protocol, such as kafka, amqp or grpc.")
                    @Nullable
                    String protocol,
            @Option(
                            names = "--stalled",
                            paramLabel = "TIME",
                            converter = TimeSpans.class,
                            description = "Only connections that have been stalled at least so long, such as 1m.")
                    @Nullable
                    Duration stalled,
            @Mixin Paging paging) {
        List<String> protocols = protocol == null ? List.of() : List.of(protocol.toLowerCase(Locale.ROOT));
        ConnectionFilter filter = new ConnectionFilter(search, protocols, stalled);
        Set<Integer> missing = new TreeSet<>();
        try (HoldfastClient client = connect.connect()) {
            paging.print(
                    (token, max) -> {
                        ConnectionPage page = client.connections().list(filter, token, max);
                        if (!page.counts().keySet().containsAll(protocols)) {
                            throw new IllegalArgumentException("choose a protocol that the cluster serves: "
                                    + String.join(", ", page.counts().keySet()));
                        }
                        missing.addAll(page.missingNodes());
                        return new Paging.Page<>(page.connections(), page.nextPage());
                    },
                    ConnectionText::json,
                    ConnectionText.table(),
                    ConnectionText::cells);
        }
        if (!missing.isEmpty()) {
            Output.error("these nodes do not answer, so their connections are unknown: " + missing);
        }
        return missing.isEmpty() ? 0 : 1;
    }

    @Command(description = "Shows a connection with its consumers, the messages that they hold, and its subscriptions.")
    int describe(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "ID", description = ID) String id,
            @Option(
                            names = {"-o", "--output"},
                            defaultValue = "table",
                            description = "table, or json: one object. Default: ${DEFAULT-VALUE}.")
                    OutputForm form) {
        try (HoldfastClient client = connect.connect()) {
            ConnectionDescription described = client.connections().describe(id);
            if (form == OutputForm.json) {
                Output.line(ConnectionText.json(described));
            } else {
                ConnectionText.print(described);
            }
        }
        return 0;
    }

    @Command(
            description =
                    "Closes a connection. The messages that it holds go back to their queues, and its members leave their consumer groups. The client can connect again.")
    int close(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "ID", description = ID) String id,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "For the audit log and the client.")
                    String reason) {
        try (HoldfastClient client = connect.connect()) {
            Output.line("closed "
                    + ConnectionText.title(
                            client.connections().close(id, reason).client()));
        }
        return 0;
    }
}
