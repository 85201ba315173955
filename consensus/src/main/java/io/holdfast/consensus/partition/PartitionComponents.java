package io.holdfast.consensus.partition;

import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.consumer.ConsumerGroupResources;
import io.holdfast.consensus.consumer.ConsumerGroupTable;
import io.holdfast.consensus.consumer.ReplicaConsumerGroups;
import io.holdfast.consensus.dedup.DedupTable;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.dedup.ReplicaMessageIds;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.consensus.producer.ReplicaProducers;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.queue.QueuePartition;
import io.holdfast.consensus.queue.QueueResources;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.relay.RelayTable;
import io.holdfast.consensus.relay.ReplicaRelay;
import io.holdfast.consensus.retained.RetainedTable;
import io.holdfast.consensus.schedule.PreparedRecord;
import io.holdfast.consensus.schedule.ReplicaSchedule;
import io.holdfast.consensus.schedule.ScheduleResources;
import io.holdfast.consensus.schedule.ScheduleTable;
import io.holdfast.consensus.schedule.ScheduledRecord;
import io.holdfast.consensus.session.SessionTable;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.stream.StreamTable;
import io.holdfast.consensus.subject.ReplicaSubjects;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.consensus.tier.ReplicaTier;
import io.holdfast.consensus.tier.TierTable;
import io.holdfast.consensus.timestamp.ReplicaTimestamps;
import io.holdfast.consensus.timestamp.TimestampTable;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.consensus.transaction.ReplicaTransactions;
import io.holdfast.consensus.transaction.coordinator.TransactionTable;
import io.holdfast.internal.v1.TopicRow;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The components that every partition has. Components are registered only here: the table in {@link #TABLES}, and the component's work in a
 * replica, if it has any, in {@link #of}.
 *
 * @param queues resources that the queue groups of all partitions on the node share
 * @param consumerGroups the same for consumer groups
 * @param schedules the same for scheduled records
 * @param objects downloads from the tier, for all partitions
 * @param topics finds a topic in the metadata of the node, by its id
 */
public record PartitionComponents(
        QueueResources queues,
        ConsumerGroupResources consumerGroups,
        ScheduleResources schedules,
        ObjectCache objects,
        LongFunction<@Nullable TopicRow> topics) {
    static final List<TableType<?>> TABLES = List.of(
            ProducerTable.TYPE,
            QueueTable.TYPE,
            ConsumerGroupTable.TYPE,
            ScheduleTable.TYPE,
            SessionTable.TYPE,
            DedupTable.TYPE,
            OpenTransactions.TYPE,
            RetainedTable.TYPE,
            TimestampTable.TYPE,
            RelayTable.TYPE,
            StreamTable.TYPE,
            TransactionTable.TYPE,
            TierTable.TYPE);

    List<ReplicaComponent> of(PartitionReplica replica) {
        ReplicaSubjects subjects = new ReplicaSubjects(replica.log());
        ReplicaStream stream = new ReplicaStream(
                replica,
                topics,
                TopicRole.COPY::isOf,
                Mirrors::hasNewerLog,
                () -> replica.log().mirror().getPromotedAt());
        ReplicaTier tier = new ReplicaTier(replica, objects);
        return List.<ReplicaComponent>of(
                tier,
                subjects,
                stream,
                new ReplicaProducers(replica),
                new ReplicaQueues(replica, subjects, stream, queues, () -> copied(replica)),
                new ReplicaConsumerGroups(replica, consumerGroups),
                new ReplicaSchedule(replica, schedules, (record, windowMs) -> append(replica, record, windowMs)),
                new ReplicaMessageIds(replica),
                new ReplicaTimestamps(
                        replica.log(),
                        tier.records(),
                        offset -> replica.ask(TimestampTable.TYPE, table -> table.from(offset))),
                new ReplicaRelay(replica),
                new ReplicaTransactions(replica),
                new ReplicaCompaction(replica));
    }

    private QueuePartition.Copied copied(PartitionReplica replica) {
        TopicRow topic = topics.apply(replica.group().group().topicId());
        return topic == null || topic.getMirror().getSource().isEmpty() // a topic that was only demoted is no copy
                ? new QueuePartition.Copied(0, false)
                : new QueuePartition.Copied(
                        replica.log().mirror().getPromotedAt(), Mirrors.hasNewerLog(topic.getMirror()));
    }

    private static CompletableFuture<Long> append(
            PartitionReplica replica, ScheduledRecord record, long dedupWindowMs) {
        BatchAppend.Terms terms = BatchAppend.Terms.from(record.position())
                .withRelay(replica.relay().termsOfDue(record.relay()));
        ByteBuffer batch = record.batch();
        if (record.position().isPrepared()) {
            PreparedRecord prepared = PreparedRecord.of(batch);
            batch = prepared.committed();
            if (dedupWindowMs > 0) {
                terms = terms.withIds(new BatchAppend.Ids(List.of(MessageId.of(prepared.record())), dedupWindowMs));
            }
        }
        BatchAppend append = new BatchAppend(batch, null, terms);
        return replica.writes().append(append).thenApply(AppendResult::appendTimeMs);
    }
}
