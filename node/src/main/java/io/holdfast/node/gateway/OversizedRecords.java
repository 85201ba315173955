package io.holdfast.node.gateway;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a record of a log that is too large for the frames of a client. The reader stops there with an error, because
 * a program would take any other message for the record, and would not notice a gap. Any thread.
 */
public final class OversizedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(OversizedRecords.class);

    /** Clients repeat a failed read without end. */
    private final Cache<String, Boolean> logged = CacheBuilder.newBuilder()
            .maximumSize(1_000)
            .expireAfterWrite(Duration.ofMinutes(1))
            .build();

    /** The gateway delivers the earlier records, and then gives this error to its client. */
    public Refusal refusal(String topic, StoredRecord stored) {
        String advice =
                "read offset " + stored.getOffset() + " of partition " + stored.getPartition() + " of topic '" + topic
                        + "' with another protocol, and move the consumer past it: the record has "
                        + stored.getRecord().getSerializedSize() + " bytes, which no frame of this client can hold";
        if (logged.asMap().putIfAbsent(advice, true) == null) {
            LOG.warn("{}", advice);
        }
        return Refusal.of(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, advice);
    }
}
