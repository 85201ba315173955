package io.holdfast.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Turns the result of a send into that of {@link Producer#prepare}. */
record PreparedSend(String group, ProducerRecord record, SendFuture<PreparedRecord> result)
        implements SendFuture.Completer {
    @Override
    public void onCompletion(@Nullable RecordPosition position, @Nullable HoldfastException failure) {
        if (failure != null) {
            result.fail(failure);
        } else if (position == null || position.scheduleId().isEmpty()) {
            result.fail(new HoldfastException(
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
