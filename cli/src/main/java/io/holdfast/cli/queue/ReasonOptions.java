package io.holdfast.cli.queue;

import io.holdfast.client.DeadLetterFilter;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose dead letters by their reasons. */
final class ReasonOptions {
    @Option(names = "--filter", description = "Only dead letters whose reason matches this regular expression.")
    @Nullable
    Pattern filter;

    @Option(
            names = "--reason",
            description = "Only dead letters with this whole reason, whatever its numbers: a row of 'dlq list'.")
    @Nullable
    String reason;

    DeadLetterFilter toFilter() {
        return new DeadLetterFilter(filter == null ? null : filter.pattern(), reason);
    }
}
