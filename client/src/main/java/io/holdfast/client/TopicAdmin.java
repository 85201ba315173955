package io.holdfast.client;

import com.google.protobuf.FieldMask;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.TopicMessages;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.GetRoutesRequest;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.ListTopicsResponse;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.TrimTopicRequest;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates, describes, changes and deletes topics. Methods block, try other nodes if one does not answer, and throw {@link
 * HoldfastException}. Thread-safe.
 */
public final class TopicAdmin {
    private final UnaryCalls calls;
    private final OffsetLookup lookup;

    TopicAdmin(UnaryCalls calls) {
        this.calls = calls;
        this.lookup = new OffsetLookup(calls);
    }

    /**
     * Creates a topic. Returns when its partitions accept records.
     *
     * @param partitions 0 for 1
     * @param replicas 0 for 3, or for 1 until the cluster has three nodes
     * @throws HoldfastException TOPIC_EXISTS if there is a topic with this name
     */
    public Topic create(String name, int partitions, int replicas) {
        return create(
                name,
                TopicConfig.builder().partitions(partitions).replicas(replicas).build());
    }

    /**
     * Creates a topic. Returns when its partitions accept records.
     *
     * @param name 1 to 249 characters of a-z A-Z 0-9 . _ -
     * @throws HoldfastException TOPIC_EXISTS if there is a topic with this name
     */
    public Topic create(String name, TopicConfig config) {
        return create(CreateTopicRequest.newBuilder()
                .setName(name)
                .setConfig(TopicMessages.toProto(config))
                .build());
    }

    /** Checks a configuration and returns what {@link #create(String, TopicConfig)} would create. Creates nothing. */
    public Topic validate(String name, TopicConfig config) {
        return create(CreateTopicRequest.newBuilder()
                .setName(name)
                .setConfig(TopicMessages.toProto(config))
                .setPlanOnly(true)
                .build());
    }

    Topic create(CreateTopicRequest request) {
        return TopicMessages.fromProto(
                calls.once(TopicServiceGrpc::newBlockingStub, service -> service.createTopic(request))
                        .getTopic());
    }

    /**
     * Changes some settings of a topic and leaves the others as they are: {@code update("orders", config ->
     * config.retainFor(Duration.ofDays(7)))}. It makes all changes, or none.
     */
    public Topic update(String name, Consumer<TopicConfig.Builder> change) {
        return update(name, change, false);
    }

    /**
     * Like {@link #update(String, Consumer)}, but also adds partitions to a topic with {@link Partitioner#KAFKA} that has had records. Most
     * keys then leave their older records behind: they lose their order, and compaction keeps their old values.
     */
    public Topic updateMovingKeys(String name, Consumer<TopicConfig.Builder> change) {
        return update(name, change, true);
    }

    private Topic update(String name, Consumer<TopicConfig.Builder> change, boolean moveKeys) {
        while (true) {
            Topic before = get(name, true);
            TopicConfig.Builder config = before.config().toBuilder();
            change.accept(config);
            try {
                return update(before, config.build(), moveKeys);
            } catch (HoldfastException e) {
                if (e.reason() != ErrorReason.VERSION_MISMATCH) {
                    throw e;
                }
                // Another change was faster. Apply this one to its result.
            }
        }
    }

    private Topic update(Topic before, TopicConfig config, boolean moveKeys) {
        io.holdfast.v1.TopicConfig wanted = TopicMessages.toProto(config);
        FieldMask changed = TopicMessages.difference(TopicMessages.toProto(before.config()), wanted);
        return changed.getPathsCount() == 0
                ? before
                : update(UpdateTopicRequest.newBuilder()
                        .setName(before.name())
                        .setExpectedVersion(before.version())
                        .setConfig(wanted)
                        .setUpdateMask(changed)
                        .setMoveKeys(moveKeys)
                        .build());
    }

    /**
     * Replaces the configuration of a topic. If it keeps fewer records than before, others are deleted within seconds. Replicas are created
     * or deleted in the background. See {@link Partitioner} for the keys of new partitions.
     *
     * @param config must not have fewer partitions than before. 0 keeps the number of partitions
     */
    public Topic update(String name, TopicConfig config) {
        return update(replacement(name, config).build());
    }

    /** Throws what {@link #update(String, TopicConfig)} would throw, and changes nothing. */
    public void validateUpdate(String name, TopicConfig config) {
        update(replacement(name, config).setPlanOnly(true).build());
    }

    private static UpdateTopicRequest.Builder replacement(String name, TopicConfig config) {
        return UpdateTopicRequest.newBuilder()
                .setName(name)
                .setConfig(TopicMessages.toProto(config))
                .setUpdateMask(TopicMessages.allSettings(config));
    }

