package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Exchange;

/**
 * The limit of the delay with which the relay takes a stored record to bound queues. The relay cannot refuse a record, so its write is
 * refused. Any thread.
 */
public final class RelayedDelays {
    private RelayedDelays() {}

    /** @throws Refusal if the delay is too long, and a bound queue can obey it */
    public static void check(MetadataImage image, LogRecord record) {
        if (record.headers().stream().noneMatch(header -> isDelay(header.name()))) {
            return;
        }
        BrokerMessage message = MessageRecords.toMessage(RecordConversion.toApi(record), "");
        String header = message.delayHeader();
        if (message.delayMs() > BrokerMessage.RELAYED_DELAY_MAX.toMillis()
                && isObeyed(image.namespaces().root(), header)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_INVALID_BATCH,
                    "set " + header + " to at most " + BrokerMessage.RELAYED_DELAY_MAX.toDays()
                            + " days, in milliseconds");
        }
    }

    /** The name can have an escape prefix. */
    private static boolean isDelay(String header) {
        return header.endsWith(BrokerMessage.EXCHANGE_DELAY) || header.endsWith(BrokerMessage.DELAY);
    }

    private static boolean isObeyed(Namespace root, String header) {
        return !root.bindingsFrom(Namespace.SUBJECTS).isEmpty()
                && (header.equals(BrokerMessage.DELAY)
                        || root.exchanges().values().stream().anyMatch(Exchange::getDelayed));
    }
}
