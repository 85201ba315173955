package io.holdfast.consensus.tier;

import io.holdfast.internal.v1.TierObject;
import io.holdfast.storage.tier.ObjectFile;
import io.holdfast.storage.tier.ObjectRange;

/** Translates between an object and its row. */
public final class ObjectRows {
    private ObjectRows() {}

    /** @param fromOffset at which the file was begun */
    public static TierObject of(ObjectFile object, long fromOffset) {
        return TierObject.newBuilder()
                .setName(object.index().name())
                .setFromOffset(fromOffset)
                .setUntilOffset(object.untilOffset())
                .setBytes(object.bytes())
                .setIndexBytes(object.index().bytes())
                .setIndexCrc(object.index().crc())
                .setRecords(object.records())
                .setRecordsEnd(object.recordsEnd())
                .setFirstAppendMs(object.firstAppendMs())
                .setLastAppendMs(object.lastAppendMs())
                .setMaxTimestampMs(object.maxTimestampMs())
                .build();
    }

    /** The index is at the end, so its download also proves that the object exists and is complete. */
    public static ObjectRange index(TierObject row) {
        return new ObjectRange(
                row.getName(), row.getBytes() - row.getIndexBytes(), row.getIndexBytes(), row.getIndexCrc());
    }
}
