package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.StreamState;
import io.holdfast.client.Streams;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast stream}. */
@Command(
        name = "stream",
        description =
                "Reads, appends and deletes single records of a topic that was created with --stream, or by JetStream.")
final class StreamCommand extends CommandGroup {
    @Command(description = "Counts the records and subjects.")
    int describe(@Mixin ConnectOptions connect, @Parameters(paramLabel = "TOPIC") String topic) {
        try (HoldfastClient client = connect.connect()) {
            StreamState state = client.streams().describe(topic);
            Table table = new Table("RECORDS", "BYTES", "SUBJECTS", "START", "END");
            table.row(state.records(), state.bytes(), state.subjects(), state.firstOffset(), state.endOffset());
            table.print();
        }
        return 0;
    }

    @Command(
            description =
                    "Prints the last record of a subject as JSON, with its offset. Exits with 1 if there is none.")
    int get(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "SUBJECT") String subject,
            @Mixin DecodeOption decode)
            throws IOException {
        try (HoldfastClient client = connect.connect()) {
            RecordPrinter printer = new RecordPrinter(RecordPrinter.Form.json);
            printer.print(
                    client.streams()
                            .last(topic, subject)
                            .orElseThrow(() -> new IOException(topic + " has no record of " + subject)),
                    decode.decoder(client));
            printer.flush();
        }
        return 0;
    }

    @Command(description = "Appends a record if its subject has none, or has not changed. Prints its offset.")
    int append(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "SUBJECT") String subject,
            @Parameters(paramLabel = "VALUE") String value,
            @Option(
                            names = "--after",
                            paramLabel = "OFFSET",
                            description = "The offset of the subject's last record. Default: it has none.")
                    @Nullable
                    Long after) {
        try (HoldfastClient client = connect.connect()) {
            ProducerRecord record =
                    ProducerRecord.of(topic, null, value.getBytes(UTF_8)).withSubject(subject);
            Output.line(Long.toString(client.streams().appendIf(record, after == null ? Streams.NO_RECORD : after)));
        }
        return 0;
    }

    @Command(description = "Deletes one record. This cannot be undone.")
    int delete(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "OFFSET") long offset) {
        try (HoldfastClient client = connect.connect()) {
            client.streams().delete(topic, offset);
            Output.line("deleted record " + offset + " of " + topic);
        }
        return 0;
    }

    @Command(description = "Deletes the records of the subjects that match a filter. This cannot be undone.")
    int purge(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "FILTER") String filter,
            @Option(
                            names = "--keep",
                            paramLabel = "COUNT",
                            description = "So many of the newest ones stay. Default: 0.")
                    long keep) {
        try (HoldfastClient client = connect.connect()) {
            Output.line("deleted " + client.streams().purge(topic, filter, keep) + " records of " + topic);
        }
        return 0;
    }
}
