package io.holdfast.protocols.pulsar;

import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.ServerError;

/** Finds and creates topics by the names that clients use. Any thread. */
record PulsarTopics(GatewayContext gateway) {
    /** Pulsar deletes whole ledgers late, and programs rely on that for seeks and readers. */
    private static final Duration KEEP_SETTLED = Duration.ofHours(4);

    /** Leaves room for the headers of the largest message. */
    private static final int RECORD_BYTES_MAX = PulsarFrame.MESSAGE_BYTES_MAX + (128 << 10);

    /** The setting with the whole name of a topic whose name in Holdfast ends with a digest. */
    private static final String LONG_NAME = "holdfast.pulsar.name";

    /** A partition, or a topic that is not partitioned. */
    record Listed(PulsarName name, long topicId) {}

    /** Of a new topic. */
    static TopicConfig config(PulsarName name, int partitions) {
        return PulsarName.ofStored(name.stored()).equals(Optional.of(name))
                ? config(partitions)
                : config(partitions).toBuilder()
                        .putKafkaSettings(LONG_NAME, name.toString())
                        .build();
    }

    /** Empty if no client of Pulsar can name the topic. */
    static Optional<PulsarName> name(TopicView topic) {
        return PulsarName.match(topic.config().getKafkaSettingsOrDefault(LONG_NAME, ""))
                .filter(name -> name.stored().equals(topic.name()))
                .or(() -> PulsarName.ofStored(topic.name()));
    }

    /** @param partitions 0 for a topic that is not partitioned */
    static TopicConfig config(int partitions) {
        return TopicConfig.newBuilder()
                .setPartitions(Math.max(1, partitions))
                .setPartitioned(partitions > 0)
                .setSettled(SettledRetention.SETTLED_RETENTION_INTEREST)
                .setKeepSettledFor(com.google.protobuf.Duration.newBuilder().setSeconds(KEEP_SETTLED.toSeconds()))
                .setMaxMessageBytes(RECORD_BYTES_MAX)
                .build();
    }

    /** 0 for a topic that is not partitioned. */
    static int partitions(TopicView topic) {
        return topic.config().getPartitioned() || topic.partitionCount() > 1 ? topic.partitionCount() : 0;
    }

    /** By the current metadata. Ignores the suffix of a partition. */
    CompletableFuture<Optional<TopicView>> find(RequestContext context, PulsarName name) {
        return gateway.catalog()
                .refreshed()
                .thenApplyAsync(
                        ok -> Optional.ofNullable(gateway.catalog().topic(context, name.stored())), gateway.executor());
    }

    /** The topic of a producer or consumer. Fails unless the name stands for exactly one of its partitions. */
    CompletableFuture<TopicView> open(RequestContext context, PulsarName name, boolean mayCreate) {
        return find(context, name).thenCompose(found -> {
            if (found.isEmpty() && mayCreate && name.index() == PulsarName.WHOLE) {
                return gateway.createIfAbsent(context, name.stored(), config(name, 0))
                        .thenCompose(ok -> open(context, name, false));
            }
            TopicView topic =
                    found.filter(view -> name.index() < partitions(view)).orElseThrow(() -> notFound(name));
            if (name.index() == PulsarName.WHOLE && partitions(topic) > 0) {
                throw PulsarError.notAllowed("create the producer or consumer again: " + name + " has partitions now");
            }
            return CompletableFuture.completedFuture(topic);
        });
    }

    static PulsarError notFound(PulsarName name) {
        return new PulsarError(ServerError.TopicNotFound, "create the topic " + name + ": it does not exist");
    }

    /** See {@link #known}. By the current metadata. */
    CompletableFuture<List<PulsarName>> list(RequestContext context, String namespace) {
        return gateway.catalog()
                .refreshed()
                .thenApplyAsync(
                        ok -> known(context, namespace, name -> true)
                                .map(Listed::name)
                                .toList(),
                        gateway.executor());
    }

    /** The topics of a namespace that the caller may see, as far as this node knows. One that is partitioned appears as its partitions. */
    Stream<Listed> known(RequestContext context, String namespace, Predicate<PulsarName> isWanted) {
        return gateway.catalog()
                .topics(context)
                .flatMap(topic -> name(topic).stream()
                        .filter(name -> name.namespace().equals(namespace) && isWanted.test(name))
                        .flatMap(name -> expanded(name, partitions(topic)))
                        .map(name -> new Listed(name, topic.id())));
    }

    private static Stream<PulsarName> expanded(PulsarName name, int partitions) {
        return partitions == 0
                ? Stream.of(name)
                : IntStream.range(0, partitions).mapToObj(name::withIndex);
    }
}
