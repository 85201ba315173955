package io.holdfast.cli;

import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.Position;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.RebalanceListener;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicAdmin;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints records. */
@Command(
        name = "consume",
        description = {
            "Prints the records of a topic. The records of each partition are in order.",
            "",
            "Ends at the current end of the topic. With --follow it waits for new records instead.",
            "With a group, it ends when the group has no more records for it. Without --any-replica, it fails if a leader does not answer."
        })
final class ConsumeCommand implements Callable<Integer> {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(paramLabel = "TOPIC")
    String topic = "";

    @Option(
            names = {"-p", "--partition"},
            description = "Read only this partition. Default: all.")
    @Nullable
    Integer partition;

    @Option(
            names = "--from",
            defaultValue = "earliest",
            converter = Positions.class,
            paramLabel = "POSITION",
            description = "Where to start: " + Positions.FORMS + ". Default: ${DEFAULT-VALUE}.")
    Position from = Position.earliest();

    @Option(
            names = "--until",
            converter = Positions.class,
            paramLabel = "POSITION",
            description = "Stop before this position. It has the same forms as --from.")
    @Nullable
    Position until;

    @Option(
            names = {"-n", "--count"},
            description = "Stop after this many records.")
    long count = Long.MAX_VALUE;

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for new records at the end, until you press Ctrl-C.")
    boolean follow;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "raw",
            description = "raw: each value and a newline. json: one object per line; bytes that are not UTF-8 are in"
                    + " base64. Default: ${DEFAULT-VALUE}.")
    RecordPrinter.Form output = RecordPrinter.Form.raw;

    @Mixin
    DecodeOption decode = new DecodeOption();

    @Option(
            names = {"-q", "--queue"},
            paramLabel = "GROUP",
            description = {
                "Consume as a member of this queue group. Each record goes to one member, and is accepted after it"
                        + " is printed.",
                "The group is created with default settings if it does not exist. With --subjects, it must have these filters."
            })
    @Nullable
    String group;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = {
                "Consume as a member of this consumer group. Each partition goes to one member. Offsets are"
                        + " committed after printing.",
                "The group is created if it does not exist. It then starts at --from."
            })
    @Nullable
    String consumerGroup;

    @Option(
            names = "--subjects",
            split = ",",
            paramLabel = "FILTER",
            description = "Print only the records whose subject matches one of these filters, such as 'orders.eu.>'.")
    List<String> subjects = new ArrayList<>();

    @Option(
            names = "--selector",
            paramLabel = "SQL",
            description =
                    "With --queue: take only the records whose headers match, such as \"region = 'eu' AND price > 10\". The others stay for other members.")
    String selector = "";

    @Mixin
    AnyReplicaOption anyReplica = new AnyReplicaOption();

    @Override
    public Integer call() throws InterruptedException {
        if (!selector.isEmpty() && group == null) {
            throw new ParameterException(spec.commandLine(), "use --selector with --queue");
        }
        if (consumerGroup != null) {
            if (group != null || partition != null || until != null) {
                throw new ParameterException(
                        spec.commandLine(), "--group cannot be combined with --queue, --partition or --until");
            }
            if (!subjects.isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(),
                        "use --subjects with --queue, or without a group: a consumer group reads all records");
            }
            return asOwner(consumerGroup);
        }
        if (group != null) {
            if (until != null
                    || anyReplica.isSet()
                    || spec.commandLine().getParseResult().hasMatchedOption("--from")) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--queue cannot be combined with --from, --until or --any-replica; to move the group, use"
                                + " holdfast queue seek");
            }
            return asMember(group);
        }
        ReaderSettings settings = ReaderSettings.builder(topic)
                .partition(partition)
                .from(from)
                .until(until)
                .follow(follow)
                .subjects(subjects)
                .mode(readMode())
                .build();
        try (HoldfastClient client = connect.connect(anyReplica.isSet())) {
            checkOffset(client.topics());
            print(client, settings);
        }
        return 0;
    }

    /** Refuses an offset that no partition has reached. The reader would wait for it, or find nothing. */
    private void checkOffset(TopicAdmin topics) {
        if (!(from instanceof Position.Offset asked)) {
            return;
        }
        long end = ends(topics).stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(Long.MAX_VALUE); // the reader reports that the partition does not exist
        if (asked.offset() > end) {
            throw new ParameterException(
                    spec.commandLine(), "choose an offset up to @" + end + ": topic '" + topic + "' ends there");
        }
    }

    private RecordDecoder decoder(HoldfastClient client) {
        return decode.decoder(
                client,
                output == RecordPrinter.Form.raw
                        && spec.commandLine().getParseResult().hasMatchedOption("--output"));
    }

    private ReadMode readMode() {
        return anyReplica.isSet() ? ReadMode.any() : ReadMode.leader();
    }

    private void print(HoldfastClient client, ReaderSettings settings) {
        try (Reader reader = client.newReader(settings)) {
            RecordDecoder decoder = decoder(client);
            RecordPrinter out = new RecordPrinter(output);
            long printed = 0;
            while (printed < count) {
                ReceivedRecord record = reader.poll(Duration.ofMillis(50));
                if (record != null) {
                    out.print(record, decoder);
                    printed++;
                } else if (reader.isFinished()) {
                    break;
                } else {
                    out.flush(); // no more records for now: print the buffered ones
                }
            }
            out.flush();
        }
    }

    /**
     * Consumes as a member of a consumer group. Commits only printed records. Without --follow, ends when no record arrives for a while.
     */
    private int asOwner(String of) throws InterruptedException {
        GroupConsumerSettings settings = GroupConsumerSettings.builder(of, topic)
                .config(ConsumerGroupConfig.builder().start(from).build())
                .commitEvery(Duration.ZERO)
                .mode(readMode())
                .build();
        RecordPrinter out = new RecordPrinter(output);
        try (HoldfastClient client = connect.connect();
                UntilInterrupted interrupt = new UntilInterrupted();
                GroupConsumer consumer = client.newGroupConsumer(settings, stoppingAtDeletedRecords(of))) {
            RecordDecoder decoder = decoder(client);
            long printed = 0;
            IdleWait idle = idleWait(client.topics(), () -> MemberBacklogs.ofConsumerGroup(client, of, consumer));
            while (printed < count && !interrupt.isWanted()) {
                List<ReceivedRecord> polled = consumer.poll(POLL_TIMEOUT);
                if (polled.isEmpty() && !follow && idle.isOver()) {
                    break;
                }
                List<ReceivedRecord> records = polled.subList(0, (int) Math.min(polled.size(), count - printed));
                out.printForGood(records, decoder);
                if (!records.isEmpty()) {
                    consumer.commit(records.get(records.size() - 1));
                    idle.noteRecords();
                }
                printed += records.size();
            }
            if (consumer.assignment().isEmpty()) {
                Output.error("no partition was assigned: other members own them, or their sessions have not expired"
                        + " yet: holdfast group describe " + ShellWords.quote(of));
            }
        }
        return 0;
    }

    private static RebalanceListener stoppingAtDeletedRecords(String group) {
        return new RebalanceListener() {
            @Override
            public void onDeleted(TopicPartition partition, long fromOffset, long untilOffset) {
                throw new HoldfastException(
                        ErrorReason.RECORDS_DELETED,
                        WriteOutcome.NOT_APPLIED,
                        "to continue, run holdfast group seek " + ShellWords.quote(group) + " --topic "
                                + ShellWords.quote(partition.topic()) + " --partition " + partition.partition()
                                + " --to earliest: the offsets " + fromOffset + " to " + (untilOffset - 1)
                                + " were deleted before the group read them");
            }
        };
    }

    /** Consumes as a member of a queue group. Accepts printed records. Without --follow, ends when no record arrives for a while. */
    private int asMember(String of) throws InterruptedException {
        QueueSettings defaults = QueueSettings.of(topic, of);
        QueueSettings settings = defaults.toBuilder()
                .selector(selector)
                .createWith(QueueGroupConfig.builder().subjects(subjects).build())
                .partitions(partition == null ? List.of() : List.of(partition))
                .prefetch((int) Math.max(1, Math.min(count, defaults.prefetch())))
                .build();
        RecordPrinter out = new RecordPrinter(output);
        Acceptances accepted = new Acceptances();
        try (accepted;
                HoldfastClient client = connect.connect();
                UntilInterrupted interrupt = new UntilInterrupted();
                QueueConsumer consumer = client.newQueueConsumer(settings)) {
            RecordDecoder decoder = decoder(client);
            long printed = 0;
            IdleWait idle = idleWait(client.topics(), () -> MemberBacklogs.ofQueueGroup(client, topic, of, settings));
            while (printed < count && !interrupt.isWanted()) {
                List<QueueDelivery> batch = poll(consumer, Math.min(settings.prefetch(), count - printed));
                if (!batch.isEmpty()) {
                    accepted.acceptAfter(records -> out.printForGood(records, decoder), batch);
                    printed += batch.size();
                    idle.noteRecords();
                } else if (!follow && idle.isOver()) {
                    break;
                }
            }
        }
        return accepted.report() ? 0 : Main.EXIT_FAILED;
    }

    private IdleWait idleWait(TopicAdmin topics, BooleanSupplier hasBacklog) {
        if (follow || anyReplica.isSet()) {
            return new IdleWait(List::of, () -> {}, () -> false, System::nanoTime);
        }
        return new IdleWait(
                () -> chosen(topics).map(PartitionDescription::leaderNode).toList(),
                () -> ends(topics),
                hasBacklog,
                System::nanoTime);
    }

    private List<Long> ends(TopicAdmin topics) {
        return topics.offsets(
                chosen(topics).map(PartitionDescription::partition).toList(), Position.latest());
    }

    private Stream<PartitionDescription> chosen(TopicAdmin topics) {
        return topics.partitions(topic).stream()
                .filter(one -> partition == null || partition == one.partition().partition());
    }

    /** Records that are available now, or else the next record if it arrives soon. */
    private static List<QueueDelivery> poll(QueueConsumer consumer, long countMax) {
        List<QueueDelivery> batch = new ArrayList<>();
        QueueDelivery next = consumer.poll(POLL_TIMEOUT);
        while (next != null) {
            batch.add(next);
            next = batch.size() < countMax ? consumer.poll(Duration.ZERO) : null;
        }
        return batch;
    }
}
