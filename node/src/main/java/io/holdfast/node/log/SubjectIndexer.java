package io.holdfast.node.log;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.subject.IndexSource;
import io.holdfast.consensus.subject.ReplicaSubjects;
import io.holdfast.consensus.subject.SubjectIndex;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.storage.log.LogSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Indexes this node's replicas of the topics that list subjects. It has a thread of its own, which works at most half of the time. */
public final class SubjectIndexer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SubjectIndexer.class);
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ClusterState state;
    private final SubjectIndex index;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = ThreadPools.daemons("subject-index").newThread(this::run);
    private @Nullable MetadataImage seen;
    private List<TopicRow> topics = List.of();

    public SubjectIndexer(ClusterState state, Path directory, BooleanSupplier isDiskFull, MetricRegistry registry) {
        this.state = state;
        this.index = new SubjectIndex(directory, System::nanoTime, isDiskFull);
        registry.register("holdfast.subjects.index.lag.records", (Gauge<Long>) index::lag);
        thread.start();
    }

    private void run() {
        try (index) {
            long restNanos;
            do {
                long started = System.nanoTime();
                boolean hasMore = round();
                restNanos = Math.max(hasMore ? 0 : ROUND_NANOS, System.nanoTime() - started);
            } while (!Uninterruptibles.awaitUninterruptibly(closed, restNanos, TimeUnit.NANOSECONDS));
        }
    }

    private boolean round() {
        try {
            boolean isComplete = !state.isLoading();
            return index.round(replicas(), isComplete);
        } catch (RuntimeException e) {
            LOG.info("could not index subjects yet: {}", e.toString());
            return false;
        }
    }

    private Map<GroupId, IndexSource> replicas() {
        MetadataImage image = state.image();
        if (image != seen) {
            seen = image;
            topics = image.topics().values().stream()
                    .filter(SubjectHomes::storesSubjects)
                    .toList();
        }
        Map<GroupId, IndexSource> sources = new HashMap<>();
        for (TopicRow topic : topics) {
            for (int partition = 0; partition < topic.getAssignmentsCount(); partition++) {
                GroupId group = GroupId.ofPartition(topic.getTopicId(), partition);
                PartitionReplica replica = state.replica(group);
                if (replica != null && replica.damage() == null) {
                    sources.put(group, new Source(replica, topic.getName()));
                }
            }
        }
        return sources;
    }

    private record Source(PartitionReplica replica, String topic) implements IndexSource {
        @Override
        public ReplicaSubjects subjects() {
            return replica.subjects();
        }

        @Override
        public long startOffset() {
            return replica.log().localStart();
        }

        @Override
        public long stableOffset() {
            return replica.stableOffset();
        }

        @Override
        public long bytesOnDisk() {
            return replica.log().bytesOnDisk();
        }

        @Override
        public LogSlice look(long offset, long untilOffset, int bytesMax) throws IOException {
            return replica.log().look(offset, untilOffset, bytesMax);
        }
    }

    /** Lets the current step finish, because an interrupt would close the file that is being read. */
    @Override
    public void close() {
        closed.countDown();
        index.stop();
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
