package io.holdfast.client;

import java.util.List;

/**
 * A transactional id, and the participants of its active transaction that the caller may see.
 *
 * @param partitions that have records or settlements of the transaction
 * @param consumerGroups that have offsets of the transaction
 */
public record TransactionDescription(
        TransactionStatus status, List<TopicPartition> partitions, List<String> consumerGroups) {}
