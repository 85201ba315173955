package io.holdfast.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.input.InputDestination;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes one message to an exchange. */
@Command(
        name = "publish",
        description = {
            "Publishes one message to an exchange. Returns when each queue that it is routed to has it.",
            "Exit code 1 if no queue gets it.",
            "",
            "  holdfast exchange publish orders order.eu.paid '{\"id\": 7}'"
        })
final class ExchangePublishCommand implements Callable<Integer> {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Mixin
    NamespaceOption namespace = new NamespaceOption();

    @Parameters(
            index = "0",
            paramLabel = "EXCHANGE",
            description = "'' is the default exchange, whose routing keys are the names of queues.")
    String exchange = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "The routing key.")
    String key = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "TEXT",
            description = "The body. Default: all of standard input, as it is.")
    @Nullable
    String text;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "A header." + TypedArguments.HELP)
    Map<String, String> headers = new LinkedHashMap<>();

    @Option(
            names = "--property",
            paramLabel = "NAME=VALUE",
            description =
                    "A property of AMQP, such as content-type, priority, expiration or reply-to. Repeat the option"
                            + " for more.")
    Map<String, String> properties = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException {
        Map<String, @Nullable Object> typed = TypedArguments.read(headers, "--header");
        ExchangeMessage message = new ExchangeMessage(namespace.name(), exchange, key, body(), typed, properties);
        try (HoldfastClient client = connect.connect()) {
            if (client.exchanges().publish(message)) {
                return 0;
            }
        }
        Output.error("holdfast exchange publish: "
                + (exchange.isEmpty()
                        ? "declare queue " + namespace.of(key) + " first: it does not exist"
                        : "bind a queue first: no binding of exchange " + namespace.of(exchange)
                                + " matches the message"));
        return 1;
    }

    private byte[] body() throws IOException {
        byte[] body = text == null ? System.in.readNBytes(InputDestination.RECORD_BYTES_MAX + 1) : text.getBytes(UTF_8);
        if (body.length > InputDestination.RECORD_BYTES_MAX) {
            throw new IOException("send less: a message has at most " + InputDestination.RECORD_BYTES_MAX + " bytes");
        }
        return body;
    }
}
