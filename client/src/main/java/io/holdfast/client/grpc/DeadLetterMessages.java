package io.holdfast.client.grpc;

import io.holdfast.client.DeadLetterCounts;
import io.holdfast.client.DeadLetterFilter;
import io.holdfast.client.RedriveCounts;
import io.holdfast.v1.CountDeadLettersResponse;
import io.holdfast.v1.ItemError;
import java.util.Objects;

/** Converts the messages of DeadLetterService. */
public final class DeadLetterMessages {
    private DeadLetterMessages() {}

    /** A filter for a request. */
    public static io.holdfast.v1.DeadLetterFilter toProto(DeadLetterFilter filter) {
        io.holdfast.v1.DeadLetterFilter.Builder message =
                io.holdfast.v1.DeadLetterFilter.newBuilder().setRegex(Objects.requireNonNullElse(filter.regex(), ""));
        return filter.reason() == null
                ? message.build()
                : message.setReason(filter.reason()).build();
    }

    /** The result of the last call of a count. */
    public static DeadLetterCounts fromProto(CountDeadLettersResponse response) {
        return new DeadLetterCounts(
                response.getDeadLetterTopic(),
                response.getCounts().getReasonsList().stream()
                        .map(row -> new DeadLetterCounts.Reason(
                                row.getPattern(),
                                row.getReason(),
                                row.getLetters(),
                                CommonMessages.fromProto(row.getFirst()),
                                CommonMessages.fromProto(row.getLast())))
                        .toList(),
                response.getCounts().getOtherLetters());
    }

    /** The counts of one page. */
    public static RedriveCounts fromProto(io.holdfast.v1.RedriveCounts counts, ItemError error) {
        return new RedriveCounts(
                counts.getRedriven(),
                counts.getRedrivenBefore(),
                counts.getGone(),
                counts.getUnknown(),
                counts.getFailed(),
                CommonMessages.ifFailed(counts.getFailed() > 0, error));
    }
}
