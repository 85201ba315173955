package io.holdfast.cli;

import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.CancelResult;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Scheduled records of a topic. */
@Command(name = "schedule", description = "Lists and cancels records that were produced with --delay or --deliver-at.")
final class ScheduleCommand extends CommandGroup {
    private static final int PAGE = 500;

    @Command(description = "Lists the scheduled records of a topic, the next one first.")
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Option(
                            names = {"-n", "--count"},
                            defaultValue = "20",
                            description = "Stop after this many records. Default: ${DEFAULT-VALUE}.")
                    int count,
            @Mixin DecodeOption decode) {
        try (HoldfastClient client = connect.connect()) {
            List<ScheduledRecord> records = new ArrayList<>();
            ScheduledPage page;
            String next = "";
            do {
                page = client.schedules().list(topic, next, Math.min(PAGE, Math.max(1, count - records.size())));
                records.addAll(page.records());
                next = page.nextPage();
            } while (!next.isEmpty() && records.size() < count);
            RecordDecoder decoder = decode.decoder(client);
            Table table = new Table("ID", "DELIVER AT", "KEY", "VALUE");
            for (ScheduledRecord record : records) {
                table.row(
                        record.id(),
                        record.deliverAt(),
                        RecordText.brief(decoder.readable(record.record().key())),
                        RecordText.brief(decoder.readable(record.record().value())));
            }
            table.print();
            Output.line(
                    records.size() + " of " + page.totalRecords() + " records, " + page.totalBytes() + " bytes in all");
        }
        return 0;
    }

    @Command(
            description = {
                "Cancels scheduled records, so that they are never added to the topic.",
                "Exit code 1 if a record was already delivered or cancelled, or does not exist."
            })
    int cancel(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "ID", arity = "1..*", description = "Id that schedule list prints.")
                    List<String> ids) {
        int missed = 0;
        try (HoldfastClient client = connect.connect()) {
            List<CancelResult> results = client.schedules().cancel(topic, ids);
            for (int i = 0; i < ids.size(); i++) {
                HoldfastException error = results.get(i).error();
                missed += error == null ? 0 : 1;
                Output.line(ids.get(i) + ": " + (error == null ? "cancelled" : error.getMessage()));
            }
        }
        return missed == 0 ? 0 : Main.EXIT_FAILED;
    }
}
