package io.holdfast.storage.log;

/**
 * A frame that is written but not yet applied.
 *
 * @param payloadPosition in the segment
 */
record PendingFrame(FrameId id, Segment segment, long payloadPosition, int length) {
    long end() {
        return payloadPosition + length;
    }
}
