package io.holdfast.cli;

import io.holdfast.cli.input.InputDestination;
import io.holdfast.cli.input.InputEncoders;
import io.holdfast.cli.input.LineFailures;
import io.holdfast.cli.input.RecordInput;
import io.holdfast.cli.input.RecordInput.Entry;
import io.holdfast.cli.schema.EncodeOptions;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.WriteOutcome;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Sends lines as records. */
@Command(
        name = "produce",
        description = {
            "Sends each line of standard input, or of a file, as a record. Ends when all records are acknowledged,"
                    + " which means that a majority of replicas has them on disk.",
            "",
            "Exit code 1 if a line was not acknowledged. Standard error says how many, and whether they may have"
                    + " been stored."
        })
final class ProduceCommand implements Callable<Integer> {
    private static final long TIMEOUT_SECONDS_MAX = Duration.ofDays(365).toSeconds();
    private static final int PRIORITY_MAX = 9;

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(index = "0", paramLabel = "TOPIC")
    String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "File to read. Default: standard input.")
    @Nullable
    Path file;

    @Mixin
    InputOptions input = new InputOptions();

    @Mixin
    EncodeOptions schemas = new EncodeOptions();

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            converter = SubjectArguments.Name.class,
            description = "Subject of every record, such as orders.eu.created. Records without a key then go to one"
                    + " partition, in order.")
    @Nullable
    String subject;

    @Option(
            names = {"-p", "--partition"},
            description = "Send all records to this partition.")
    @Nullable
    Integer partition;

    @Option(
            names = "--priority",
            paramLabel = "0-9",
            description = "Priority, 9 is the highest. It matters for queue groups that are created with --priority."
                    + " Default: 4.")
    @Nullable
    Integer priority;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TimeSpans.class,
            description = "Time to live, such as 10m. Queue groups do not deliver a record that was stored longer ago.")
    @Nullable
    Duration timeToLive;

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            converter = TimeSpans.class,
            description = "Add the records to the topic after this time, such as 90s or 7d. See holdfast schedule.")
    @Nullable
    Duration delay;

    @Option(
            names = "--deliver-at",
            paramLabel = "TIME",
            description = "Add the records to the topic at this time, such as 2026-12-31T23:00:00Z.")
    @Nullable
    Instant deliverAt;

    @Option(
            names = "--prepare",
            paramLabel = "GROUP",
            description = "Prepare the records for this producer group, and print the id and the message id of each."
                    + " They are added to the topic only when they are committed. See holdfast schedule.")
    @Nullable
    String producerGroup;

    @Mixin
    BatchOptions batch = new BatchOptions();

    @Option(
            names = "--name",
            description = "Name of the producer. A producer that starts later with the same name stops this one.")
    @Nullable
    String name;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to try to send a record, in seconds. Default: ${DEFAULT-VALUE}.")
    long timeoutSeconds;

    private final AtomicLong acknowledged = new AtomicLong();
    private final LineFailures failures = new LineFailures();
    private final Progress progress = new Progress();
    private long sent;
    private long bytes;
    /** Why a callback could not print. */
    private volatile @Nullable OutputException unprinted;

    @Override
    public Integer call() throws IOException {
        checkOptions();
        ProducerSettings settings = ProducerSettings.builder()
                .name(name)
                .batchBytesMax(batch.bytes())
                .linger(batch.linger())
                .compression(batch.compression())
                .deliveryTimeout(Duration.ofSeconds(Math.min(timeoutSeconds, TIMEOUT_SECONDS_MAX)))
                .build();
        long started = System.nanoTime();
        IOException unreadable = null;
        try (InputStream in = file == null ? System.in : TextFile.open(file);
                HoldfastClient client = connect.connect()) {
            if (input.idSeparator != null && producerGroup == null) {
                checkDedupWindow(client);
            }
            try (Producer producer = client.newProducer(settings)) {
                try {
                    sendAll(records(in, producer, schemas.encoders(client)), producer);
                } catch (IOException e) {
                    unreadable = e; // the user also needs to know what became of the earlier lines
                }
                producer.flush();
            }
        }
        double seconds = (System.nanoTime() - started) / 1e9;
        awaitCallbacks();
        progress.done(String.format(
                Locale.ROOT,
                "%d records acknowledged in %.2f s (%.1f MB/s)",
                acknowledged.get(),
                seconds,
                bytes / 1e6 / seconds));
        failures.report().forEach(Output::error);
        checkPrinted();
        if (unreadable != null) {
            throw unreadable;
        }
        return failures.count() > 0 ? Main.EXIT_FAILED : 0;
    }

    private void checkOptions() {
        input.check(spec.commandLine());
        if (priority != null && priority > PRIORITY_MAX) {
            throw new ParameterException(spec.commandLine(), "choose a --priority from 0 to 9, not " + priority);
        }
        if (timeoutSeconds == 0 || batch.bytes() == 0) {
            throw new ParameterException(spec.commandLine(), "--timeout and --batch-size must be at least 1");
        }
        if (delay != null && deliverAt != null) {
            throw new ParameterException(spec.commandLine(), "give --delay or --deliver-at, not both");
        }
        if (producerGroup != null && (delay != null || deliverAt != null)) {
            throw new ParameterException(
                    spec.commandLine(), "remove --delay and --deliver-at: a prepared record is added at its commit");
        }
    }

    private void checkDedupWindow(HoldfastClient client) {
        if (client.topics().get(topic).config().dedupWindow() == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "topic '" + topic + "' ignores message ids: set a window first, such as holdfast topic update "
                            + topic + " --dedup-window 1h");
        }
    }

    private RecordInput records(InputStream in, Producer producer, InputEncoders encoders) throws IOException {
        String source = file == null ? "the input" : file.toString();
        InputDestination to = new InputDestination(
                topic,
                partition,
                () -> Math.min(InputDestination.RECORD_BYTES_MAX, producer.recordBytesMax(topic)),
                encoders);
        return input.records(in, source, to, warning -> progress.done("warning: " + warning));
    }

    private void sendAll(RecordInput records, Producer producer) throws IOException {
        for (Entry entry = records.next(); entry != null; entry = records.next()) {
            bytes += entry.bytes();
            if (entry.problem() != null) {
                sent++;
                failures.add(entry.line(), entry.problem(), WriteOutcome.NOT_APPLIED);
            }
            for (ProducerRecord record : entry.records()) {
                send(entry.line(), withOptions(record), producer);
                if (++sent % 100 == 0) {
                    progress.show(sent + " sent, " + acknowledged.get() + " acknowledged");
                }
            }
        }
    }

    private void send(long line, ProducerRecord record, Producer producer) {
        checkPrinted();
        if (producerGroup == null) {
            count(line, producer.send(record), position -> {});
        } else { // a line of JSON can have the time for which its record was once scheduled
            count(line, producer.prepare(producerGroup, withoutDeliveryTime(record)), this::print);
        }
    }

    private static ProducerRecord withoutDeliveryTime(ProducerRecord record) {
        List<RecordHeader> others = record.headers().stream()
                .filter(one -> !one.name().equals(HeaderNames.DELIVER_AT_MS))
                .toList();
        return new ProducerRecord(
                record.topic(), record.partition(), record.key(), record.value(), others, record.timestampMs());
    }

    private void print(PreparedRecord prepared) {
        try {
            progress.clear();
            Output.line(prepared.id() + " " + prepared.messageId());
        } catch (OutputException e) {
            unprinted = e;
        }
    }

    private void checkPrinted() {
        OutputException failure = unprinted;
        if (failure != null) {
            throw failure;
        }
    }

    private <T> void count(long line, CompletableFuture<T> result, Consumer<T> onSuccess) {
        result.whenComplete((stored, failure) -> {
            if (failure == null) {
                onSuccess.accept(stored);
                acknowledged.incrementAndGet();
            } else {
                failures.add(
                        line,
                        failure.getMessage(),
                        failure instanceof HoldfastException refusal ? refusal.outcome() : WriteOutcome.UNKNOWN);
            }
        });
    }

    /** An option replaces what a line of JSON says. */
    private ProducerRecord withOptions(ProducerRecord plain) {
        ProducerRecord record = subject == null ? plain : plain.withSubject(subject);
        if (priority != null) {
            record = record.withPriority(priority);
        }
        if (timeToLive != null) {
            record = record.withTimeToLive(timeToLive);
        }
        Instant due = delay == null ? deliverAt : Instant.now().plus(delay);
        return due == null ? record : record.withDeliverAt(due);
    }

    /** The callbacks of the last records may still run after flush returns. */
    private void awaitCallbacks() {
        long deadline = System.nanoTime() + Duration.ofSeconds(5).toNanos();
        while (acknowledged.get() + failures.count() < sent && System.nanoTime() < deadline) {
            Thread.onSpinWait();
        }
    }
}
