package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.input.InputDestination;
import io.holdfast.cli.input.LineFailures;
import io.holdfast.cli.input.RecordInput;
import io.holdfast.cli.input.RecordInput.Entry;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Message;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Subjects;
import io.holdfast.client.WriteOutcome;
import io.holdfast.record.RecordHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Publishes a text, or lines, to a subject. */
@Command(
        name = "publish",
        description = {
            "Publishes a text, or each line of standard input, to a subject. If a topic claims the subject, it stores"
                    + " the messages. Otherwise only the present subscribers get them. Standard error says which.",
            "",
            "Exit code 1 if a message was not acknowledged."
        })
final class PublishCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec = CommandSpec.create();

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(
            index = "0",
            paramLabel = "SUBJECT",
            converter = SubjectArguments.Name.class,
            description = "Tokens with dots between them, such as orders.eu.created.")
    String subject = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TEXT",
            description = "The message. Default: each line of standard input.")
    @Nullable
    String text;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            converter = SubjectArguments.Header.class,
            description = "A header of every message. Repeat the option for more.")
    List<RecordHeader> headers = List.of();

    @Mixin
    InputOptions input = new InputOptions();

    private final PublishReport report = new PublishReport();
    private final LineFailures failures = new LineFailures();

    @Override
    public Integer call() throws IOException {
        input.check(spec.commandLine());
        if (text != null && input.splitsLines()) {
            throw new IllegalArgumentException(
                    "leave out TEXT: --input, --key-separator, --id-separator and --delete are for standard input");
        }
        try (HoldfastClient client = connect.connect()) {
            if (text != null) {
                publishText(text, client.subjects());
            } else {
                publishLines(client.subjects());
            }
        } finally {
            report.lines(subject).forEach(Output::error);
            failures.report().forEach(Output::error);
        }
        return failures.count() > 0 ? Main.EXIT_FAILED : 0;
    }

    private void publishText(String value, Subjects subjects) {
        byte[] key = input.key == null ? null : input.key.getBytes(UTF_8);
        try {
            report.add(subjects.publish(message(ProducerRecord.of("", key, value.getBytes(UTF_8))))
                    .join()
                    .orElse(null));
        } catch (CompletionException e) {
            if (e.getCause() instanceof HoldfastException failure) {
                throw new HoldfastException(
                        failure.reason(),
                        failure.outcome(),
                        failure.getMessage() + " (outcome " + failure.outcome() + ")");
            }
            throw e;
        }
    }

    private void publishLines(Subjects subjects) throws IOException {
        InputDestination to = new InputDestination("", null, () -> InputDestination.RECORD_BYTES_MAX);
        try {
            RecordInput lines =
                    input.records(System.in, "the input", to, warning -> Output.error("warning: " + warning));
            for (Entry entry = lines.next(); entry != null; entry = lines.next()) {
                if (entry.problem() != null) {
                    failures.add(entry.line(), entry.problem(), WriteOutcome.NOT_APPLIED);
                }
                for (ProducerRecord record : entry.records()) {
                    publish(entry.line(), record, subjects);
                }
            }
        } finally {
            subjects.flush(); // the user also needs to know what became of the lines before a failure
        }
    }

    private void publish(long line, ProducerRecord record, Subjects subjects) {
        if (record.partition() != null) {
            failures.add(line, "remove 'partition': the key or the subject chooses it", WriteOutcome.NOT_APPLIED);
            return;
        }
        try {
            subjects.publish(message(record)).whenComplete((stored, failure) -> {
                if (failure == null) {
                    report.add(stored.orElse(null));
                } else {
                    failures.add(
                            line,
                            failure.getMessage(),
                            failure instanceof HoldfastException refusal ? refusal.outcome() : WriteOutcome.UNKNOWN);
                }
            });
        } catch (HoldfastException e) {
            failures.add(line, e.getMessage(), e.outcome());
            if (e.reason() != ErrorReason.RECORD_TOO_LARGE) {
                throw e;
            }
        }
    }

    /** The argument replaces the subject of a line of JSON. */
    private Message message(ProducerRecord record) {
        List<RecordHeader> all = new ArrayList<>(record.headers());
        all.addAll(headers);
        return new Message(subject, record.key(), record.value(), all, null, record.timestampMs());
    }
}
