package io.holdfast.protocols.nats.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.WakeUps;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.Settlement;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the acknowledgements of one connection into settlements. Those that arrive during a call share the next one. Between two pulls,
 * they wait briefly for the second, so that a fetch and the acknowledgements before it take one Raft entry. On the event loop.
 */
final class ConsumerAcks {
    static final String PREFIX = "$JS.ACK.";
    static final String NEXT = "+NXT";
    private static final String TERM = "+TERM";
    private static final int REASON_CHARACTERS_MAX = 16_384;
    private static final int BATCH_MAX = 4_096;
    private static final Duration PULL_WAIT = Duration.ofMillis(50);
    /** With a shorter {@code ack_wait}, that wait could often cause a redelivery. */
    private static final Duration ACK_WAIT_MIN = Duration.ofSeconds(5);

    /** Memory is counted for so many at a time. */
    private static final int COUNTED = 64;

    private static final int SETTLEMENT_BYTES = 100;
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final JetStream jetStream;
    private final CommandConnection connection;
    private final Consumer<LiveMessage> replies;

    /** The newest batch of each consumer, until it is applied. */
    private final Map<ConsumerName, Batch> batches = new HashMap<>();

    /** The consumers for which a take is under way. It may wait for the room that an acknowledgement makes. */
    private final Multiset<ConsumerName> taking = HashMultiset.create();

    private static final class Batch {
        private final SettleRequest.Builder request = SettleRequest.newBuilder();
        private final Map<Integer, Subject> confirmations = new HashMap<>();
        private final Map<Integer, Runnable> advisories = new LinkedHashMap<>();
        /** The advisories that a topic must store before their messages end. After the attempt, those that it has not stored. */
        private final NavigableMap<Integer, Advisories.Event> unstored = new TreeMap<>();

        /** Completes on the event loop when the batch waits for nothing but the one before it. */
        private final CompletableFuture<Void> due = new CompletableFuture<>();

        private final CompletableFuture<Void> applied = new CompletableFuture<>();

        /** Completes when the messages that were given back so far are ready again. */
        private CompletableFuture<Void> returned = DONE;

        private @Nullable ConsumerDeclaration consumer;
        private boolean isUrgent;
        private boolean isSent;
    }

    ConsumerAcks(JetStream jetStream, CommandConnection connection, Consumer<LiveMessage> replies) {
        this.jetStream = jetStream;
        this.connection = connection;
        this.replies = replies;
    }

    /**
     * @param replyTo gets an empty message when a majority has the acknowledgement on disk
     * @return false if no such queue group is known
     */
    boolean received(AckSubject delivery, String body, @Nullable Subject replyTo) {
        ConsumerName name = delivery.name();
        Batch last = batches.get(name);
        ConsumerDeclaration consumer = last != null && last.consumer != null && !last.isSent
                ? last.consumer
                : Optional.ofNullable(jetStream.findConsumer(connection.context(), name))
                        .map(jetStream::declaration)
                        .orElse(null);
        if (consumer == null) {
            return false;
        }
        Settlement.Builder settlement = Settlement.newBuilder().setOffset(delivery.streamSequence() - 1);
        Runnable advisory = null;
        Advisories.Event toStore = null;
        if (body.isEmpty()
                || body.equals("+ACK")
                || body.equals("+OK")
                || body.startsWith(NEXT)
                || body.startsWith(TERM)) {
            settlement
                    .setOutcome(Outcome.OUTCOME_ACCEPT)
                    .setCumulative(consumer.text("ack_policy").equals("all"));
            if (body.startsWith(TERM)) {
                String reason = body.substring(
                                TERM.length(), Math.min(body.length(), TERM.length() + 1 + REASON_CHARACTERS_MAX))
                        .trim();
                Advisories.Event event = Advisories.terminated(delivery, reason);
                if (jetStream.advisories.stores(event)) {
                    toStore = event;
                } else {
                    advisory = () -> jetStream.advisories.publish(event);
                }
            } else if (consumer.samplePercent() > 0) {
                advisory = () -> jetStream.advisories.acknowledged(delivery);
            }
        } else if (body.startsWith("-NAK")) {
            advisory = () -> jetStream.advisories.naked(delivery);
            settlement
                    .setOutcome(Outcome.OUTCOME_RETRY)
                    .setDelay(Durations.fromNanos(
                            delayNanos(body.substring("-NAK".length()).trim())));
        } else if (body.equals("+WPI")) {
            settlement.setOutcome(Outcome.OUTCOME_EXTEND);
        } else {
            return true;
        }
        Batch batch = append(name, settlement.build(), replyTo);
        batch.consumer = consumer;
        int place = batch.request.getSettlementsCount() - 1;
        boolean mayWait = settlement.getOutcome() == Outcome.OUTCOME_ACCEPT
                && replyTo == null
                && !taking.contains(name)
                && consumer.number("ack_wait") >= ACK_WAIT_MIN.toNanos()
                && place + 1 < Math.min(BATCH_MAX, consumer.pendingMax() / 2);
        if (!mayWait) {
            sendSoon(batch);
        } else if (place == 0) {
            Future<?> timer = connection.schedule(PULL_WAIT, () -> batch.due.complete(null));
            batch.due.thenRun(() -> timer.cancel(false));
        }
        if (advisory != null) {
            batch.advisories.put(place, advisory);
        } else if (toStore != null) {
            batch.unstored.put(place, toStore);
        }
        if (advisory != null || toStore != null) {
            connection.holdUntil(batch.applied, SETTLEMENT_BYTES + body.length());
        }
        return true;
    }

