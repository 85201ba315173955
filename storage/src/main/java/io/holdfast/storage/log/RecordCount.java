package io.holdfast.storage.log;

/**
 * The number of records in a range of offsets.
 *
 * @param isUpperBound whether some offsets were counted that may have no record
 */
public record RecordCount(long records, boolean isUpperBound) {
    public static final RecordCount NONE = exactly(0);

    public static RecordCount exactly(long records) {
        return new RecordCount(records, false);
    }

    public static RecordCount atMost(long records) {
        return new RecordCount(records, records > 0);
    }

    public RecordCount plus(RecordCount other) {
        return new RecordCount(records + other.records, isUpperBound || other.isUpperBound);
    }
}
