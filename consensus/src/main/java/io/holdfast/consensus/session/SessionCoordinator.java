package io.holdfast.consensus.session;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.component.Replica;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.internal.v1.ConfirmSessionsResponse;
import io.holdfast.internal.v1.ReadSessionsRequest;
import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.internal.v1.ReceivedPacket;
import io.holdfast.internal.v1.SessionAnswer;
import io.holdfast.internal.v1.SessionBatch;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.internal.v1.WriteSessionsResponse;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Coordinates a shard of MQTT sessions at its leader. It writes requests to the shard's log, where {@link SessionTable} decides them. It
 * removes silent owners, applies deadlines, and empties the outbox. Any thread. Nothing here is stored: a new leader continues from the
 * table.
 */
public final class SessionCoordinator {
    /** The interval of {@link #tick}. */
    public static final Duration TICK = Duration.ofMillis(100);

    /** An owner is lost after so many ticks without a request. A clock would also count the time for which this process was paused. */
    static final int SILENT_TICKS_MAX = 100;

    /** So that no entry takes long. */
    private static final int SWEPT_MAX = 1000;

    private final SessionShard shard;
    private final OutboxWaits waits;
    private final OutboxRelay relay;
    /** By owner. */
    private final Map<Long, Integer> silentTicks = new ConcurrentHashMap<>();
    /** The steps of ticks that are in flight. */
    private final Set<SessionStep> ticking = ConcurrentHashMap.newKeySet();

    private volatile long tickedTerm;

    /** Create only one for a replica. */
    public SessionCoordinator(Replica replica, OutboxTargets destinations, Executor executor, Timer timer) {
        this(new ShipmentSender.Parts(
                new ReplicaSessionShard(replica, executor, timer), destinations, executor, timer));
    }

    SessionCoordinator(ShipmentSender.Parts parts) {
        shard = parts.shard();
        waits = new OutboxWaits(shard, parts.timer());
        relay = new OutboxRelay(parts, waits);
    }

    // ---- requests

