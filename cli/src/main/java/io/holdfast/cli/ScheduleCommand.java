package io.holdfast.cli;

import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.CancelResult;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PreparedPage;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ScheduleAdmin;
import io.holdfast.client.ScheduledPage;
import io.holdfast.client.ScheduledRecord;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Scheduled and prepared records of a topic. */
@Command(
        name = "schedule",
        description = "Lists and cancels records that were produced with --delay or --deliver-at."
                + " Lists, commits and rolls back prepared records.")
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
            @Option(
                            names = "--prepared",
                            description =
                                    "List the prepared records instead: by partition, and there the oldest first.")
                    boolean prepared,
            @Mixin DecodeOption decode) {
        try (HoldfastClient client = connect.connect()) {
            if (prepared) {
                listPrepared(client.schedules(), topic, count, decode.decoder(client));
            } else {
                listTimed(client.schedules(), topic, count, decode.decoder(client));
            }
        }
        return 0;
    }

    private static void listTimed(ScheduleAdmin schedules, String topic, int count, RecordDecoder decoder) {
        List<ScheduledRecord> records = new ArrayList<>();
        ScheduledPage page;
        String next = "";
        do {
            page = schedules.list(topic, next, pageSize(count - records.size()));
            records.addAll(page.records());
            next = page.nextPage();
        } while (!next.isEmpty() && records.size() < count);
        Table table = new Table("ID", "DELIVER AT", "KEY", "VALUE");
        for (ScheduledRecord record : records) {
            table.row(
                    record.id(),
                    record.deliverAt(),
                    RecordText.brief(decoder.readable(
                            record.record().key(), record.record().headers())),
                    RecordText.brief(decoder.readable(
                            record.record().value(), record.record().headers())));
        }
        table.print();
        Output.line(records.size() + " of " + page.totalRecords() + " records, " + page.totalBytes() + " bytes in all");

        long prepared = records.size() < page.totalRecords()
                ? schedules.listPrepared(topic, "", 1).totalRecords()
                : 0;
        if (prepared > 0) {
            Output.error("add --prepared to list the prepared records: " + prepared + " of the total");
        }
    }

    private static void listPrepared(ScheduleAdmin schedules, String topic, int count, RecordDecoder decoder) {
        Table table = new Table("ID", "MESSAGE ID", "GROUP", "PREPARED AT", "KEY", "VALUE");
        int listed = 0;
        PreparedPage page;
        String next = "";
        do {
            page = schedules.listPrepared(topic, next, pageSize(count - listed));
            for (PreparedRecord one : page.records()) {
                table.row(
                        one.id(),
                        one.messageId(),
                        one.group(),
                        one.prepareTime(),
                        RecordText.brief(decoder.readable(
                                one.record().key(), one.record().headers())),
                        RecordText.brief(decoder.readable(
                                one.record().value(), one.record().headers())));
            }
            listed += page.records().size();
            next = page.nextPage();
        } while (!next.isEmpty() && listed < count);
        table.print();
        Output.line(listed + " of " + page.totalRecords() + " prepared records");
    }

    private static int pageSize(int missing) {
        return Math.min(PAGE, Math.max(1, missing));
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

    @Command(
            description = {
                "Commits a prepared record, so that it is added to the topic once.",
                "Exit code 1 if the record was rolled back, or is not known."
            })
    int commit(@Mixin ConnectOptions connect, @Mixin PreparedName record) {
        try (HoldfastClient client = connect.connect()) {
            client.schedules().commit(record.topic, record.id, record.messageId);
        }
        Output.line(record.id + ": committed");
        return 0;
    }

    @Command(
            description = {
                "Rolls a prepared record back, so that it is never added to the topic.",
                "Exit code 1 if the record was committed, or is not known."
            })
    int rollback(@Mixin ConnectOptions connect, @Mixin PreparedName record) {
        try (HoldfastClient client = connect.connect()) {
            client.schedules().rollBack(record.topic, record.id, record.messageId);
        }
        Output.line(record.id + ": rolled back");
        return 0;
    }

    /** The arguments that name a prepared record. */
    static final class PreparedName {
        @Parameters(index = "0", paramLabel = "TOPIC")
        String topic = "";

        @Parameters(index = "1", paramLabel = "ID", description = "Id that schedule list --prepared prints.")
        String id = "";

        @Parameters(index = "2", paramLabel = "MESSAGE_ID", description = "Message id of the same record.")
        String messageId = "";
    }
}
