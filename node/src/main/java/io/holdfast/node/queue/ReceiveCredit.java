package io.holdfast.node.queue;

import io.holdfast.v1.Credit;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PollRequest;
import java.util.List;

/** The credit that the client of a Receive call has given. The call guards it. */
final class ReceiveCredit {
    private static final int RECORDS_PER_POLL_DEFAULT = 500;

    private long records;
    /** Below 0 if the last response was larger than its limit. */
    private long bytes;
    /** Clients that never give credit for bytes receive any size. */
    private boolean boundsBytes;

    void add(Credit more) {
        records = Math.min(Integer.MAX_VALUE, records + Integer.toUnsignedLong(more.getRecords()));
        boundsBytes |= more.getBytes() > 0;
        bytes = Math.min(Long.MAX_VALUE / 2, bytes) + Math.min(Long.MAX_VALUE / 2, more.getBytes());
    }

    /** Undoes {@link #sent} for one record. */
    void returned(int recordBytes) {
        records++;
        if (boundsBytes) {
            bytes += recordBytes;
        }
    }

    boolean isSpent() {
        return records == 0 || (boundsBytes && bytes <= 0);
    }

    /** The next poll. Its limits are the remaining credit and those with which the stream was opened. */
    PollRequest next(PollRequest open) {
        long recordsMax = open.getRecordsMax() == 0 ? RECORDS_PER_POLL_DEFAULT : open.getRecordsMax();
        long bytesMax = open.getBytesMax() == 0 ? QueueOperations.BYTES_DEFAULT : open.getBytesMax();
        return open.toBuilder()
                .setRecordsMax((int) Math.min(recordsMax, records))
                // Runs that do not proceed must leave credit for other keys.
                .setFollowingMax((int) Math.min(Integer.toUnsignedLong(open.getFollowingMax()), records / 2))
                .setBytesMax(boundsBytes ? Math.min(bytesMax, bytes) : bytesMax)
                .build();
    }

    void sent(List<Delivery> deliveries) {
        records -= deliveries.size();
        if (boundsBytes) {
            deliveries.forEach(delivery -> bytes -= delivery.getSerializedSize());
        }
    }
}
