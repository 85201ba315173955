package io.holdfast.cli;

import io.holdfast.cli.input.CsvInput;
import io.holdfast.cli.input.CsvOptions;
import io.holdfast.cli.input.Destination;
import io.holdfast.cli.input.JsonInput;
import io.holdfast.cli.input.LineFailures;
import io.holdfast.cli.input.LineForm;
import io.holdfast.cli.input.RawInput;
import io.holdfast.cli.input.RecordInput;
import io.holdfast.cli.input.RecordInput.Entry;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.WriteOutcome;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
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
        mixinStandardHelpOptions = true,
        description = {
            "Sends each line of standard input, or of a file, as a record. Ends when all records are acknowledged,"
                    + " which means that a majority of replicas has them on disk.",
            "",
            "Exit code 1 if a line was not acknowledged. Standard error says how many, and whether they may have"
                    + " been stored."
        })
final class ProduceCommand implements Callable<Integer> {
    /** The most that a record can have, whatever the settings of the cluster. */
    private static final int RECORD_BYTES_MAX = 32 << 20;

    private static final long TIMEOUT_SECONDS_MAX = Duration.ofDays(365).toSeconds();
    private static final int PRIORITY_MAX = 9;

    enum Input {
        raw,
        json,
        csv
    }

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

    @Option(
            names = {"-i", "--input"},
            defaultValue = "raw",
            description = {
                "raw: each line is a value, byte for byte, without its line feed. A carriage return is part of the"
                        + " value.",
                "json: each line is a record as the HTTP API takes it, such as {\"key\": \"a\", \"value\": {\"n\": 1}},"
                        + " or as consume -o json prints it. Its topic, partition and offset are ignored.",
                "csv: each row becomes a JSON object of strings. The first row names the columns.",
                "Default: ${DEFAULT-VALUE}."
            })
    Input input = Input.raw;

    @Mixin
    CsvOptions csv = new CsvOptions();

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "Key of every record. All records then go to one partition, in order.")
    @Nullable
    String key;

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            description = "Subject of every record, such as orders.eu.created. Records without a key then go to one"
                    + " partition, in order.")
    @Nullable
    String subject;

    @Option(
            names = "--key-separator",
            converter = Arguments.Separator.class,
            paramLabel = "TEXT",
            description =
                    "Text that separates the key from the value in each line. A line without it fails, unless --key is given.")
    @Nullable
    String separator;

    @Option(
            names = "--delete",
            description = "Each line of text is a key, sent without a value. In a compacted topic this deletes the"
                    + " earlier records of the key.")
    boolean delete;

    @Option(
            names = "--id-separator",
            converter = Arguments.Separator.class,
            paramLabel = "TEXT",
            description = "Text that separates the message id from the rest of each line. The topic needs a"
                    + " --dedup-window.")
    @Nullable
    String idSeparator;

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
            if (idSeparator != null) {
                checkDedupWindow(client);
            }
            try (Producer producer = client.newProducer(settings)) {
                try {
                    sendAll(records(in, producer), producer);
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
        if (unreadable != null) {
            throw unreadable;
        }
        return failures.count() > 0 ? Main.EXIT_FAILED : 0;
    }

    private void checkOptions() {
        if (input == Input.json && (delete || key != null || separator != null || idSeparator != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--input json cannot be combined with --key, --key-separator, --id-separator or --delete");
        }
        if (input == Input.csv && (delete || separator != null || idSeparator != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--input csv cannot be combined with --key-separator, --id-separator or --delete: see --key-column");
        }
        if (input != Input.csv && csv.isUsed()) {
            throw new ParameterException(
                    spec.commandLine(), "--key-column, --columns and --csv-separator need --input csv");
        }
        if (key != null && csv.hasKeyColumn()) {
            throw new ParameterException(spec.commandLine(), "give --key or --key-column, not both");
        }
        if (delete && (key != null || separator != null)) {
            throw new ParameterException(
                    spec.commandLine(), "with --delete each line is a key: leave out --key and --key-separator");
        }
        if (subject != null) {
            try {
                Subject.parse(subject);
            } catch (InvalidSubjectException e) {
                throw new ParameterException(spec.commandLine(), "--subject: " + e.getMessage());
            }
        }
        if (priority != null && priority > PRIORITY_MAX) {
            throw new ParameterException(spec.commandLine(), "choose a --priority from 0 to 9, not " + priority);
        }
        if (timeoutSeconds == 0 || batch.bytes() == 0) {
            throw new ParameterException(spec.commandLine(), "--timeout and --batch-size must be at least 1");
        }
        if (delay != null && deliverAt != null) {
            throw new ParameterException(spec.commandLine(), "give --delay or --deliver-at, not both");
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

    private RecordInput records(InputStream in, Producer producer) throws IOException {
        String source = file == null ? "the input" : file.toString();
        Destination to =
                new Destination(topic, partition, () -> Math.min(RECORD_BYTES_MAX, producer.recordBytesMax(topic)));
        Consumer<String> warnings = warning -> progress.done("warning: " + warning);
        return switch (input) {
            case raw -> new RawInput(in, source, new LineForm(key, separator, idSeparator, delete), to, warnings);
            case json -> new JsonInput(in, source, to, ZoneId.systemDefault(), warnings);
            case csv -> new CsvInput(in, source, csv, key, to);
        };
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
        producer.send(record).whenComplete((position, failure) -> {
            if (failure == null) {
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
            record = without(HeaderNames.PRIORITY, record).withPriority(priority);
        }
        if (timeToLive != null) {
            record = without(HeaderNames.TTL_MS, record).withTimeToLive(timeToLive);
        }
        Instant due = delay == null ? deliverAt : Instant.now().plus(delay);
        return due == null ? record : without(HeaderNames.DELIVER_AT_MS, record).withDeliverAt(due);
    }

    private static ProducerRecord without(String header, ProducerRecord record) {
        List<RecordHeader> others = record.headers().stream()
                .filter(one -> !one.name().equals(header))
                .toList();
        return new ProducerRecord(
                record.topic(), record.partition(), record.key(), record.value(), others, record.timestampMs());
    }

    /** The callbacks of the last records may still run after flush returns. */
    private void awaitCallbacks() {
        long deadline = System.nanoTime() + Duration.ofSeconds(5).toNanos();
        while (acknowledged.get() + failures.count() < sent && System.nanoTime() < deadline) {
            Thread.onSpinWait();
        }
    }
}
