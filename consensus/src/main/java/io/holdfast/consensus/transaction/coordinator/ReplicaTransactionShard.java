package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionCommand;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.internal.v1.TransactionReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Gives the coordinator access to its replica. Operations that arrive while a command is in flight share the next one. Any thread. */
final class ReplicaTransactionShard implements TransactionShard {
    private static final CommandQueue.Limit LIMIT = new CommandQueue.Limit(
            10_000, "try again in a moment: the coordinator of transactions has too many requests");

    /** Leaves room for one more request in the smallest Raft entry. */
    private static final int COMMAND_BYTES = 16 << 10;

    private final Replica replica;
    private final Executor executor;
    private final CommandQueue<Request, TransactionReply> commands;

    private record Request(List<TransactionOperation> operations, CompletableFuture<TransactionAnswer> result)
            implements CommandQueue.Request {}

    ReplicaTransactionShard(Replica replica, Executor executor, Timer timer) {
        this.replica = replica;
        this.executor = executor;
        commands = new CommandQueue<>(
                LIMIT,
                TransactionTable.TYPE,
                TransactionReply.parser(),
                replica.entries(),
                executor,
                timer,
                ReplicaTransactionShard::decide);
    }

    @Override
    public CompletableFuture<TransactionAnswer> submit(List<TransactionOperation> operations) {
        if (!replica.isOpen() || !replica.group().isReadyLeader()) {
            return CompletableFuture.failedFuture(replica.notLeader());
        }
        Request request = new Request(operations, new CompletableFuture<>());
        commands.offer(request);
        return request.result;
    }

    private static CommandQueue.Decision<Request, TransactionReply> decide(List<Request> requests) {
        TransactionCommand.Builder command = TransactionCommand.newBuilder();
        int taken = 0;
        for (int bytes = 0; taken < requests.size() && bytes < COMMAND_BYTES; taken++) {
            for (TransactionOperation operation : requests.get(taken).operations) {
                command.addOperations(operation);
                bytes += operation.getSerializedSize();
            }
        }
        List<Request> written = requests.subList(0, taken);
        List<Request> rest = requests.subList(taken, requests.size());
        return new CommandQueue.Decision<>(command.build(), (reply, failure) -> {
            answer(written, reply, failure);
            return rest;
        });
    }

    private static void answer(List<Request> requests, @Nullable TransactionReply reply, @Nullable Throwable failure) {
        int answers = 0;
        for (Request request : requests) {
            answers += request.operations.size();
            if (reply == null) {
                request.result.completeExceptionally(failure);
            } else {
                request.result.complete(reply.getAnswers(answers - 1));
            }
        }
    }

    @Override
    public <T> T ask(TableQuestion<TransactionTable, T> question) {
        return replica.ask(TransactionTable.TYPE, question, hibernated -> {
            throw replica.notLeader();
        });
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return replica.barrier().thenRunAsync(() -> {}, executor);
    }

    @Override
    public long nowMs() {
        return replica.nowMs();
    }
}
