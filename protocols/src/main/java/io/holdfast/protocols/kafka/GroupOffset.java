package io.holdfast.protocols.kafka;

/**
 * The offset that a Kafka consumer group commits for a partition.
 *
 * @param offset negative to forget what was committed before
 * @param metadata text that the client stores with the offset; empty for none
 * @param leaderEpoch of the record before the offset, as the client names it; negative for none
 */
public record GroupOffset(long offset, String metadata, int leaderEpoch) {}
