package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.gateway.kafka.wire.ClientSoftware;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.OffsetSearch;
import io.holdfast.protocols.kafka.ServedPartitions;
import io.holdfast.protocols.kafka.TimedOffset;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;

/** Finds the first and the last offset of partitions that this node serves, and offsets by time. Any thread. */
public final class KafkaOffsetLookup {
    private static final short HAS_EPOCHS = 4;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long LARGEST_TIME = -3;

    private final ServedPartitions partitions;

    /** What holds for all partitions of a request. */
    private record Terms(short version, boolean uncommitted, LogEnd end) {}

    public KafkaOffsetLookup(ServedPartitions partitions) {
        this.partitions = partitions;
    }

    public CompletableFuture<ListOffsetsResponseData> listOffsets(
            RequestContext context, ListOffsetsRequestData request, short version, ClientSoftware client) {
        Terms terms = new Terms(version, KafkaFetch.isUncommitted(request.isolationLevel()), LogEnd.of(client));
        Set<TopicPartition> named = new HashSet<>();
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        List<CompletableFuture<Boolean>> lookups = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse answers = new ListOffsetsTopicResponse().setName(topic.name());
            response.topics().add(answers);

            for (ListOffsetsPartition one : topic.partitions()) {
                TopicPartition partition = TopicPartition.newBuilder()
                        .setTopic(topic.name())
                        .setPartition(one.partitionIndex())
                        .build();
                CompletableFuture<ListOffsetsPartitionResponse> lookup = named.add(partition)
                        ? answer(context, partition, one, terms)
                        : CompletableFuture.failedFuture(Refusal.invalid("name each partition only once"));
                lookups.add(lookup.exceptionally(failure ->
                                new ListOffsetsPartitionResponse().setErrorCode(KafkaErrors.ofLookup(failure)))
                        .thenApply(answer -> {
                            synchronized (answers) {
                                return answers.partitions().add(answer.setPartitionIndex(one.partitionIndex()));
                            }
                        }));
            }
        }
        return GrpcFutures.all(lookups).thenApply(ok -> response);
    }

    private CompletableFuture<ListOffsetsPartitionResponse> answer(
            RequestContext context, TopicPartition partition, ListOffsetsPartition asked, Terms terms) {
        OffsetSearch search;
        try {
            // librdkafka asks the follower from which it reads.
            boolean onlyEnds = !isSearch(asked.timestamp()) && terms.end == LogEnd.BEHIND_GAP;
            search = partitions.toSearch(context, partition, terms.uncommitted, onlyEnds);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        int epoch =
                terms.version < HAS_EPOCHS ? TopicView.NO_EPOCH : search.topic().leaderEpoch();
        ListOffsetsPartitionResponse answer = new ListOffsetsPartitionResponse();
        if (KafkaEpochs.isAhead(asked.currentLeaderEpoch(), epoch)) {
            return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.UNKNOWN_LEADER_EPOCH));
        }
        return find(search, asked.timestamp(), terms)
                .thenApply(found -> answer.setOffset(found.offset())
                        .setTimestamp(found.timeMs())
                        .setLeaderEpoch(found.offset() < 0 ? TopicView.NO_EPOCH : epoch));
    }

    private static CompletableFuture<TimedOffset> find(OffsetSearch search, long time, Terms terms) {
        if (isSearch(time)) {
            return time == LARGEST_TIME ? search.newest() : search.firstFrom(time);
        }
        return (time == EARLIEST
                        ? search.start()
                        : search.end().thenApply(end -> terms.end.shown(end, search::recordsEnd)))
                .thenApply(offset -> new TimedOffset(offset, TimedOffset.NONE.timeMs()));
    }

    private static boolean isSearch(long time) {
        return time != LATEST && time != EARLIEST;
    }
}