    /** As in nats-server, a malformed delay is none. */
    private static long delayNanos(String text) {
        try {
            return text.startsWith("{")
                    ? ApiJson.unsigned(ApiJson.parse(text.getBytes(UTF_8)), "delay")
                    : GoDurations.parse(text);
        } catch (ApiError malformed) {
            return 0;
        }
    }

    void add(ConsumerName name, Settlement settlement) {
        sendSoon(append(name, settlement, null));
    }

    /** The acknowledgements that the loop is reading still join the batch. */
    private void sendSoon(Batch batch) {
        if (!batch.isUrgent) {
            batch.isUrgent = true;
            batch.due.completeAsync(() -> null, connection.loop());
        }
    }

    private Batch append(ConsumerName name, Settlement settlement, @Nullable Subject replyTo) {
        Batch batch = batches.get(name);
        if (batch == null || batch.isSent || batch.request.getSettlementsCount() == BATCH_MAX) {
            batch = follow(name, batch);
        }
        int place = batch.request.getSettlementsCount();
        batch.request.addSettlements(settlement);
        if (replyTo != null) {
            batch.confirmations.put(place, replyTo);
        }
        if (settlement.getOutcome() == Outcome.OUTCOME_RETRY || settlement.getOutcome() == Outcome.OUTCOME_RELEASE) {
            batch.returned = batch.applied;
        }
        if (place % COUNTED == COUNTED - 1) {
            connection.holdUntil(batch.applied, COUNTED * SETTLEMENT_BYTES);
        }
        if (place == BATCH_MAX - 1) {
            connection.pauseUntil(batch.applied);
        }
        return batch;
    }

    private Batch follow(ConsumerName name, @Nullable Batch before) {
        Batch batch = new Batch();
        batch.returned = before == null ? DONE : before.returned;
        batches.put(name, batch);
        RequestContext context =
                connection.context().until(new CompletableFuture<>()); // a client may close right after its last one
        CompletableFuture.allOf(before == null ? DONE : before.applied, batch.due)
                .thenCompose(ok -> {
                    batch.isSent = true;
                    batch.request.setTopic(name.topic()).setGroup(name.group());
                    return batch.unstored.isEmpty() ? settle(context, batch) : storeAndSettle(context, batch);
                })
                .whenCompleteAsync(
                        (settled, failure) -> {
                            batches.remove(name, batch);
                            IntPredicate isSettled = place -> failure == null
                                    && !batch.unstored.containsKey(place)
                                    && !settled.getResults(place).hasError();
                            Maps.filterKeys(batch.advisories, isSettled::test)
                                    .values()
                                    .forEach(Runnable::run);
                            batch.confirmations.forEach((place, replyTo) -> {
                                // Some clients take any answer for a success.
                                if (isSettled.test(place)) {
                                    replies.accept(Replies.of(replyTo, ""));
                                }
                            });
                            batch.applied.complete(null);
                        },
                        connection.loop());
        return batch;
    }

    private CompletableFuture<SettleResponse> settle(RequestContext context, Batch batch) {
        return jetStream.call(context, QueueServiceGrpc.getSettleMethod(), batch.request.build());
    }

    /** Only a user who may settle causes advisories. A message whose advisory is not stored keeps its lease, and comes again. */
    private CompletableFuture<SettleResponse> storeAndSettle(RequestContext context, Batch batch) {
        return jetStream
                .gateway
                .operations()
                .checked(
                        context,
                        QueueServiceGrpc.getSettleMethod(),
                        batch.request.build(),
                        permitted -> jetStream
                                .advisories
                                .store(List.copyOf(batch.unstored.values()))
                                .exceptionally(failure -> 0)
                                .thenComposeAsync(
                                        stored -> {
                                            for (int i = 0; i < stored; i++) {
                                                batch.unstored.pollFirstEntry();
                                            }
                                            batch.unstored
                                                    .keySet()
                                                    .forEach(place -> batch.request
                                                            .getSettlementsBuilder(place)
                                                            .setOutcome(Outcome.OUTCOME_EXTEND)
                                                            .clearCumulative());
                                            return settle(permitted, batch);
                                        },
                                        connection.loop()));
    }

    /**
     * Sends the waiting acknowledgements of a consumer together with a take.
     *
     * @param awaitsAll whether the take waits for the results of all, or only of those that give a message back
     */
    <T> CompletableFuture<T> sendWith(ConsumerName name, boolean awaitsAll, Supplier<CompletableFuture<T>> take) {
        Batch last = batches.get(name);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<T> taken = begun.thenCompose(
                        ok -> last == null ? DONE : awaitsAll ? last.applied : last.returned)
                .thenCompose(ok -> take.get());
        taking.add(name);
        taken.whenCompleteAsync((ok, failure) -> taking.remove(name), connection.loop());
        WakeUps.together(() -> {
            if (last != null) {
                last.due.complete(null);
            }
            begun.complete(null);
        });
        return taken;
    }

    /** Sends all that wait, and completes when they have their results. Never fails. */
    CompletableFuture<Void> flush() {
        batches.values().forEach(this::sendSoon);
        return CompletableFuture.allOf(
                batches.values().stream().map(batch -> batch.applied).toArray(CompletableFuture[]::new));
    }
}
