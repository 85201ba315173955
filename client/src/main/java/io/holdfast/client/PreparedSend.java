package io.holdfast.client;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Turns the result of a send into that of {@link Producer#prepare}. */
record PreparedSend(String group, ProducerRecord record, CompletableFuture<PreparedRecord> result, Warning unstored)
        implements SendCallback {
    PreparedSend(String group, ProducerRecord plain, Warning unstored) {
        this(group, plain.preparedBy(group), new CompletableFuture<>(), unstored);
    }

    @Override
    public void onCompletion(@Nullable RecordPosition position, @Nullable HoldfastException failure) {
        if (failure != null) {
            unstored.fail(result, failure);
        } else if (position == null || position.scheduleId().isEmpty()) {
            unstored.fail(
                    result,
                    new HoldfastException(
                            ErrorReason.SCHEDULE_NOT_FOUND,
                            WriteOutcome.UNKNOWN,
                            "begin again with a new message id: an earlier attempt has stored '" + record.messageId()
                                    + "', and the partition no longer knows its schedule id"));
        } else {
            Instant time = Instant.ofEpochMilli(position.appendTimeMs());
            result.complete(new PreparedRecord(position.scheduleId(), record.messageId(), group, time, record));
        }
    }
}
