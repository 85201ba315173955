package io.holdfast.chaos.gateway;

import java.time.Duration;
import java.util.List;

/**
 * One connection of one user, in one protocol. Each method sends the protocol's request for an operation, and does not repeat it after a
 * limit. Topics have one partition unless a method says otherwise. A method throws {@link Refused} if the node refuses. One thread.
 *
 * <p>A new gateway implements this interface, and adds a line to {@link Protocol}. The tests of an operation that its protocol lacks
 * leave the protocol out of their arguments, because a skipped test fails CI.
 */
interface Gateway extends AutoCloseable {
    /** A member of a consumer group that owns the partition of a topic. */
    record Member(String group, String topic, String id, long epoch) {}

    /** The transaction that a transactional id has or begins next. */
    record Transaction(String id, long producerId, int epoch) {}

    void createTopic(String topic, int partitions);

    int partitions(String topic);

    List<String> topics();

    void growTopic(String topic, int partitions);

    void retainFor(String topic, Duration time);

    void trim(String topic, long beforeOffset);

    void deleteTopic(String topic);

    void publish(String topic, String value);

    /** From the first offset on. */
    List<String> read(String topic);

    long endOffset(String topic);

    Member join(String group, String topic);

    void commit(Member member, long offset);

    long committed(String group, String topic);

    void deleteGroup(String group);

    List<String> lease(String topic, String group);

    /** The first offset that a queue group has not settled. */
    long floor(String topic, String group);

    void seekQueue(String topic, String group, long offset);

    void deleteQueue(String topic, String group);

    Transaction openTransactionalId(String id);

    void publishIn(Transaction transaction, String topic, String value);

    void commitTransaction(Transaction transaction);

    void abortTransaction(Transaction transaction);

    boolean hasOpenTransaction(String id);

    void setPassword(String user, String password);

    void limitPublishRate(String user, long bytesPerSecond);

    void grantConsume(String user, String topic);

    void revokeConsume(String user, String topic);

    @Override
    void close();
}
