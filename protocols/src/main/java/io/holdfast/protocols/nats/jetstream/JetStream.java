package io.holdfast.protocols.nats.jetstream;

import com.google.common.cache.CacheBuilder;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayReader;
import io.holdfast.node.gateway.GatewayReaders;
import io.holdfast.node.gateway.ReconnectAnswers;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the clients of JetStream on one node share. Any thread. */
public final class JetStream implements AutoCloseable {
    private static final int CACHED_BYTES_MAX = 1 << 20;

    final GatewayContext gateway;
    final Catalog catalog;
    final GatewayReaders readers;
    final Advisories advisories;
    private final Supplier<RequestContext> ownContexts;
    final AtomicLong requests = new AtomicLong();
    final AtomicLong errors = new AtomicLong();

    /** By the identity of the settings in the metadata. */
    private final Map<MessageLite, Object> parsed = CacheBuilder.newBuilder()
            .weakKeys()
            .concurrencyLevel(1)
            .maximumWeight(CACHED_BYTES_MAX)
            .<MessageLite, Object>weigher((config, declared) -> config.getSerializedSize())
            .build()
            .asMap();

    /** @param ownContexts of the node itself, which publishes the advisories */
    public JetStream(GatewayContext gateway, GatewayReaders readers, Supplier<RequestContext> ownContexts) {
        this.readers = readers;
        this.ownContexts = ownContexts;
        this.gateway = gateway;
        catalog = gateway.catalog();
        advisories = new Advisories(gateway, ownContexts);
    }

    /** Whether it is the subject of a request, an acknowledgement or flow control. Some of these have wildcards. */
    public static boolean serves(String subject) {
        return subject.startsWith("$JS.")
                && (subject.startsWith(JetStreamSession.API)
                        || subject.startsWith(ConsumerAcks.PREFIX)
                        || subject.startsWith(PushDemand.FLOW_CONTROL));
    }

    public static String serverName(int nodeId) {
        return "holdfast-" + nodeId;
    }

    /** Whether a consumer delivers to this subject. */
    public boolean deliversTo(String subject) {
        return catalog.deliverSubjects().contains(subject) || readers.deliversTo(subject);
    }

    /** Changes when a reader may have got a new deliver subject. */
    public long readersVersion() {
        return readers.pushVersion();
    }

    /** A message has had its last delivery. */
    public void gaveUp(QueueGroup group, long offset, int deliveries) {
        Optional.ofNullable(nameOf(ownContexts.get(), group))
                .ifPresent(name -> advisories.publish(Advisories.maxDeliveries(name, offset + 1, deliveries)));
    }

    /** Whether a topic stores the advisories of {@link #gaveUp}. */
    public boolean storesGivenUp(QueueGroup group) {
        ConsumerName name = nameOf(ownContexts.get(), group);
        return name != null && advisories.storesMaxDeliveries(name);
    }

    /**
     * Replaces {@link #gaveUp}, before the messages end. Completes with how many of the first advisories are stored.
     *
     * @param deliveries the offset of each message, and the number of its deliveries
     */
    public CompletableFuture<Integer> storeGivenUp(QueueGroup group, List<Map.Entry<Long, Integer>> deliveries) {
        ConsumerName name = nameOf(ownContexts.get(), group);
        return name == null
                ? CompletableFuture.completedFuture(deliveries.size())
                : advisories.store(deliveries.stream()
                        .map(one -> Advisories.maxDeliveries(name, one.getKey() + 1, one.getValue()))
                        .toList());
    }

    /** A group or a reader has ended unused. */
    public void expired(QueueGroup group) {
        Optional.ofNullable(nameOf(ownContexts.get(), group))
                .ifPresent(name -> advisories.consumer(name, Advisories.Change.DELETED));
    }

    @Override
    public void close() {
        advisories.close();
    }

    public ReconnectAnswers reconnectAnswers() {
        return gateway.reconnectAnswers();
    }

    <Q, R> CompletableFuture<R> call(RequestContext context, MethodDescriptor<Q, R> method, Q request) {
        return gateway.operations().call(context, method, request);
    }

    StreamDeclaration declaration(String topic, TopicConfig config) {
        return (StreamDeclaration) cached(config, () -> StreamDeclaration.of(topic, config));
    }

    ConsumerDeclaration declaration(QueueGroup group) {
        return (ConsumerDeclaration) cached(group.getConfig(), () -> ConsumerDeclaration.of(group));
    }

    private Object cached(MessageLite config, Supplier<Object> parser) {
        Object known = parsed.get(config);
        return known != null ? known : parsed.computeIfAbsent(config, absent -> parser.get());
    }

    /** Fails with "not found" only if the current metadata lack the stream. */
    CompletableFuture<StreamDeclaration> stream(RequestContext context, String name) {
        StreamDeclaration known = findStream(context, name);
        return known != null ? CompletableFuture.completedFuture(known) : currentStream(context, name);
    }

    /** With the real number of replicas. Afterwards, the node also knows the current consumers. */
    CompletableFuture<StreamDeclaration> currentStream(RequestContext context, String name) {
        return refreshed(context)
                .thenApply(ok -> Optional.ofNullable(catalog.topic(context, DeclaredNames.ofJetStream(name)))
                        .filter(topic -> topic.config().hasStream())
                        .map(this::withReplicas)
                        .orElseThrow(ApiError::streamNotFound));
    }

    StreamDeclaration withReplicas(TopicView topic) {
        return declaration(topic.name(), topic.config())
                .withReplicas(topic.partition(0).replicas().size());
    }

    CompletableFuture<Void> refreshed(RequestContext context) {
        return gateway.operations().admit(context).thenCompose(ok -> catalog.refreshed());
    }

    private @Nullable StreamDeclaration findStream(RequestContext context, String name) {
        TopicView topic = catalog.topic(context, DeclaredNames.ofJetStream(name));
        return topic != null && topic.config().hasStream() ? declaration(topic.name(), topic.config()) : null;
    }

    /** A name with a dot cannot be part of a request's subject. */
    Stream<TopicView> streams(RequestContext context) {
        return catalog.topics(context).filter(topic -> topic.config().hasStream() && ApiJson.isName(topic.name()));
    }

    /** Groups and readers. */
    List<QueueGroup> consumers(RequestContext context, String topic) {
        return Stream.concat(catalog.groups(context, topic).stream(), readers.of(context, topic).stream())
                .filter(JetStream::isConsumer)
                .toList();
    }

    @Nullable
    QueueGroup findConsumer(RequestContext context, ConsumerName name) {
        QueueGroup group = catalog.findGroup(context, name.topic(), name.group());
        return group != null && isConsumer(group) ? group : null;
    }

    @Nullable
    GatewayReader findReader(RequestContext context, ConsumerName name) {
        return readers.find(context, name.topic(), name.group());
    }

    private static boolean isConsumer(QueueGroup group) {
        return group.getConfig().hasStreamConsumer() && ApiJson.isName(group.getName());
    }

    /** Null if the stream is gone, or clients cannot name the group. */
    @Nullable
    ConsumerName nameOf(RequestContext context, QueueGroup group) {
        TopicView topic = catalog.find(context, group.getTopic());
        return topic == null || !isConsumer(group) || !ApiJson.isName(topic.name())
                ? null
                : new ConsumerName(
                        declaration(topic.name(), topic.config()).name(),
                        declaration(group).name());
    }
}