    /** If the future fails, some of the steps may have taken effect. */
    public CompletableFuture<WriteSessionsResponse> write(List<SessionStep> steps) {
        List<CompletableFuture<SessionStepResult>> results = new ArrayList<>();
        for (SessionStep step : steps) {
            if (step.hasBatch()) {
                silentTicks.remove(step.getBatch().getOwner());
            }
            results.add(shard.submit(step));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(ok -> {
                    WriteSessionsResponse.Builder response = WriteSessionsResponse.newBuilder();
                    results.forEach(result -> response.addResults(result.join()));
                    try {
                        if (shard.ask(table -> addResumed(table, steps, response))) {
                            relay.look();
                        }
                    } catch (Refusal closedMeanwhile) {
                        throw closedMeanwhile.withUnknownOutcome();
                    }
                    return response.build();
                });
    }

    /** Only a session's owner changes it, and that one waits for this response. Returns whether messages wait in the outbox. */
    private static boolean addResumed(SessionTable table, List<SessionStep> steps, WriteSessionsResponse.Builder to) {
        for (int s = 0; s < steps.size(); s++) {
            SessionBatch batch = steps.get(s).getBatch();
            List<SessionAnswer> answers = to.getResults(s).getAnswersList();
            for (int i = 0; i < Math.min(answers.size(), batch.getOperationsCount()); i++) {
                if (batch.getOperations(i).hasClaim()) {
                    to.addAllWills(table.outbox.willsOf(batch.getOperations(i).getClientId()));
                }
                if (batch.getOperations(i).hasClaim() && answers.get(i).getExisted()) {
                    SessionRow row = table.rows.get(batch.getOperations(i).getClientId());
                    if (row != null && row.getEpoch() == answers.get(i).getEpoch()) {
                        to.putResumed(
                                row.getEpoch(), row.toBuilder().clearWill().build());
                    }
                }
            }
        }
        return !table.outbox.waiting().isEmpty();
    }

    /** Notes that an owner is alive, and compares the number of its sessions. The owner must have no batch in flight. */
    public CompletableFuture<ConfirmSessionsResponse> confirm(long owner, int sessionCount) {
        silentTicks.remove(owner);
        ConfirmSessionsResponse known = shard.ask(table -> compare(table, owner, sessionCount));
        // A former leader must not end connections.
        return known.getLost() || known.getDiffers()
                ? shard.barrier().thenApply(ok -> shard.ask(table -> compare(table, owner, sessionCount)))
                : CompletableFuture.completedFuture(known);
    }

    private static ConfirmSessionsResponse compare(SessionTable table, long owner, int sessionCount) {
        ConfirmSessionsResponse.Builder response =
                ConfirmSessionsResponse.newBuilder().setLost(!table.owners().contains(owner));
        Collection<SessionRows.Entry> owned = table.rows.ownedBy(owner);
        if (owned.size() != sessionCount) {
            response.setDiffers(true);
            owned.forEach(entry -> response.addEpochs(entry.epoch));
        }
        return response.build();
    }

    /**
     * Waits until one of the messages has left the outbox, for at most a second.
     *
     * @return those that have left, by number, each with its refusal unless it is published. Also the wills that wait after a refusal
     */
    public CompletableFuture<Map<Long, Optional<Refusal>>> await(List<AwaitedMessage> messages) {
        return waits.await(messages);
    }

    // ---- questions

    /** Completes with the sessions as of now. */
    public CompletableFuture<ReadSessionsResponse> read(ReadSessionsRequest request) {
        CompletableFuture<ReadSessionsResponse> read = shard.barrier().thenApply(ok -> {
            long nowMs = shard.nowMs();
            return shard.ask(table -> new SessionReads(table, nowMs).read(request));
        });
        return request.hasExportAfter() ? read.thenCompose(page -> settled(page, received(page))) : read;
    }

    /** The sessions as far as a replica has them. They have no ids of received packets, whose messages may be missing. */
    public static ReadSessionsResponse readWithoutLeader(Replica replica, ReadSessionsRequest request) {
        ReadSessionsResponse.Builder page =
                replica
                        .ask(SessionTable.TYPE, table -> new SessionReads(table, replica.nowMs()).read(request))
                        .toBuilder();
        page.getRowsBuilderList().forEach(SessionRow.Builder::clearReceived);
        return page.build();
    }

    private static List<AwaitedMessage> received(ReadSessionsResponse page) {
        return page.getRowsList().stream()
                .flatMap(row -> row.getReceivedList().stream()
                        .filter(packet -> packet.getMessage() != 0)
                        .map(packet -> AwaitedMessage.newBuilder()
                                .setNumber(packet.getMessage())
                                .setClientId(row.getClientId())
                                .setPacketId(packet.getPacketId())
                                .build()))
                .toList();
    }

    /** A backup may have a packet id only if it will have the message too. */
    private CompletableFuture<ReadSessionsResponse> settled(ReadSessionsResponse page, List<AwaitedMessage> open) {
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(page);
        }
        return waits.await(open).thenCompose(results -> {
            if (results.isEmpty()) {
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again when all topics take writes: messages of sessions still wait for theirs",
                        Duration.ofSeconds(1));
            }
            ReadSessionsResponse.Builder rest = page.toBuilder();
            for (SessionRow.Builder row : rest.getRowsBuilderList()) {
                List<ReceivedPacket> kept = row.getReceivedList().stream()
                        .filter(packet -> results.getOrDefault(packet.getMessage(), Optional.empty())
                                .isEmpty())
                        .toList();
                row.clearReceived().addAllReceived(kept);
            }
            return settled(
                    rest.build(),
                    open.stream()
                            .filter(message -> !results.containsKey(message.getNumber()))
                            .toList());
        });
    }

    // ---- time

    /** Call in each {@link #TICK} while this replica leads, from one thread at a time. */
    public void tick() {
        long term = shard.leadingTerm();
        if (term != tickedTerm) {
            tickedTerm = term;
            silentTicks.clear();
        }
        long nowMs = shard.nowMs();
        List<SessionStep> due = new ArrayList<>();
        boolean hasMessages = shard.ask(table -> {
            silentTicks.keySet().retainAll(table.owners());
            for (long owner : table.owners()) {
                if (silentTicks.merge(owner, 1, Integer::sum) > SILENT_TICKS_MAX) {
                    due.add(SessionStep.newBuilder().setLose(owner).build());
                }
            }
            if (table.rows.nextDueMs() <= nowMs) {
                due.add(SessionStep.newBuilder().setSweep(SWEPT_MAX).build());
            }
            return table.outbox.count() > 0;
        });
        for (SessionStep step : due) {
            if (ticking.add(step)) {
                shard.submit(step).whenComplete((result, failure) -> {
                    ticking.remove(step);
                    relay.look();
                });
            }
        }
        if (hasMessages) {
            relay.look();
        }
    }
}
