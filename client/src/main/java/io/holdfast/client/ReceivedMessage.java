package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.record.RecordHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message of a subscription, or the reply to a request.
 *
 * @param timestampMs time of the publisher, in milliseconds since 1970; 0 if the message has none
 * @param replyTo where the publisher expects a reply; null if it expects none
 * @param stored its place in the home of its subject; null if it was delivered live
 * @param isLastValue whether it is one of {@link SubscriptionSettings#lastValues}
 */
public record ReceivedMessage(
        String subject,
        long timestampMs,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers,
        @Nullable String replyTo,
        @Nullable RecordPosition stored,
        boolean isLastValue) {

    /** The value, decoded as UTF-8. Empty if there is no value. */
    public String text() {
        return value == null ? "" : new String(value, UTF_8);
    }
}
