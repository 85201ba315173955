package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.SubscriptionSettings;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the messages of subjects. */
@Command(
        name = "subscribe",
        description = {
            "Prints the messages whose subject matches a filter, until you press Ctrl-C.",
            "",
            "If a topic stores a subject, its messages come from the log, without loss. Other messages come live, at"
                    + " most once. Standard error says when the command is subscribed, and when messages are lost."
        })
final class SubscribeCommand implements Runnable {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(
            paramLabel = "FILTER",
            arity = "1..*",
            converter = SubjectArguments.Filter.class,
            description = "A subject or a filter. " + SubjectArguments.FILTER_HELP)
    List<String> filters = List.of();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Join this live group. Each message goes to one member. Implies --live.")
    @Nullable
    String group;

    @Option(names = "--live", description = "Get all messages live, also those that a topic stores.")
    boolean live;

    @Option(
            names = "--from",
            converter = Positions.class,
            paramLabel = "POSITION",
            description = "Where to start in stored messages: earliest, latest, a time such as 2026-01-31T12:00:00Z,"
                    + " or an age such as 1h. Default: latest.")
    @Nullable
    Position from;

    @Option(names = "--last", description = "Start with the last stored message of each subject.")
    boolean last;

    @Option(
            names = {"-n", "--count"},
            description = "Stop after this many messages.")
    long count = Long.MAX_VALUE;

    @Mixin
    MessagePrinter out = new MessagePrinter();

    @Override
    public void run() {
        if (from != null && last) {
            throw new IllegalArgumentException("give --from or --last, not both");
        }
        if ((live || group != null) && (from != null || last)) {
            throw new IllegalArgumentException(
                    "--live and --group get only new messages: they cannot be combined with --from or --last");
        }
        SubscriptionSettings settings = SubscriptionSettings.builder(filters.toArray(String[]::new))
                .group(group)
                .live(live)
                .from(Objects.requireNonNullElse(from, Position.latest()))
                .lastValues(last)
                .build();
        try (UntilInterrupted interrupt = new UntilInterrupted();
                HoldfastClient client = connect.connect()) {
            new MessageLoop(out, interrupt).run(client, settings, count, message -> true);
        }
    }
}
