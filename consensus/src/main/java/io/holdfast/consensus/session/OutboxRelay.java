package io.holdfast.consensus.session;

import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.internal.v1.OutboxRow;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.internal.v1.Shipment;
import io.holdfast.internal.v1.ShipmentEnd;
import io.holdfast.internal.v1.ShipmentOutcome;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TurnBack;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the messages of the MQTT outbox while its replica leads: writes shipments into the shard's log, sends them, and writes their
 * ends. Nothing here is stored; a new leader continues from the table. Any thread may call; the work runs on the executor, one task at a
 * time.
 */
final class OutboxRelay {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxRelay.class);

    /** A shipment is stuck after this time, which is several elections. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Of the messages behind stuck shipments. More would take the room that the other partitions need. */
    private static final long STUCK_BYTES_MAX = 256 << 10;

    private final ShipmentSender.Parts parts;
    private final SessionShard shard;
    private final OutboxWaits waits;
    private final Executor thread;
    private final Runnable workSoon;
    private Term current = new Term(0);

    /** What the leader of one term knows. */
    private static final class Term {
        final long number;
        /** Shipments that this leader has written and not sent yet. */
        final Set<Long> unsent = new HashSet<>();

        /** When this leader began to send each shipment. */
        final Map<Long, Long> sendingSinceNanos = new HashMap<>();
        /** Messages of refused shipments. Each is tried alone. */
        final Set<Long> suspects = new HashSet<>();
        /** By message, until it is in a shipment. */
        final Map<Long, CompletableFuture<@Nullable TopicRow>> homes = new HashMap<>();

        final PostponedWills postponed = new PostponedWills();

        boolean isWritingPlan;

        Term(long number) {
            this.number = number;
        }

        /** Forgets the messages that have left the outbox. */
        void keepOnly(Contents contents) {
            Set<Long> numbers = new HashSet<>();
            contents.waiting.forEach(message -> numbers.add(message.getNumber()));
            homes.keySet().retainAll(numbers);
            contents.shipments.keySet().forEach(shipment -> numbers.addAll(shipment.getMessagesList()));
            suspects.retainAll(numbers);
            postponed.keepOnly(numbers);
        }
    }

    private record Contents(Map<Shipment, List<OutboxRow>> shipments, List<OutboxRow> waiting) {
        static Contents of(SessionTable table) {
            Map<Shipment, List<OutboxRow>> shipments = new LinkedHashMap<>();
            table.outbox.shipments().forEach(shipment -> shipments.put(shipment, table.outbox.messagesOf(shipment)));
            return new Contents(shipments, List.copyOf(table.outbox.waiting()));
        }
    }

    OutboxRelay(ShipmentSender.Parts parts, OutboxWaits waits) {
        this.parts = parts;
        this.shard = parts.shard();
        this.waits = waits;
        thread = MoreExecutors.newSequentialExecutor(parts.executor());
        workSoon = ThreadPools.coalescing(thread, this::workWhileOpen);
    }

    /** Call when the outbox may have new messages, and regularly. */
    void look() {
        workSoon.run();
    }

    private void workWhileOpen() {
        try {
            work();
        } catch (Refusal closedMeanwhile) {
            // The next leader continues.
        }
    }

    private void work() {
        long number = shard.leadingTerm();
        if (number != current.number) {
            current = new Term(number);
        }
        Term term = current;
        if (number == 0 || term.isWritingPlan) {
            return;
        }
        Contents contents = shard.ask(Contents::of);
        if (shard.leadingTerm() != number) {
            return; // the table may have a shipment of the next leader, which relies on being its only sender
        }
        term.keepOnly(contents);
        long nowNanos = parts.timer().nanoTime();
        ShipmentPlan plan = new ShipmentPlan();
        contents.shipments.forEach((shipment, messages) -> {
            Long sinceNanos = term.sendingSinceNanos.putIfAbsent(shipment.getNumber(), nowNanos);
            plan.underWay(shipment, messages, sinceNanos != null && nowNanos - sinceNanos >= STUCK_NANOS);
            if (sinceNanos == null) {
                send(term, shipment, messages);
            }
        });
        List<SessionStep> steps = new ArrayList<>();
        for (OutboxRow message : contents.waiting) {
            if (term.postponed.waits(message.getNumber(), nowNanos)) {
                plan.postpone(message);
                continue;
            }
            if (message.getMessage().getRetainOnce() && isRetained(term, message, plan)) {
                steps.add(SessionStep.newBuilder()
                        .setRetained(message.getNumber())
                        .build());
            }
            if (!plan.isHeldBack(message) && !place(term, message, plan)) {
                steps.add(
                        SessionStep.newBuilder().setRefuse(message.getNumber()).build());
            }
        }
        plan.shipments()
                .forEach(shipment ->
                        steps.add(SessionStep.newBuilder().setShip(shipment).build()));
        turnBack(contents.waiting, plan).ifPresent(steps::add);
        if (!steps.isEmpty()) {
            write(term, steps);
        }
    }

    /** A will has no client that could send it again. */
    private static Optional<SessionStep> turnBack(List<OutboxRow> waiting, ShipmentPlan plan) {
        List<OutboxRow> stuck = waiting.stream()
                .filter(message -> message.getPacketId() != 0 && plan.isStuck(message))
                .toList();
        if (stuck.stream().mapToLong(SessionOutbox::bytesOf).sum() <= STUCK_BYTES_MAX) {
            return Optional.empty();
        }
        TurnBack.Builder step = TurnBack.newBuilder();
        stuck.forEach(message -> step.addMessages(message.getNumber()));
        return Optional.of(SessionStep.newBuilder().setTurnBack(step).build());
    }

    /** The search for its home retains a will. That does not wait for earlier messages, or it could undo much later changes. */
    private boolean isRetained(Term term, OutboxRow will, ShipmentPlan plan) {
        CompletableFuture<@Nullable TopicRow> home = home(term, will);
        if (!home.isDone()) {
            plan.holdBack(will);
            return false;
        }
        boolean isRefused = home.handle((topic, failure) ->
                        failure != null && !ShipmentSender.isTemporary(ShipmentSender.refusal(failure)))
                .join();
        if (plan.isHeldBack(will) && !isRefused) {
            term.homes.remove(will.getNumber()); // it can change while the will waits
        }
        return !home.isCompletedExceptionally();
    }

    private CompletableFuture<@Nullable TopicRow> home(Term term, OutboxRow message) {
        return term.homes.computeIfAbsent(message.getNumber(), first -> {
            CompletableFuture<@Nullable TopicRow> home = parts.destinations().home(message.getMessage());
            if (!home.isDone()) {
                home.thenRun(this::look);
            }
            return home;
        });
    }

    /** Returns false if the message is refused. */
    private boolean place(Term term, OutboxRow message, ShipmentPlan plan) {
        CompletableFuture<@Nullable TopicRow> home = home(term, message);
        if (!home.isDone()) {
            plan.holdBack(message);
            return true;
        }
        try {
            plan.add(message, home.join(), term.suspects.contains(message.getNumber()));
            return true;
        } catch (CompletionException failure) {
            term.homes.remove(message.getNumber());
            Refusal refusal = ShipmentSender.refusal(failure);
            if (ShipmentSender.isTemporary(refusal)) {
                plan.holdBack(message);
                return true;
            }
            if (postpone(term, message, 0, refusal)) {
                plan.postpone(message);
                return true;
            }
            refused(message, refusal);
            return false;
        }
    }

    private void write(Term term, List<SessionStep> steps) {
        term.isWritingPlan = true;
        List<CompletableFuture<SessionStepResult>> results =
                steps.stream().map(shard::submit).toList();
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .whenCompleteAsync(
                        (ok, failure) -> {
                            term.isWritingPlan = false;
                            if (failure == null) {
                                results.stream()
                                        .map(CompletableFuture::join)
                                        .filter(result -> result.getNumber() != 0
                                                && result.getVerdict() == SessionVerdict.SESSION_VERDICT_DONE)
                                        .forEach(result -> term.unsent.add(result.getNumber()));
                                written();
                            }
                        },
                        thread);
    }

    private void send(Term term, Shipment shipment, List<OutboxRow> messages) {
        List<OutboxRow> timed = messages.stream()
                .map(message -> term.postponed.needsNewTime(message.getNumber()) ? withoutTime(message) : message)
                .toList();
        new ShipmentSender(parts, term.number, shipment, timed, term.unsent.remove(shipment.getNumber()))
                .start()
                .thenComposeAsync(result -> end(term, shipment, messages, result), thread)
                .whenCompleteAsync(
                        (ended, failure) -> {
                            term.sendingSinceNanos.remove(shipment.getNumber());
                            if (failure == null) {
                                written();
                            }
                        },
                        thread);
    }

    private static OutboxRow withoutTime(OutboxRow message) {
        OutboxRow.Builder changed = message.toBuilder();
        changed.getMessageBuilder().getRecordBuilder().clearEventTime();
        return changed.build();
    }

    private CompletableFuture<SessionStepResult> end(
            Term term, Shipment shipment, List<OutboxRow> messages, ShipmentSender.Result result) {
        Refusal refusal = result.refusal();
        ShipmentOutcome outcome = result.outcome();
        if (refusal == null) {
            shipment.getMessagesList().forEach(term.suspects::remove);
        } else if (outcome == ShipmentOutcome.SHIPMENT_OUTCOME_RETURNED
                || postpone(term, messages.get(0), shipment.getTopicId(), refusal)) {
            outcome = ShipmentOutcome.SHIPMENT_OUTCOME_RETURNED;
            term.suspects.addAll(shipment.getMessagesList());
        } else {
            messages.forEach(message -> refused(message, refusal));
        }
        return shard.submit(SessionStep.newBuilder()
                .setShipped(ShipmentEnd.newBuilder()
                        .setNumber(shipment.getNumber())
                        .setOutcome(outcome)
                        .setTerm(term.number))
                .build());
    }

    /** Returns whether a refused message stays in the outbox. Only a will does, because no client could send it again. */
    private boolean postpone(Term term, OutboxRow message, long topicId, Refusal refusal) {
        if (message.getPacketId() != 0 || !PostponedWills.mayWait(refusal)) {
            return false;
        }
        if (term.postponed.add(
                message.getNumber(), topicId, refusal, parts.timer().nanoTime())) {
            LOG.warn("a will to {} waits: {}", message.getMessage().getRecord().getSubject(), refusal.message());
        }
        waits.refusing(
                message.getNumber(),
                Refusal.of(
                        refusal.reason(), "the client's will to this name must be stored first: " + refusal.message()));
        return true;
    }

    private void refused(OutboxRow message, Refusal refusal) {
        if (message.getPacketId() == 0) {
            LOG.warn(
                    "a will to {} is not published: {}",
                    message.getMessage().getRecord().getSubject(),
                    refusal.message());
        } else {
            waits.refusing(message.getNumber(), refusal);
        }
    }

    private void written() {
        waits.check();
        look();
    }
}
