package io.holdfast.protocols.kafka;

/** The offset of a record and its timestamp in ms. */
public record TimedOffset(long offset, long timeMs) {
    /** There is no such record. */
    public static final TimedOffset NONE = new TimedOffset(-1, -1);
}
