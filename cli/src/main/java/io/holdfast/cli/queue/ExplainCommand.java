package io.holdfast.cli.queue;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.TopicPartition;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Explains the state of a record. */
@Command(
        name = "explain",
        description = "Shows the state of a record in a queue group: who holds it, why it is not delivered, and what"
                + " happens next.")
public final class ExplainCommand implements Callable<Integer> {
    private static final Pattern PLACE = Pattern.compile("(.+)/(\\d{1,9})@(\\d{1,18})");

    @CommandLine.Spec
    CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(paramLabel = "TOPIC/PARTITION@OFFSET")
    String place = "";

    @Option(
            names = {"-q", "--queue"},
            description = "Name of the queue group. Default: all groups of the topic.")
    @Nullable
    String group;

    @Override
    public Integer call() {
        Matcher parts = PLACE.matcher(place);
        if (!parts.matches()) {
            throw new ParameterException(spec.commandLine(), "'" + place + "' is not TOPIC/PARTITION@OFFSET");
        }
        String topic = parts.group(1);
        try (HoldfastClient client = connect.connect()) {
            if (group != null) {
                print(client, topic, parts, group);
            } else {
                for (QueueGroup one : client.queueGroups().list(topic)) {
                    print(client, topic, parts, one.name());
                }
            }
        }
        return 0;
    }

    private static void print(HoldfastClient client, String topic, Matcher parts, String name) {
        RecordExplanation answer = client.queueGroups()
                .explain(
                        TopicPartition.of(topic, Integer.parseInt(parts.group(2))),
                        Long.parseLong(parts.group(3)),
                        name);
        Output.line("group " + name + ": "
                + answer.phase().name().replace('_', ' ').toLowerCase(Locale.ROOT)
                + (answer.deliveryCount() == 0
                        ? ""
                        : ", delivered " + answer.deliveryCount() + " times, failed " + answer.failureCount())
                + (answer.transactionalId().isEmpty() ? "" : ", held back by transaction " + answer.transactionalId()));
        answer.explanation().forEach(line -> Output.line("  " + line));
    }
}
