package io.holdfast.node.gateway.kafka.group;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.consumer.CoordinatedGroups;
import io.holdfast.node.consumer.GroupNames;
import io.holdfast.node.consumer.GroupOffsets;
import io.holdfast.node.consumer.GroupOffsets.Committed;
import io.holdfast.node.consumer.GroupOffsets.Place;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.jspecify.annotations.Nullable;

/** The committed offsets of the groups of Kafka's consumers: those of the consumer groups of the same names. Any thread. */
public final class KafkaOffsets {
    private static final short SEVERAL_GROUPS = 8;
    /** Before this version, a response has no error of its own: only its partitions have. */
    private static final short ERROR_OF_GROUP = 2;

    private final NodeContext node;
    private final GroupOffsets offsets;
    private final KafkaGroups groups;
    private final CoordinatedGroups coordinated;
    private final KafkaMembers members;
    private final OrderedRounds<Map<Place, Short>> commits;

    public KafkaOffsets(
            NodeContext node,
            GroupOffsets offsets,
            KafkaGroups groups,
            CoordinatedGroups coordinated,
            KafkaMembers members) {
        this.node = node;
        this.offsets = offsets;
        this.groups = groups;
        this.coordinated = coordinated;
        this.members = members;
        this.commits = new OrderedRounds<>(node.executor());
    }

    /** Commits take effect in the order of their requests. Those that arrive while others are written share a Raft entry. */
    public CompletableFuture<OffsetCommitResponseData> commit(RequestContext context, OffsetCommitRequestData request) {
        return commits.run(request.groupId(), () -> write(context, request))
                .thenApply(errors -> committed(context, request, errors));
    }

