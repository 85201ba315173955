package io.holdfast.protocols.mqtt.session.store;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.ConfirmSessionsResponse;
import io.holdfast.internal.v1.SessionAnswer;
import io.holdfast.internal.v1.SessionBatch;
import io.holdfast.internal.v1.SessionClaim;
import io.holdfast.internal.v1.SessionOperation;
import io.holdfast.internal.v1.SessionQuota;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import io.holdfast.internal.v1.SessionVerdict;
import io.holdfast.internal.v1.WriteSessionsResponse;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.mqtt.session.client.DisconnectReason;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects this node, as an owner of MQTT sessions, to one shard. It sends the operations of all its connections in order, one numbered batch
 * at a time, and repeats a batch until it has the answers. Once a second it tells the shard that it is alive. If the shard has given it up,
 * or stays unreachable, it ends the connections and becomes a new owner. In memory only. Any thread may call; the work runs one task at a
 * time.
 */
final class ShardLink {
    /** A little longer than the shard waits for a silent owner. */
    static final Duration PATIENCE = Duration.ofSeconds(12);

    static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int BATCH_BYTES = 64 << 10;
    private static final int BATCH_OPERATIONS = 1000;
    /** Claims are refused above it. Each connection bounds its other operations. */
    private static final int WAITING_MAX = 20_000;

    final Settings settings;
    final OutboxWatch outbox;

    private final ShardCalls calls;
    private final Timer timer;
    private final Executor thread;
    private final Deque<Request> waiting = new ArrayDeque<>();
    /** The sessions that this owner has, by epoch. */
    private final Map<Long, OwnedSession> owned = new ConcurrentHashMap<>();
    /** 0 until the shard has given one. */
    private long owner;

    private long lastBatch;
    private boolean isCalling;
    private boolean isConfirmDue;
    private boolean isTimerSet;
    private @Nullable Long failingSinceNanos;

    /** @param operationBytesMax what fits into a Raft entry */
    record Settings(int node, Supplier<SessionQuota> quota, int operationBytesMax, MessageHomes homes) {}

    /** @param session of a claim that has succeeded */
    record Answer(SessionAnswer answer, @Nullable OwnedSession session) {}

    private record Request(
            SessionOperation operation,
            @Nullable BiConsumer<DisconnectReason, String> onLost,
            CompletableFuture<Answer> result) {}

    ShardLink(Settings settings, ShardCalls calls, Executor executor, Timer timer) {
        this.settings = settings;
        this.calls = calls;
        this.timer = timer;
        thread = MoreExecutors.newSequentialExecutor(executor);
        outbox = new OutboxWatch(calls, settings.quota.get().getOutboxBytes() / 4, thread, timer);
    }

    CompletableFuture<Answer> claim(String clientId, SessionClaim claim, BiConsumer<DisconnectReason, String> onLost) {
        return add(
                SessionOperation.newBuilder()
                        .setClientId(clientId)
                        .setClaim(claim)
                        .build(),
                onLost);
    }

    /** The future fails only if the outcome is unknown, and the connection has been ended; or if the operation is too large. */
    CompletableFuture<SessionAnswer> submit(SessionOperation operation) {
        return add(operation, null).thenApply(Answer::answer);
    }

    private CompletableFuture<Answer> add(
            SessionOperation operation, @Nullable BiConsumer<DisconnectReason, String> onLost) {
        if (operation.getSerializedSize() > settings.operationBytesMax) {
            return CompletableFuture.failedFuture(Refusal.of(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    "send less, or raise limits.batch-size: a session cannot store " + operation.getSerializedSize()
                            + " bytes at once"));
        }
        Request request = new Request(operation, onLost, new CompletableFuture<>());
        try {
            thread.execute(() -> {
                if (operation.hasClaim() && waiting.size() >= WAITING_MAX) {
                    request.result.completeExceptionally(Refusal.later(
                            ErrorReason.ERROR_REASON_OVERLOADED,
                            "connect again in a moment: too many clients connect at once",
                            Duration.ofSeconds(1)));
                } else {
                    waiting.add(request);
                    next();
                }
            });
        } catch (RejectedExecutionException stopped) {
            request.result.completeExceptionally(Refusal.stopping());
        }
        return request.result;
    }

    /** Null if this node does not have the session with this epoch. */
    @Nullable
    OwnedSession find(long epoch) {
        return owned.get(epoch);
    }

    List<OwnedSession> sessions() {
        return List.copyOf(owned.values());
    }

    int sessionCount() {
        return owned.size();
    }

    private void next() {
        if (isCalling) {
            return;
        }
        if (isConfirmDue && !owned.isEmpty()) {
            isConfirmDue = false;
            call(() -> calls.confirm(owner, owned.size()), this::confirmed, List.of());
        } else if (!waiting.isEmpty() && owner == 0) {
            SessionStep join = SessionStep.newBuilder().setJoin(settings.node).build();
            call(() -> calls.write(join), joined -> owner = joined.getResults(0).getNumber(), List.of());
        } else if (!waiting.isEmpty()) {
            sendBatch();
        }
    }

