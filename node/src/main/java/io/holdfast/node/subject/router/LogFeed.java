package io.holdfast.node.subject.router;

import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.partition.NewRecords;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Gives live subscribers the records that are written to topics. Each replica reports what it has appended as the leader ({@link
 * NewRecords}), so the feed need not follow leaders, hibernation or new partitions. In memory only; any thread.
 */
final class LogFeed implements NewRecords.Watcher, AutoCloseable {
    private final ClusterState state;
    private final LiveBus bus;
    private final Consumer<PartitionReplica> relay;
    private final RouterMetrics metrics;
    private final Executor executor;
    private final LongSupplier nanos;
    private final WantedTopics wanted;
    private final Map<PartitionReplica, PartitionFeed> feeds = new ConcurrentHashMap<>();

    LogFeed(
            ClusterState state,
            LiveBus bus,
            Consumer<PartitionReplica> relay,
            RouterMetrics metrics,
            Executor executor,
            LongSupplier nanos) {
        this.state = state;
        this.bus = bus;
        this.relay = relay;
        this.metrics = metrics;
        this.executor = executor;
        this.nanos = nanos;
        wanted = new WantedTopics(state::image, bus, nanos);
        bus.watchLogs(wanted);
        state.watchRecords(this);
    }

    @Override
    public boolean watches(long topicId) {
        return wanted.isWanted(topicId);
    }

    @Override
    public void appended(PartitionReplica replica, long fromOffset, long untilOffset) {
        feeds.computeIfAbsent(
                        replica, key -> new PartitionFeed(new ReplicaSource(key), metrics.skipped, executor, nanos))
                .add(fromOffset, untilOffset);
    }

    @Override
    public void appendedForRelay(PartitionReplica replica) {
        relay.accept(replica);
    }

    void forgetRemovedReplicas() {
        feeds.keySet().removeIf(replica -> state.replica(replica.group().group()) != replica);
    }

    /** The subject of a record may have another home by now, or none. */
    private void deliver(long topicId, LogRecord record) {
        TopicRow topic = state.image().topic(topicId);
        Subject subject = topic == null ? null : RecordSubjects.of(record, topic.getName());
        Home home = subject == null ? null : state.image().homes().of(subject);
        if (subject != null && home != null && home.topic().getTopicId() == topicId) {
            metrics.fed.inc();
            bus.publish(
                    new LiveMessage(
                            subject,
                            RecordSubjects.replyTo(record.headers()),
                            RecordSubjects.without(record),
                            home.topic().getName(),
                            home.isByName() ? Origin.LOG_BY_NAME : Origin.LOG),
                    null);
        }
    }

    @Override
    public void close() {
        state.watchRecords(null);
    }

    private final class ReplicaSource implements PartitionFeed.Source {

        private final PartitionReplica replica;

        ReplicaSource(PartitionReplica replica) {
            this.replica = replica;
        }

        @Override
        public long stableOffset() {
            return replica.stableOffset();
        }

        @Override
        public void whenReadable(long offset, Runnable wake) {
            replica.whenReadable(offset, wake);
        }

        @Override
        public long deliver(long from, long until) {
            long topicId = replica.group().group().topicId();
            return ReplicaRecords.read(replica, from, until, (record, offset) -> LogFeed.this.deliver(topicId, record));
        }
    }
}
