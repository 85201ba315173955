package io.holdfast.protocols.pulsar;

import com.google.common.primitives.Ints;
import io.holdfast.consensus.FutureFailures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandCloseConsumer;
import org.apache.pulsar.common.api.proto.CommandConsumerStats;
import org.apache.pulsar.common.api.proto.CommandFlow;
import org.apache.pulsar.common.api.proto.CommandGetLastMessageId;
import org.apache.pulsar.common.api.proto.CommandRedeliverUnacknowledgedMessages;
import org.apache.pulsar.common.api.proto.CommandSeek;
import org.apache.pulsar.common.api.proto.CommandSubscribe;
import org.apache.pulsar.common.api.proto.CommandUnsubscribe;
import org.apache.pulsar.common.api.proto.ServerError;

/** The consumers and readers of one connection, and the answers to their commands. On the event loop. */
final class Consumers {
    static final int COUNT_MAX = 10_000;
    static final int NAME_CHARACTERS_MAX = 1_000;
    private static final int CONSUMER_BYTES = 6 << 10;

    private final PulsarSession session;
    private final Map<Long, PulsarConsumer> byId = new HashMap<>();

    Consumers(PulsarSession session) {
        this.session = session;
    }

    void addTo(CommandTable commands) {
        commands.addRequest(
                Type.SUBSCRIBE,
                BaseCommand::getSubscribe,
                CommandSubscribe::getRequestId,
                request -> success(request.getRequestId(), subscribe(request)));
        commands.add(Type.FLOW, frame -> flow(frame.command().getFlow()));
        commands.add(Type.ACK, frame -> acknowledge(frame.command().getAck()));
        commands.add(
                Type.REDELIVER_UNACKNOWLEDGED_MESSAGES,
                frame -> redeliver(frame.command().getRedeliverUnacknowledgedMessages()));
        commands.addRequest(
                Type.SEEK,
                BaseCommand::getSeek,
                CommandSeek::getRequestId,
                request -> success(
                        request.getRequestId(), get(request.getConsumerId()).seek(request)));
        commands.addRequest(
                Type.GET_LAST_MESSAGE_ID,
                BaseCommand::getGetLastMessageId,
                CommandGetLastMessageId::getRequestId,
                request -> get(request.getConsumerId()).lastMessageId(request.getRequestId()));
        commands.addRequest(
                Type.UNSUBSCRIBE,
                BaseCommand::getUnsubscribe,
                CommandUnsubscribe::getRequestId,
                request -> success(
                        request.getRequestId(), get(request.getConsumerId()).unsubscribe(request.isForce())));
        commands.addRequest(
                Type.CLOSE_CONSUMER,
                BaseCommand::getCloseConsumer,
                CommandCloseConsumer::getRequestId,
                request -> success(request.getRequestId(), close(request.getConsumerId())));
        commands.addRequest(
                Type.CONSUMER_STATS,
                BaseCommand::getConsumerStats,
                CommandConsumerStats::getRequestId,
                request -> CompletableFuture.failedFuture(PulsarError.unsupported("the statistics of a consumer")),
                Consumers::refuseStats);
        session.onClose(() -> List.copyOf(byId.values()).forEach(PulsarConsumer::close));
    }

    private static CompletableFuture<BaseCommand> success(long requestId, CompletableFuture<?> done) {
        return done.thenApply(ok -> PulsarFrame.success(requestId));
    }

    private static BaseCommand refuseStats(PulsarError error, long requestId) {
        BaseCommand answer = PulsarFrame.of(Type.CONSUMER_STATS_RESPONSE);
        answer.setConsumerStatsResponse()
                .setRequestId(requestId)
                .setErrorCode(error.code())
                .setErrorMessage(error.text());
        return answer;
    }

    private CompletableFuture<?> subscribe(CommandSubscribe request) {
        long id = request.getConsumerId();
        PulsarConsumer known = byId.get(id);
        if (known != null) { // the client repeats a request that has timed out
            return known.started();
        }
        if (byId.size() >= COUNT_MAX) {
            throw PulsarError.notAllowed("use at most " + COUNT_MAX + " consumers on one connection");
        }
        PulsarConsumer consumer = new PulsarConsumer(session, request);
        if (Math.max(consumer.name().length(), consumer.subscription().length()) > NAME_CHARACTERS_MAX) {
            throw PulsarError.notAllowed(
                    "use at most " + NAME_CHARACTERS_MAX + " characters in the name of a consumer or subscription");
        }
        MessageSource source =
                request.isDurable() ? new DurableSource(consumer, request) : new PulsarReader(consumer, request);
        session.connection().socket().takeMemory(CONSUMER_BYTES);
        session.gateway().metrics.consumers().inc();
        byId.put(id, consumer);
        consumer.start(request, source, () -> {
            byId.remove(id);
            session.connection().socket().releaseMemory(CONSUMER_BYTES);
            session.gateway().metrics.consumers().dec();
        });
        return consumer.started();
    }

    private void flow(CommandFlow flow) {
        int permits = Ints.saturatedCast(Integer.toUnsignedLong(flow.getMessagePermits()));
        find(flow.getConsumerId()).ifPresent(consumer -> consumer.flow(permits));
    }

    private void acknowledge(CommandAck ack) {
        CompletableFuture<?> stored = FutureFailures.caught(() -> {
            if (ack.hasTxnidMostBits()) {
                throw PulsarError.unsupported("transactions");
            }
            MessageSource source = get(ack.getConsumerId()).source();
            source.acknowledge(ack);
            return ack.hasRequestId() ? CompletableFuture.allOf(source.synced()) : CompletableFuture.allOf();
        });
        if (ack.hasRequestId()) {
            BaseCommand answer = PulsarFrame.of(Type.ACK_RESPONSE);
            answer.setAckResponse().setConsumerId(ack.getConsumerId()).setRequestId(ack.getRequestId());
            session.connection()
                    .holdUntil(
                            stored.whenComplete((ok, failure) -> {
                                if (failure != null) {
                                    PulsarError error = PulsarError.of(failure);
                                    answer.getAckResponse()
                                            .setError(error.code())
                                            .setMessage(error.text());
                                }
                                session.send(answer);
                            }),
                            0);
        }
    }

    private void redeliver(CommandRedeliverUnacknowledgedMessages command) {
        find(command.getConsumerId()).ifPresent(consumer -> consumer.redeliver(command));
    }

    private CompletableFuture<?> close(long id) {
        PulsarConsumer consumer = byId.get(id);
        return consumer == null ? CompletableFuture.completedFuture(null) : consumer.close();
    }

    private Optional<PulsarConsumer> find(long id) {
        return Optional.ofNullable(byId.get(id)).filter(PulsarConsumer::isRunning);
    }

    private PulsarConsumer get(long id) {
        return find(id).orElseThrow(() ->
                new PulsarError(ServerError.ConsumerNotFound, "subscribe first: the consumer is not connected"));
    }
}