    private void sendBatch() {
        SessionBatch.Builder batch =
                SessionBatch.newBuilder().setOwner(owner).setNumber(++lastBatch).setQuota(settings.quota.get());
        List<Request> sent = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty() && sent.size() < BATCH_OPERATIONS) {
            bytes += waiting.element().operation.getSerializedSize();
            if (bytes > BATCH_BYTES && !sent.isEmpty()) {
                break;
            }
            batch.addOperations(waiting.element().operation);
            sent.add(waiting.remove());
        }
        SessionStep step = SessionStep.newBuilder().setBatch(batch).build();
        call(() -> calls.write(step), response -> answered(sent, response), sent);
    }

    /** Repeats a call until it has an answer, or the patience ends. */
    private <T> void call(Supplier<CompletableFuture<T>> attempt, Consumer<T> onAnswer, List<Request> sent) {
        isCalling = true;
        Retry.every(RETRY_AFTER, timer)
                .run(attempt, failure -> isPatient())
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (failure == null) {
                                onAnswer.accept(answer);
                            } else {
                                giveUp(sent, Errors.refusal(failure));
                            }
                            failingSinceNanos = null;
                            isCalling = false;
                            next();
                        },
                        thread);
    }

    /** Counts from the first failure, so that a pause of this process ends no connection. */
    private boolean isPatient() {
        if (failingSinceNanos == null) {
            failingSinceNanos = timer.nanoTime();
        }
        return timer.nanoTime() - failingSinceNanos < PATIENCE.toNanos();
    }

    private void answered(List<Request> sent, WriteSessionsResponse response) {
        SessionStepResult result = response.getResults(0);
        if (result.getVerdict() != SessionVerdict.SESSION_VERDICT_DONE) {
            lose("the cluster has not heard from this node for too long");
            // The new owner sends them again. Only claims can succeed.
            Lists.reverse(sent).forEach(waiting::addFirst);
            return;
        }
        for (int i = 0; i < sent.size(); i++) {
            Request request = sent.get(i);
            SessionAnswer answer = result.getAnswers(i);
            OwnedSession session = null;
            if (request.onLost != null && answer.getVerdict() == SessionVerdict.SESSION_VERDICT_DONE) {
                SessionRow row = response.getResumedOrDefault(answer.getEpoch(), SessionRow.getDefaultInstance());
                session =
                        new OwnedSession(this, request.operation, answer, row, response.getWillsList(), request.onLost);
                owned.put(answer.getEpoch(), session);
                if (answer.getExisted() && !response.containsResumed(answer.getEpoch())) {
                    takenOver(answer.getEpoch());
                }
            } else if (request.operation.hasClose()) {
                owned.remove(request.operation.getEpoch());
            } else if (answer.getVerdict() == SessionVerdict.SESSION_VERDICT_FENCED) {
                takenOver(request.operation.getEpoch());
            }
            request.result.complete(new Answer(answer, session));
        }
        setTimer();
    }

    private void setTimer() {
        if (!isTimerSet && !owned.isEmpty()) {
            isTimerSet = true;
            timer.schedule(
                    () -> thread.execute(() -> {
                        isTimerSet = false;
                        isConfirmDue = !owned.isEmpty();
                        setTimer();
                        next();
                    }),
                    CONFIRM_NANOS);
        }
    }

    private void confirmed(ConfirmSessionsResponse response) {
        if (response.getLost()) {
            lose("the cluster has not heard from this node for too long");
        } else if (response.getDiffers()) {
            Set<Long> kept = new HashSet<>(response.getEpochsList());
            owned.keySet().stream()
                    .filter(epoch -> !kept.contains(epoch))
                    .toList()
                    .forEach(this::takenOver);
        }
    }

    private void takenOver(long epoch) {
        OwnedSession session = owned.remove(epoch);
        if (session != null) {
            session.end(DisconnectReason.TAKEN_OVER, OwnedSession.TAKEN_OVER);
        }
    }

    private void giveUp(List<Request> sent, Refusal last) {
        String why = "the shard of the session does not answer (" + last.message() + ")";
        lose(why);
        Refusal refusal = Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE, "connect to another node: " + why, Duration.ofSeconds(1))
                .withUnknownOutcome();
        sent.forEach(request -> request.result.completeExceptionally(refusal));
        waiting.forEach(request -> request.result.completeExceptionally(refusal));
        waiting.clear();
    }

    private void lose(String why) {
        owner = 0;
        lastBatch = 0;
        List<OwnedSession> lost = sessions();
        owned.clear();
        lost.forEach(session -> session.end(DisconnectReason.UNAVAILABLE, "connect again: " + why));
    }
}
