package io.holdfast.client;

/**
 * What a stream holds.
 *
 * @param bytes of keys, values and headers
 * @param firstOffset without records, it equals {@code endOffset}
 * @param endOffset of the next record
 */
public record StreamState(long records, long bytes, long subjects, long firstOffset, long endOffset) {}
