package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.input.InputDestination;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.record.RecordHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends a request, and prints the reply. */
@Command(
        name = "request",
        description = {
            "Publishes a request to a subject, and prints the first reply. See holdfast reply.",
            "",
            "Exit code 1 if nobody has subscribed to the subject, or no reply arrives in time."
        })
final class RequestCommand implements Callable<Integer> {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(
            index = "0",
            paramLabel = "SUBJECT",
            converter = SubjectArguments.Name.class,
            description = "Tokens with dots between them, such as prices.quote.")
    String subject = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TEXT",
            description = "The request. Default: all of standard input.")
    @Nullable
    String text;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            converter = SubjectArguments.Header.class,
            description = "A header of the request. Repeat the option for more.")
    List<RecordHeader> headers = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = TimeSpans.class,
            defaultValue = "5s",
            description = "How long to wait for the reply, at most 10m. Default: ${DEFAULT-VALUE}.")
    Duration timeout = Duration.ZERO;

    @Mixin
    MessagePrinter out = new MessagePrinter();

    @Override
    public Integer call() throws IOException {
        byte[] value =
                text == null ? System.in.readNBytes(InputDestination.RECORD_BYTES_MAX + 1) : text.getBytes(UTF_8);
        if (value.length > InputDestination.RECORD_BYTES_MAX) {
            throw new IOException(
                    "split the request: it has more than " + InputDestination.RECORD_BYTES_MAX + " bytes");
        }
        Message request = new Message(subject, null, value, headers, null, System.currentTimeMillis());
        try (HoldfastClient client = connect.connect()) {
            out.printReply(client.subjects().request(request, timeout), out.decoder(client));
        }
        return 0;
    }
}
