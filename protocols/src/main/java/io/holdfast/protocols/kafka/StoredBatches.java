package io.holdfast.protocols.kafka;

import java.nio.ByteBuffer;

/**
 * The batches that were read for a Kafka fetch.
 *
 * @param bytes batches without gaps, valid until the {@link ResponseMemory} of the read is closed. No other reader has them
 * @param nextOffset where the reader continues
 */
public record StoredBatches(ByteBuffer bytes, long nextOffset) {}
