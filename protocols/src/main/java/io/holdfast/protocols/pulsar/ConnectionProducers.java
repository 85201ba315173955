package io.holdfast.protocols.pulsar;

import io.holdfast.node.gateway.Takeovers;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.v1.QueueOrder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandCloseProducer;
import org.apache.pulsar.common.api.proto.CommandProducer;
import org.apache.pulsar.common.api.proto.ProducerAccessMode;
import org.apache.pulsar.common.api.proto.ServerError;
import org.jspecify.annotations.Nullable;

/** Opens and closes the producers of one connection. On the event loop. */
final class ConnectionProducers {
    /** Clients name their producers of dead letters after a topic, a subscription and a consumer. */
    static final int NAME_CHARACTERS_MAX = PulsarName.CHARACTERS_MAX + 3 * Consumers.NAME_CHARACTERS_MAX;

    /** What a producer takes from the memory for connections. */
    private static final int PRODUCER_BYTES = 2 << 10;

    private static final Duration MAJORITY_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final PulsarSession session;
    private final PulsarGateway gateway;
    private final Map<Long, Slot> slots = new HashMap<>();

    /** A producer from its request until it is closed. */
    private static final class Slot {
        final long id;
        final PulsarName topic;
        final String name;
        Runnable releaseName = () -> {};

        @Nullable
        PulsarProducer producer;

        Slot(long id, PulsarName topic, String name) {
            this.id = id;
            this.topic = topic;
            this.name = name;
        }

        long bytes() {
            return PRODUCER_BYTES + 2L * (name.length() + topic.local().length());
        }

        CompletableFuture<Void> answered() {
            return producer == null ? CompletableFuture.allOf() : producer.answered();
        }
    }

    ConnectionProducers(PulsarSession session, PulsarGateway gateway) {
        this.session = session;
        this.gateway = gateway;
    }

    void addTo(CommandTable commands) {
        commands.addRequest(
                BaseCommand.Type.PRODUCER, BaseCommand::getProducer, CommandProducer::getRequestId, this::open);
        commands.add(BaseCommand.Type.SEND, this::send);
        commands.addRequest(
                BaseCommand.Type.CLOSE_PRODUCER,
                BaseCommand::getCloseProducer,
                CommandCloseProducer::getRequestId,
                request -> close(request.getProducerId()).thenApply(ok -> PulsarFrame.success(request.getRequestId())));
        session.connection().every(MAJORITY_CHECK_INTERVAL, this::checkMajority);
        session.onClose(() -> List.copyOf(slots.values()).forEach(this::remove));
    }

    static void checkName(String name) {
        if (name.length() > NAME_CHARACTERS_MAX) {
            throw PulsarError.notAllowed("name a producer with at most " + NAME_CHARACTERS_MAX + " characters");
        }
    }

