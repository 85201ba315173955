package io.holdfast.consensus.session;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.SessionCommand;
import io.holdfast.internal.v1.SessionReply;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Gives the coordinator of MQTT sessions access to its replica. Steps that arrive while a command is in flight share the next one. Any
 * thread.
 */
final class ReplicaSessionShard implements SessionShard {
    private static final CommandQueue.Limit LIMIT =
            new CommandQueue.Limit(20_000, "try again in a moment: a shard of sessions has too many requests");

    /** Fits into the smallest Raft entry, since a shard has no batches. A larger step is written alone. */
    private static final int COMMAND_BYTES = 96 << 10;

    private final Replica replica;
    private final CommandQueue<Request, SessionReply> commands;

    private record Request(SessionStep step, CompletableFuture<SessionStepResult> result)
            implements CommandQueue.Request {}

    ReplicaSessionShard(Replica replica, Executor executor, Timer timer) {
        this.replica = replica;
        commands = new CommandQueue<>(
                LIMIT,
                SessionTable.TYPE,
                SessionReply.parser(),
                replica.entries(),
                executor,
                timer,
                ReplicaSessionShard::decide);
    }

    @Override
    public GroupId id() {
        return replica.group().group();
    }

    @Override
    public long leadingTerm() {
        long term = replica.isOpen() ? replica.group().term() : 0;
        return term != 0 && replica.group().isReadyLeader() && replica.group().term() == term ? term : 0;
    }

    @Override
    public Refusal notLeader() {
        return replica.notLeader();
    }

    @Override
    public CompletableFuture<SessionStepResult> submit(SessionStep step) {
        if (leadingTerm() == 0) {
            return CompletableFuture.failedFuture(notLeader());
        }
        Request request = new Request(step, new CompletableFuture<>());
        commands.offer(request);
        return request.result;
    }

    private static CommandQueue.Decision<Request, SessionReply> decide(List<Request> requests) {
        SessionCommand.Builder command = SessionCommand.newBuilder();
        int bytes = 0;
        for (Request request : requests) {
            bytes += request.step.getSerializedSize();
            if (bytes > COMMAND_BYTES && command.getStepsCount() > 0) {
                break;
            }
            command.addSteps(request.step);
        }
        int taken = command.getStepsCount();
        return new CommandQueue.Decision<>(command.build(), (reply, failure) -> {
            for (int i = 0; i < taken; i++) {
                if (reply == null) {
                    requests.get(i).result.completeExceptionally(failure);
                } else {
                    requests.get(i).result.complete(reply.getResults(i));
                }
            }
            return requests.subList(taken, requests.size());
        });
    }

    @Override
    public <T> T ask(Function<SessionTable, T> question) {
        return replica.ask(SessionTable.TYPE, question::apply, hibernated -> {
            throw notLeader();
        });
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return replica.barrier();
    }

    @Override
    public long nowMs() {
        return replica.nowMs();
    }
}