    private Topic update(UpdateTopicRequest request) {
        return TopicMessages.fromProto(
                calls.repeat(TopicServiceGrpc::newBlockingStub, service -> service.updateTopic(request))
                        .getTopic());
    }

    /**
     * The topic with this name, as the node that answers knows it.
     *
     * @throws HoldfastException TOPIC_NOT_FOUND if there is no topic with this name
     */
    public Topic get(String name) {
        return get(name, false);
    }

    /** @param linearizable whether the answer must include every earlier change */
    Topic get(String name, boolean linearizable) {
        GetTopicRequest request = GetTopicRequest.newBuilder()
                .setName(name)
                .setLinearizable(linearizable)
                .build();
        return TopicMessages.fromProto(
                calls.repeat(TopicServiceGrpc::newBlockingStub, service -> service.getTopic(request))
                        .getTopic());
    }

    /** All topics, by name. */
    public List<Topic> list() {
        return list("");
    }

    /** All topics whose name starts with the prefix, by name. */
    public List<Topic> list(String prefix) {
        return list(prefix, false);
    }

    List<Topic> list(String prefix, boolean linearizable) {
        return rows(prefix, linearizable).map(TopicMessages::fromProto).toList();
    }

    Stream<io.holdfast.v1.Topic> rows(String prefix, boolean linearizable) {
        ListTopicsRequest.Builder request =
                ListTopicsRequest.newBuilder().setPrefix(prefix).setLinearizable(linearizable);
        return calls.pages(
                        TopicServiceGrpc::newBlockingStub,
                        (service, token) ->
                                service.listTopics(request.setPageToken(token).build()),
                        ListTopicsResponse::getNextPageToken)
                .flatMap(page -> page.getTopicsList().stream());
    }

    /** Deletes the topic and all its records. This cannot be undone. */
    public void delete(String name) {
        delete(name, 0);
    }

    /** Like {@link #delete(String)}, but fails if a newer topic has the name. The id 0 stands for any topic. */
    public void delete(String name, long id) {
        DeleteTopicRequest request =
                DeleteTopicRequest.newBuilder().setName(name).setTopicId(id).build();
        calls.once(TopicServiceGrpc::newBlockingStub, service -> service.deleteTopic(request));
    }

    /**
     * Deletes the records of a partition before an offset. This cannot be undone.
     *
     * @return the first offset that is kept now
     */
    public long trim(TopicPartition partition, long beforeOffset) {
        TrimTopicRequest request = TrimTopicRequest.newBuilder()
                .setPartition(CommonMessages.toProto(partition))
                .setBeforeOffset(beforeOffset)
                .build();
        return calls.repeat(TopicServiceGrpc::newBlockingStub, service -> service.trimTopic(request))
                .getLogStartOffset();
    }

    /** Where the partitions of a topic are, in order; none if the topic does not exist. */
    public List<PartitionDescription> partitions(String topic) {
        return partitions(List.of(topic));
    }

    /** Where the partitions of these topics are; topics that do not exist are left out. */
    public List<PartitionDescription> partitions(Collection<String> topics) {
        if (topics.isEmpty()) {
            return List.of(); // an empty request would return all topics
        }
        GetRoutesRequest request =
                GetRoutesRequest.newBuilder().addAllTopics(topics).build();
        return calls
                .repeat(RouteServiceGrpc::newBlockingStub, service -> service.getRoutes(request))
                .getRoutesList()
                .stream()
                .map(TopicMessages::fromProto)
                .toList();
    }

    /** The offset of a position in each partition of a topic, in order. */
    public List<Long> offsets(String topic, Position at) {
        Topic found = get(topic, true);
        return offsets(
                IntStream.range(0, found.config().partitions())
                        .mapToObj(partition -> new TopicPartition(topic, partition, found.id()))
                        .toList(),
                at);
    }

    /** The offset of a position in each of these partitions, in order. */
    public List<Long> offsets(List<TopicPartition> partitions, Position at) {
        return lookup.offsets(partitions, at);
    }

    /** The offset of a position in a partition. */
    public long offset(TopicPartition partition, Position at) {
        return lookup.offset(partition, at);
    }

    /** The offset of the last committed record that a partition has; empty if it has none. */
    public OptionalLong lastOffset(TopicPartition partition) {
        return lookup.last(partition);
    }

    /** How many records these partitions have before a position. For a large compacted log, it can be an upper bound. */
    public long countBefore(List<TopicPartition> partitions, Position at) {
        return lookup.countBefore(partitions, at);
    }
}