    /** A client repeats its request after a timeout, so a request replaces the producer with its id. */
    private CompletableFuture<BaseCommand> open(CommandProducer request) {
        if (request.isEncrypted()) {
            throw PulsarError.unsupported("end-to-end encryption");
        }
        if (request.getProducerAccessMode() != ProducerAccessMode.Shared) {
            throw PulsarError.unsupported("exclusive producers");
        }
        String name = request.hasProducerName() && !request.getProducerName().isEmpty()
                ? request.getProducerName()
                : Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), Character.MAX_RADIX);
        checkName(name);
        Slot slot = new Slot(request.getProducerId(), PulsarName.parse(request.getTopic()), name);
        CompletableFuture<Void> replaced = close(slot.id);
        session.connection().socket().takeMemory(slot.bytes());
        slots.put(slot.id, slot);
        Executor loop = session.connection().loop();
        return replaced.thenCompose(ok -> gateway.topics.open(session.context(), slot.topic, true))
                .thenComposeAsync(topic -> claimName(slot, request, topic).thenApply(ok -> topic), loop)
                .thenComposeAsync(topic -> start(slot, request, topic), loop)
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (failure != null) {
                                remove(slot);
                            }
                        },
                        loop);
    }

    /** Only one producer of a partition can have a name. */
    private CompletableFuture<Void> claimName(Slot slot, CommandProducer request, TopicView topic) {
        checkOpen(slot);
        // With a generated name, the other producer is the same one on a connection that the client has given up.
        if (!request.hasProducerName() || !request.isUserProvidedProducerName()) {
            return CompletableFuture.allOf();
        }
        Takeovers.Claim claim = gateway.core
                .takeovers()
                .claim(session.connection(), topic.id() + "/" + slot.topic.partition(), slot.name);
        slot.releaseName = claim.release();
        return claim.granted().thenAccept(isGranted -> {
            if (!isGranted) {
                throw new PulsarError(
                        ServerError.ProducerBusy,
                        "use another name: the producer " + slot.name + " is already connected to the topic");
            }
        });
    }

    private CompletableFuture<BaseCommand> start(Slot slot, CommandProducer request, TopicView topic) {
        checkOpen(slot);
        int partition = slot.topic.partition();
        CompletableFuture<byte[]> schemaVersion = new PulsarSchemas(gateway.core)
                .ofProducer(session.context(), topic.name(), request.hasSchema() ? request.getSchema() : null);
        return schemaVersion
                .thenCompose(ok -> createInitialSubscription(slot.topic, request))
                .thenComposeAsync(
                        ok -> session.publisher().open(topic.name(), partition, slot.name, PulsarProducer::isSentAgain),
                        gateway.core.executor())
                .thenApplyAsync(
                        publisher -> {
                            checkOpen(slot);
                            slot.producer =
                                    new PulsarProducer(session, topic, partition, publisher, () -> disconnect(slot));
                            if (request.hasProducerName()) {
                                session.connection().socket().identify(slot.name, "");
                            }
                            BaseCommand answer = PulsarFrame.of(BaseCommand.Type.PRODUCER_SUCCESS);
                            answer.setProducerSuccess()
                                    .setRequestId(request.getRequestId())
                                    .setProducerName(slot.name)
                                    .setLastSequenceId(publisher.lastNumber())
                                    .setSchemaVersion(schemaVersion.join());
                            return answer;
                        },
                        session.connection().loop());
    }

    private CompletableFuture<Void> createInitialSubscription(PulsarName topic, CommandProducer request) {
        String name = request.hasInitialSubscriptionName() ? request.getInitialSubscriptionName() : "";
        return name.isEmpty()
                ? CompletableFuture.allOf()
                : PulsarSubscription.of(session, topic, name).createIfAbsent(QueueOrder.QUEUE_ORDER_UNORDERED, true);
    }

    private void checkOpen(Slot slot) {
        if (!slot.equals(slots.get(slot.id))) {
            throw new PulsarError(ServerError.UnknownError, "open the producer again: it was closed meanwhile");
        }
    }

    /** Sends can be on their way when the node closes their producer. The client repeats them. */
    private void send(PulsarFrame frame) {
        Slot slot = slots.get(frame.command().getSend().getProducerId());
        if (slot != null && slot.producer != null && !gateway.connections.isDraining()) {
            slot.producer.send(frame);
        }
    }

    private CompletableFuture<Void> close(long id) {
        Slot slot = slots.get(id);
        return slot != null && remove(slot) ? slot.answered() : CompletableFuture.allOf();
    }

    private void disconnect(Slot slot) {
        if (remove(slot)) {
            gateway.metrics.errors().inc();
            BaseCommand notice = PulsarFrame.of(BaseCommand.Type.CLOSE_PRODUCER);
            notice.setCloseProducer().setProducerId(slot.id).setRequestId(PulsarSession.NO_REQUEST);
            session.send(notice);
        }
    }

    private boolean remove(Slot slot) {
        if (!slots.remove(slot.id, slot)) {
            return false;
        }
        slot.releaseName.run();
        session.connection().socket().releaseMemory(slot.bytes());
        return true;
    }

    /** A client stays with a node that answers its pings, even if its sends time out. */
    private void checkMajority() {
        if (!slots.isEmpty()
                && gateway.core.catalog().isCutOff()
                && slots.values().stream().anyMatch(slot -> slot.producer != null && slot.producer.isUnreachable())) {
            session.fail(PulsarError.cutOff());
        }
    }

    /** See {@link PulsarProducer#answered}. */
    CompletableFuture<Void> answered() {
        return CompletableFuture.allOf(
                slots.values().stream().map(Slot::answered).toArray(CompletableFuture<?>[]::new));
    }
}
