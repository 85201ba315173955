package io.holdfast.cli.exchange;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.declare.DeclarationText;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Exchanges and their bindings. */
@Command(
        name = "exchange",
        subcommands = ExchangePublishCommand.class,
        addMethodSubcommands = false,
        description = {
            "Creates, lists, binds and deletes the exchanges of AMQP and STOMP, and publishes to them.",
            "An exchange copies each message to the declared queues whose bindings match it."
        })
public final class ExchangeCommand extends CommandGroup {
    static final String LISTED_NAMESPACE = "Only those of this namespace (virtual host). Default: of all.";

    enum Type {
        direct,
        fanout,
        topic,
        headers
    }

    /** The settings of a new exchange. */
    static final class Settings {
        @Option(
                names = {"-t", "--type"},
                defaultValue = "direct",
                description = "Which bindings get a message. direct: those whose key is its routing key. fanout: all."
                        + " topic: those whose key matches, with * for one word and # for any number. headers: those"
                        + " whose arguments match its headers. Default: ${DEFAULT-VALUE}.")
        Type type = Type.direct;

        @Option(names = "--transient", description = "Declare it as not durable, for clients that do so too.")
        boolean isTransient;

        @Option(names = "--auto-delete", description = "Delete it with its last binding.")
        boolean autoDelete;

        @Option(names = "--internal", description = "Only other exchanges can publish to it.")
        boolean internal;

        @Option(
                names = "--delayed",
                description =
                        "A message with the header x-delay reaches its queues that many milliseconds later. Clients"
                                + " declare this as the type x-delayed-message.")
        boolean delayed;

        @Option(
                names = "--alternate",
                paramLabel = "EXCHANGE",
                description = "Gets the messages that match no binding.")
        @Nullable
        String alternate;

        @Option(names = "--preset", description = "Let clients declare the exchange without the alternate one.")
        boolean preset;

        Exchange of(String namespace, String name) {
            Map<String, @Nullable Object> arguments = new HashMap<>();
            if (alternate != null) {
                arguments.put("alternate-exchange", alternate);
            }
            return new Exchange(
                    namespace,
                    name,
                    Exchange.Type.valueOf(type.name().toUpperCase(Locale.ROOT)),
                    !isTransient,
                    autoDelete,
                    internal,
                    delayed,
                    arguments,
                    preset ? arguments.keySet() : Set.of());
        }
    }

    /** A binding, as bind and unbind name it. */
    static final class Ends {
        @Parameters(index = "0", paramLabel = "EXCHANGE", description = "The source of the messages.")
        String source = "";

        @Parameters(index = "1", paramLabel = "QUEUE", description = "Their destination.")
        String destination = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "KEY",
                description = "For direct and topic exchanges. Put a key with * or # in quotes. Default: empty.")
        String key = "";

        @Option(names = "--to-exchange", description = "The destination is an exchange.")
        boolean toExchange;

        @Option(
                names = "--argument",
                paramLabel = "NAME=VALUE",
                description = "For a headers exchange: a header to compare, or x-match=any." + TypedArguments.HELP)
        @Nullable
        Map<String, String> arguments;

        Binding in(NamespaceOption namespace) {
            return new Binding(
                    namespace.name(),
                    source,
                    toExchange ? DestinationType.EXCHANGE : DestinationType.QUEUE,
                    destination,
                    key,
                    TypedArguments.read(arguments, "--argument"));
        }
    }

    @Command(description = "Creates an exchange. It is no error if the exchange exists with the same settings.")
    int create(
            @Mixin ConnectOptions connect,
            @Mixin NamespaceOption namespace,
            @Parameters(paramLabel = "EXCHANGE", description = "Name: any text of at most 255 bytes.") String name,
            @Mixin Settings settings) {
        try (HoldfastClient client = connect.connect()) {
            Exchange exchange = client.exchanges().declare(settings.of(namespace.name(), name));
            Output.line("declared exchange " + namespace.of(name)
                    + DeclarationText.text(DeclarationText.settings(exchange)));
        }
        return 0;
    }

    @Command(description = "Lists the exchanges.")
    int list(
            @Mixin ConnectOptions connect,
            @Option(
                            names = {"--namespace", "--vhost"},
                            paramLabel = "NAME",
                            defaultValue = "",
                            description = LISTED_NAMESPACE)
                    String namespace,
            @Mixin Listing listing) {
        try (HoldfastClient client = connect.connect()) {
            ExchangeText.printExchanges(client.exchanges().exchanges(namespace), listing);
        }
        return 0;
    }

    @Command(description = "Deletes an exchange, and the bindings from it and to it. Queues keep their messages.")
    int delete(
            @Mixin ConnectOptions connect,
            @Mixin NamespaceOption namespace,
            @Parameters(paramLabel = "EXCHANGE") String name,
            @Option(names = "--if-unused", description = "Fail if it is the source of a binding.") boolean ifUnused,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            ExchangeAdmin cluster = client.exchanges();
            cluster.exchange(namespace.name(), name); // reports a wrong name
            long bindings = cluster.bindings(namespace.name()).stream()
                    .filter(one -> one.source().equals(name)
                            || (one.destinationType() == DestinationType.EXCHANGE
                                    && one.destination().equals(name)))
                    .count();
            if (plan) {
                cluster.validateExchangeDeletion(namespace.name(), name, ifUnused);
            } else {
                cluster.deleteExchange(namespace.name(), name, ifUnused);
            }
            Output.line((plan ? "would delete" : "deleted") + " exchange " + namespace.of(name) + ": " + bindings
                    + " bindings");
        }
        return 0;
    }

    @Command(
            description = {
                "Lets a queue, or another exchange, get the matching messages of an exchange.",
                "",
                "  holdfast exchange bind orders billing 'order.*.paid'"
            })
    int bind(@Mixin ConnectOptions connect, @Mixin NamespaceOption namespace, @Mixin Ends ends) {
        Binding binding = ends.in(namespace);
        try (HoldfastClient client = connect.connect()) {
            client.exchanges().bind(binding);
            Output.line("bound " + Declarations.text(binding));
        }
        return 0;
    }

    @Command(description = "Removes a binding. Give it with its key and its arguments. Exit code 1 if there is none.")
    int unbind(@Mixin ConnectOptions connect, @Mixin NamespaceOption namespace, @Mixin Ends ends) {
        Binding binding = ends.in(namespace);
        try (HoldfastClient client = connect.connect()) {
            if (!client.exchanges().bindings(binding.namespace()).contains(binding)) {
                Output.error(spec.qualifiedName() + " unbind: see holdfast exchange bindings: there is no binding of "
                        + Declarations.text(binding));
                return 1;
            }
            client.exchanges().unbind(binding);
            Output.line("unbound " + Declarations.text(binding));
        }
        return 0;
    }

    @Command(description = "Lists the bindings.")
    int bindings(
            @Mixin ConnectOptions connect,
            @Option(
                            names = {"--namespace", "--vhost"},
                            paramLabel = "NAME",
                            defaultValue = "",
                            description = LISTED_NAMESPACE)
                    String namespace,
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            description = "Only those from or to an exchange or a queue with this name.")
                    @Nullable
                    String name,
            @Mixin Listing listing) {
        try (HoldfastClient client = connect.connect()) {
            List<Binding> found = client.exchanges().bindings(namespace).stream()
                    .filter(one -> name == null || name.equals(one.source()) || name.equals(one.destination()))
                    .toList();
            ExchangeText.printBindings(found, listing);
        }
        return 0;
    }
}
