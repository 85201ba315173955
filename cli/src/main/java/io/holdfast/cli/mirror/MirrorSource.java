package io.holdfast.cli.mirror;

import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The cluster that a mirror copies. Methods can also throw {@link HoldfastException}. */
interface MirrorSource extends AutoCloseable {
    /**
     * What follows an offset.
     *
     * @param batches the first one can begin before {@code from}
     * @param next where to continue; -1 if the read has failed
     * @param problem of a failure; empty if {@code from} is not in the log, which the next description explains
     */
    record Chunk(TopicPartition partition, long from, List<RestoredBatch> batches, long next, String problem) {}

    /** How the identities of its topics begin. */
    String clusterId() throws IOException;

    DescribedTopics describe(TopicChoice choice, Notes notes) throws IOException;

    List<BackupCut.Offsets> offsets(Notes notes) throws IOException;

    /** The names of the consumer groups that have members. */
    Set<String> activeGroups() throws IOException;

    /** Waits briefly for records from these offsets on. One thread calls it, while another may call the other methods. */
    List<Chunk> poll(Map<TopicPartition, Long> offsets) throws InterruptedException;

    /** Null for Kafka, which has no queues, and cannot be demoted. */
    @Nullable
    HoldfastClient client();

    @Override
    void close();
}
