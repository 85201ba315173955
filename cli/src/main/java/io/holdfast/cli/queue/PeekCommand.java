package io.holdfast.cli.queue;

import io.holdfast.cli.Arguments;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.cli.RecordText;
import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.ConnectedConsumer;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PeekSettings;
import io.holdfast.client.QueuedPage;
import io.holdfast.client.QueuedRecord;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPhase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Shows records of a queue group without leasing them. */
@Command(
        name = "peek",
        description = "Shows the unsettled records of a group: ready, leased, waiting for a retry, or parked. Does not"
                + " lease them.")
public final class PeekCommand implements Callable<Integer> {
    private static final int PAGE_MAX = 1_000;

    /** As {@link RecordPhase}. */
    enum State {
        ready,
        leased,
        waiting,
        parked;

        RecordPhase phase() {
            return RecordPhase.valueOf(name().toUpperCase(Locale.ROOT));
        }
    }

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Mixin
    GroupPartitions from = new GroupPartitions();

    @Option(
            names = "--state",
            paramLabel = "STATE",
            split = ",",
            description = "Only records in these states: ${COMPLETION-CANDIDATES}. Default: all.")
    List<State> states = new ArrayList<>();

    @Option(
            names = {"-n", "--count"},
            converter = Arguments.FromOne.class,
            defaultValue = "20",
            description = "Stop after this many records. Default: ${DEFAULT-VALUE}.")
    int count;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "table",
            description = "table: keys and values are shortened. json: one object per line, with the whole record."
                    + " Default: ${DEFAULT-VALUE}.")
    OutputForm output = OutputForm.table;

    @Mixin
    DecodeOption decode = new DecodeOption();

    @Option(
            names = "--selector",
            paramLabel = "SQL",
            description = "Show only the records whose headers match, such as \"region = 'eu' AND price > 10\".")
    String selector = "";

    @Override
    public Integer call() throws IOException {
        List<QueuedRecord> records = new ArrayList<>();
        String page = "";
        try (HoldfastClient client = connect.connect()) {
            do {
                PeekSettings settings = PeekSettings.builder()
                        .phases(states.stream().map(State::phase).toList())
                        .partitions(from.partitions)
                        .pageSize(Math.min(PAGE_MAX, count - records.size()))
                        .build();
                QueuedPage next = client.queueGroups().peek(from.topic, from.group, settings, selector, page);
                records.addAll(next.records());
                page = next.nextPage();
            } while (!page.isEmpty() && records.size() < count);
            if (output == OutputForm.json) {
                printObjects(records, decode.decoder(client));
            } else {
                printTable(records, decode.decoder(client));
            }
        }
        return 0;
    }

    private static void printTable(List<QueuedRecord> records, RecordDecoder decoder) {
        Table table = new Table(
                "RECORD", "STATE", "REMAINING", "DELIVERED", "FAILED", "MEMBER", "KEY", "VALUE", "LAST FAILURE");
        for (QueuedRecord queued : records) {
            ReceivedRecord record = queued.record();
            ConnectedConsumer holder = queued.holder();
            table.row(
                    queued.place().partition() + "@" + queued.place().offset(),
                    state(queued),
                    remaining(queued),
                    queued.deliveryCount(),
                    queued.failureCount(),
                    holder == null
                            ? queued.member()
                            : holder.name() + "@" + holder.client().address(),
                    RecordText.brief(record == null ? null : decoder.readable(record.key(), record.headers())),
                    RecordText.brief(record == null ? null : decoder.readable(record.value(), record.headers())),
                    queued.lastFailure());
        }
        table.print();
    }

    private static String remaining(QueuedRecord queued) {
        if (queued.heldFor() != null) {
            return "held:" + TimeSpans.text(queued.heldFor().withNanos(0));
        }
        return queued.remaining() == null ? "" : TimeSpans.text(queued.remaining());
    }

    private static String state(QueuedRecord queued) {
        return queued.phase().name().toLowerCase(Locale.ROOT);
    }

    private static void printObjects(List<QueuedRecord> records, RecordDecoder decoder) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<String> lines = new ArrayList<>();
        for (QueuedRecord queued : records) {
            @Nullable ReceivedRecord record = queued.record();
            ObjectNode object = record == null ? json.createObjectNode() : decoder.json(record);
            object.put("partition", queued.place().partition());
            object.put("offset", queued.place().offset());
            object.put("state", state(queued));
            object.put("delivery", queued.deliveryCount());
            object.put("failures", queued.failureCount());
            object.put("member", queued.member());
            object.put("last_failure", queued.lastFailure());
            if (queued.remaining() != null) {
                object.put("remaining_ms", queued.remaining().toMillis());
            }
            if (queued.heldFor() != null) {
                object.put("held_ms", queued.heldFor().toMillis());
            }
            if (queued.holder() != null) {
                object.put("consumer", queued.holder().name())
                        .put("connection", queued.holder().client().connectionId());
            }
            lines.add(json.writeValueAsString(object));
        }
        Output.lines(lines);
    }
}
