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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.ServerError;

/** Finds and creates topics by the names that clients use. Any thread. */
record PulsarTopics(GatewayContext gateway) {
    /** Pulsar deletes whole ledgers late, and programs rely on that for seeks and readers. */
    private static final Duration KEEP_SETTLED = Duration.ofHours(4);

    /** Leaves room for the headers of the largest message. */
    private static final int RECORD_BYTES_MAX = PulsarFrame.MESSAGE_BYTES_MAX + (128 << 10);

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
                return gateway.createIfAbsent(context, name.stored(), config(0))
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

    /** The topics of a namespace that the caller may see. One that is partitioned appears as its partitions. */
    CompletableFuture<List<PulsarName>> list(RequestContext context, String namespace) {
        return gateway.catalog()
                .refreshed()
                .thenApplyAsync(
                        ok -> gateway.catalog()
                                .topics(context)
                                .flatMap(
                                        topic -> PulsarName.ofStored(topic.name())
                                                .filter(name -> name.namespace().equals(namespace))
                                                .stream()
                                                .flatMap(name -> expanded(name, partitions(topic))))
                                .toList(),
                        gateway.executor());
    }

    private static Stream<PulsarName> expanded(PulsarName name, int partitions) {
        return partitions == 0
                ? Stream.of(name)
                : IntStream.range(0, partitions).mapToObj(name::withIndex);
    }
}
