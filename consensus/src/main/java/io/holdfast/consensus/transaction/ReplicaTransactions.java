package io.holdfast.consensus.transaction;

import com.google.protobuf.Empty;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.internal.v1.EndTransactionsCommand;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the ends of transactions in a partition, and keeps a partition with open transactions from hibernating. One command is in flight
 * at a time. Ends that arrive meanwhile share the next one, and small waiting batches share its entry. Any thread. Nothing here is stored:
 * coordinators repeat an end until it is answered.
 */
public final class ReplicaTransactions implements ReplicaComponent {
    private static final int WAITING_MAX = 4096;
    /** An end has at most 37 bytes, and the smallest entry has room for 64 KiB of commands. */
    private static final int ENDS_PER_COMMAND_MAX = 1000;

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private record Waiting(TransactionEnd end, CompletableFuture<Void> applied) {}

    private final Replica replica;
    private final List<Waiting> waiting = new ArrayList<>();
    private boolean isInFlight;

    public ReplicaTransactions(Replica replica) {
        this.replica = replica;
    }

    /** Completes when this replica, which must lead, has applied the end. Activates a hibernated partition. */
    public CompletableFuture<Void> end(TransactionEnd end) {
        return replica.activate().thenCompose(ok -> offer(end));
    }

    private CompletableFuture<Void> offer(TransactionEnd end) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        synchronized (this) {
            if (waiting.size() >= WAITING_MAX) {
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "try again: " + WAITING_MAX + " transactions wait to end in this partition",
                        RETRY_AFTER);
            }
            waiting.add(new Waiting(end, applied));
            if (isInFlight) {
                return applied;
            }
            isInFlight = true;
        }
        proposeWaiting();
        return applied;
    }

    /** A loop, because a replica that does not lead refuses at once, and recursion could then overflow the stack. */
    private void proposeWaiting() {
        for (List<Waiting> next = take(); !next.isEmpty(); next = take()) {
            List<Waiting> ends = next;
            EndTransactionsCommand.Builder command = EndTransactionsCommand.newBuilder();
            ends.forEach(one -> command.addEnds(one.end));
            CompletableFuture<?> answered = replica.propose(OpenTransactions.TYPE, command.build(), Empty.parser())
                    .whenComplete((reply, failure) -> answer(ends, failure));
            if (!answered.isDone()) {
                answered.whenComplete((reply, failure) -> proposeWaiting());
                return;
            }
        }
    }

    private synchronized List<Waiting> take() {
        List<Waiting> first = waiting.subList(0, Math.min(waiting.size(), ENDS_PER_COMMAND_MAX));
        List<Waiting> taken = List.copyOf(first);
        first.clear();
        isInFlight = !taken.isEmpty();
        return taken;
    }

    private static void answer(List<Waiting> ends, @Nullable Throwable failure) {
        for (Waiting one : ends) {
            if (failure == null) {
                one.applied.complete(null);
            } else {
                one.applied.completeExceptionally(failure);
            }
        }
    }

    @Override
    public boolean isActive() {
        return replica.isOpen() && replica.number(OpenTransactions.TYPE, OpenTransactions::count) > 0;
    }
}