    /** Completes with a code for each partition that exists. Does not fail. */
    private CompletableFuture<Map<Place, Short>> write(RequestContext context, OffsetCommitRequestData request) {
        Map<Place, Committed> committed = new HashMap<>();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            TopicRow row = mayRead(context, topic.name()) ? node.state().image().topic(topic.name()) : null;
            for (OffsetCommitRequestPartition one : topic.partitions()) {
                if (row != null
                        && one.partitionIndex() >= 0
                        && one.partitionIndex() < row.getAssignmentsCount()
                        && check(one) == KafkaErrors.NONE) {
                    committed.put(
                            new Place(row.getTopicId(), one.partitionIndex()),
                            new Committed(one.committedOffset(), metadata(one), one.committedLeaderEpoch()));
                }
            }
        }
        Set<String> known = coordinated.members(request.groupId());
        short refusal = known.isEmpty()
                ? groups.mayCommit(context, request)
                : known.contains(request.memberId())
                        ? groups.refusal(context, "CommitOffsets", request.groupId())
                        : KafkaErrors.UNKNOWN_MEMBER_ID;
        if (refusal != KafkaErrors.NONE || committed.isEmpty()) {
            return CompletableFuture.completedFuture(all(committed, refusal));
        }
        return (known.isEmpty()
                        ? offsets.commit(context, request.groupId(), committed)
                                .thenApply(ok -> all(committed, KafkaErrors.NONE))
                        : writeOfMember(context, request, committed))
                .exceptionally(failure -> all(committed, KafkaErrors.ofGroup(failure)));
    }

    private static short check(OffsetCommitRequestPartition asked) {
        try {
            GroupNames.checkMetadata(metadata(asked));
            return KafkaErrors.NONE;
        } catch (Refusal e) {
            return KafkaErrors.OFFSET_METADATA_TOO_LARGE;
        }
    }

    private static String metadata(OffsetCommitRequestPartition asked) {
        return Objects.requireNonNullElse(asked.committedMetadata(), "");
    }

    private static Map<Place, Short> all(Map<Place, Committed> places, short error) {
        Map<Place, Short> errors = new HashMap<>();
        places.keySet().forEach(place -> errors.put(place, error));
        return errors;
    }

    private CompletableFuture<Map<Place, Short>> writeOfMember(
            RequestContext context, OffsetCommitRequestData request, Map<Place, Committed> committed) {
        String group = request.groupId();
        String member = request.memberId();
        Map<Place, Short> errors = all(committed, KafkaErrors.NONE);
        Map<Place, Committed> counting = new HashMap<>(committed);
        // An operator has set these offsets after the member read them.
        counting.keySet().removeIf(place -> members.isRestarting(group, member, place));
        committed.forEach((place, one) -> {
            if (one.offset() < 0) {
                errors.put(place, KafkaErrors.INVALID_REQUEST);
                counting.remove(place);
            }
        });
        if (counting.isEmpty()) {
            return CompletableFuture.completedFuture(errors);
        }
        return coordinated
                .commit(context, group, member, request.generationIdOrMemberEpoch(), counting)
                .thenApply(results -> {
                    results.forEach((place, isCommitted) ->
                            errors.put(place, isCommitted ? KafkaErrors.NONE : KafkaErrors.STALE_MEMBER_EPOCH));
                    return errors;
                });
    }

    private boolean mayRead(RequestContext context, String topic) {
        return coordinated.access().mayRead(context, topic);
    }

    private OffsetCommitResponseData committed(
            RequestContext context, OffsetCommitRequestData request, Map<Place, Short> errors) {
        OffsetCommitResponseData response = new OffsetCommitResponseData();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            boolean mayRead = coordinated.access().permitsRead(context, "CommitOffsets", topic.name());
            TopicRow row = node.state().image().topic(topic.name());
            OffsetCommitResponseTopic answers = new OffsetCommitResponseTopic().setName(topic.name());
            response.topics().add(answers);
            for (OffsetCommitRequestPartition one : topic.partitions()) {
                Place place = new Place(row == null ? 0 : row.getTopicId(), one.partitionIndex());
                short invalid = check(one);
                answers.partitions()
                        .add(new OffsetCommitResponsePartition()
                                .setPartitionIndex(one.partitionIndex())
                                .setErrorCode(
                                        !mayRead
                                                ? KafkaErrors.TOPIC_AUTHORIZATION_FAILED
                                                : invalid != KafkaErrors.NONE
                                                        ? invalid
                                                        : errors.getOrDefault(
                                                                place, KafkaErrors.UNKNOWN_TOPIC_OR_PARTITION)));
            }
        }
        return response;
    }

    public CompletableFuture<OffsetFetchResponseData> fetch(
            RequestContext context, OffsetFetchRequestData request, short version) {
        if (version >= SEVERAL_GROUPS) {
            return GrpcFutures.all(request.groups().stream()
                            .map(group -> fetch(context, group))
                            .toList())
                    .thenApply(all -> new OffsetFetchResponseData().setGroups(new ArrayList<>(all)));
        }
        OffsetFetchRequestGroup only = new OffsetFetchRequestGroup().setGroupId(request.groupId());
        only.setTopics(
                request.topics() == null
                        ? null
                        : request.topics().stream()
                                .map(one -> new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                        .setName(one.name())
                                        .setPartitionIndexes(one.partitionIndexes()))
                                .toList());
        return fetch(context, only)
                .thenApply(found -> version < ERROR_OF_GROUP ? withErrorInPartitions(only, found) : found)
                .thenApply(found -> new OffsetFetchResponseData()
                        .setErrorCode(found.errorCode())
                        .setTopics(found.topics().stream()
                                .map(topic -> new OffsetFetchResponseTopic()
                                        .setName(topic.name())
                                        .setPartitions(topic.partitions().stream()
                                                .map(one -> new OffsetFetchResponsePartition()
                                                        .setPartitionIndex(one.partitionIndex())
                                                        .setCommittedOffset(one.committedOffset())
                                                        .setCommittedLeaderEpoch(one.committedLeaderEpoch())
                                                        .setErrorCode(one.errorCode())
                                                        .setMetadata(one.metadata()))
                                                .toList()))
                                .toList()));
    }

    /** Without an error, a client would conclude that there is no committed offset, and skip records. */
    private static OffsetFetchResponseGroup withErrorInPartitions(
            OffsetFetchRequestGroup request, OffsetFetchResponseGroup found) {
        return found.errorCode() == KafkaErrors.NONE || request.topics() == null
                ? found
                : new OffsetFetchResponseGroup()
                        .setTopics(request.topics().stream()
                                .map(topic -> failed(topic, found.errorCode()))
                                .toList());
    }

    private static OffsetFetchResponseTopics failed(
            OffsetFetchRequestData.OffsetFetchRequestTopics topic, short error) {
        return new OffsetFetchResponseTopics()
                .setName(topic.name())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(one -> partition(one, null).setErrorCode(error))
                        .toList());
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(RequestContext context, OffsetFetchRequestGroup request) {
        OffsetFetchResponseGroup response = new OffsetFetchResponseGroup().setGroupId(request.groupId());
        return offsets.committed(context, request.groupId()).handle((known, failure) -> {
            if (failure != null) {
                return response.setErrorCode(KafkaErrors.ofGroup(failure));
            }
            if (request.topics() == null) { // all that there are
                Map<Long, OffsetFetchResponseTopics> topics = new HashMap<>();
                known.forEach((place, offset) -> {
                    TopicRow row = node.state().image().topic(place.topicId());
                    if (row != null && coordinated.access().maySeeTopic(context, row.getName())) {
                        topics.computeIfAbsent(
                                        place.topicId(), id -> new OffsetFetchResponseTopics().setName(row.getName()))
                                .partitions()
                                .add(partition(place.partition(), offset));
                    }
                });
                return response.setTopics(new ArrayList<>(topics.values()));
            }
            request.topics().forEach(topic -> {
                if (!coordinated.access().permitsPosition(context, "DescribeConsumerGroup", topic.name())) {
                    response.topics().add(failed(topic, KafkaErrors.TOPIC_AUTHORIZATION_FAILED));
                    return;
                }
                TopicRow row = node.state().image().topic(topic.name());
                long id = row == null ? 0 : row.getTopicId();
                response.topics()
                        .add(new OffsetFetchResponseTopics()
                                .setName(topic.name())
                                .setPartitions(topic.partitionIndexes().stream()
                                        .map(one -> partition(one, known.get(new Place(id, one))))
                                        .toList()));
            });
            return response;
        });
    }

    /** @param committed null for nothing */
    private static OffsetFetchResponsePartitions partition(int partition, @Nullable Committed committed) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(committed == null ? -1 : committed.offset())
                .setCommittedLeaderEpoch(committed == null ? -1 : committed.leaderEpoch())
                .setMetadata(committed == null ? "" : committed.metadata());
    }
}
