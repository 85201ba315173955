package io.holdfast.cli.copy;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.StoredBatches;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.RecordBatch;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Finds the commits of prepared records in the log of a topic. */
public record PreparedCommits(HoldfastClient cluster, Topic topic) {
    private static final int READ_BYTES = 1 << 20;

    /** Different leaders can have stamped the prepare and the commit. */
    public static final long CLOCKS_APART_MS = 300_000;

    /**
     * For a read-only topic whose log is newer than its schedule. Removes the prepared records that the log has, or their producers would
     * commit them again.
     */
    public void removeCommitted() {
        undecided().rowMap().forEach((partition, ids) -> {
            List<String> committed =
                    find(partition, ids.keySet()).stream().map(ids::get).toList();
            ScheduleCopy.cancelIds(cluster, topic.name(), committed);
        });
    }

    /** The schedule ids of the prepared records, by partition and identity. */
    public Table<Integer, PreparedIdentity, String> undecided() {
        Table<Integer, PreparedIdentity, String> ids = HashBasedTable.create();
        Pages.prepared(cluster, topic)
                .forEach(one -> PreparedIdentity.of(one.record())
                        .ifPresent(identity -> ids.put(partition(one), identity, one.id())));
        return ids;
    }

    public static int partition(PreparedRecord listed) {
        return Objects.requireNonNull(listed.record().partition());
    }

    /** Those of the records that the partition's log has. Reads it from the time of the oldest one. */
    public Set<PreparedIdentity> find(int number, Set<PreparedIdentity> wanted) {
        Set<PreparedIdentity> found = new HashSet<>();
        if (wanted.isEmpty()) {
            return found;
        }
        TopicPartition partition = new TopicPartition(topic.name(), number, topic.id());
        long oldestMs =
                wanted.stream().mapToLong(PreparedIdentity::preparedMs).min().orElseThrow();
        long end = cluster.topics().offset(partition, Position.latest());
        long next = cluster.topics()
                .offset(partition, Position.time(Instant.ofEpochMilli(Math.max(0, oldestMs - CLOCKS_APART_MS))));
        while (next < end && found.size() < wanted.size()) {
            StoredBatches read = cluster.backups().read(partition, next, end, READ_BYTES);
            read.batches()
                    .forEach(batch -> new RecordBatch(batch.bytes())
                            .forEachStored(
                                    0,
                                    (delta, record) -> PreparedIdentity.of(
                                                    record.key(), record.value(), record.headers())
                                            .filter(wanted::contains)
                                            .ifPresent(found::add)));
            next = read.nextOffset();
        }
        return found;
    }
}
