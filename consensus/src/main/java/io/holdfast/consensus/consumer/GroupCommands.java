package io.holdfast.consensus.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupReply;
import io.holdfast.internal.v1.ConsumerGroupResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the operations of a shard to its Raft log. Only one command is in flight at a time, so each operation is created from a state that
 * includes the previous command. Any thread.
 */
final class GroupCommands implements CommandQueue.Decider<GroupCommands.Change, ConsumerGroupReply> {
    private static final CommandQueue.Limit LIMIT =
            new CommandQueue.Limit(50_000, "slow down: too many changes of consumer groups are waiting");

    private final GroupShard shard;
    private final StateMemory memory;
    private final Consumer<Set<String>> onApplied;
    private final CommandQueue<Change, ConsumerGroupReply> changes;

    record Change(
            Function<ConsumerGroupTable, @Nullable ConsumerGroupOperation> operation,
            boolean givesWay,
            CompletableFuture<ConsumerGroupResult> result)
            implements CommandQueue.Request {}

    /** @param onApplied receives, on the executor, the groups that a command has changed */
    GroupCommands(GroupShard shard, Executor executor, StateMemory memory, Consumer<Set<String>> onApplied) {
        this.shard = shard;
        this.memory = memory;
        this.onApplied = onApplied;
        changes = new CommandQueue<>(
                LIMIT,
                ConsumerGroupTable.TYPE,
                ConsumerGroupReply.parser(),
                shard.entries(),
                executor,
                (task, delayNanos) -> {}, // no change is patient
                this);
    }

    static ConsumerGroupOperation.Builder operation(String group) {
        return ConsumerGroupOperation.newBuilder().setGroup(group);
    }

    /**
     * Writes an operation.
     *
     * @param operation creates the operation from the current state when its turn comes; returns null if there is nothing to do. If it
     *     throws a {@link Refusal}, only this call fails
     */
    CompletableFuture<ConsumerGroupResult> change(
            Function<ConsumerGroupTable, @Nullable ConsumerGroupOperation> operation) {
        return offer(new Change(operation, false, new CompletableFuture<>()));
    }

    /** As {@link #change}, but does nothing if an earlier operation of the same command changes the group. */
    CompletableFuture<ConsumerGroupResult> changeUnlessUsed(
            Function<ConsumerGroupTable, @Nullable ConsumerGroupOperation> operation) {
        return offer(new Change(operation, true, new CompletableFuture<>()));
    }

    private CompletableFuture<ConsumerGroupResult> offer(Change change) {
        changes.offer(change);
        return change.result();
    }

    void refuseWaiting(Refusal refusal) {
        changes.refuseWaiting(refusal);
    }

    @Override
    public CommandQueue.@Nullable Decision<Change, ConsumerGroupReply> decide(List<Change> all) {
        if (!shard.leads()) {
            throw shard.notLeader();
        }
        ConsumerGroupCommand.Builder command = ConsumerGroupCommand.newBuilder();
        List<Change> written = new ArrayList<>();
        List<Change> needless = new ArrayList<>();
        Set<String> groups = new LinkedHashSet<>();
        List<Change> surplus = new ArrayList<>();
        shard.ask(table -> {
            int bytes = 0;
            for (Change change : all) {
                if (bytes >= CommandQueue.COMMAND_BYTES_FULL) {
                    surplus.add(change);
                    continue;
                }
                ConsumerGroupOperation operation;
                try {
                    operation = change.operation().apply(table);
                    if (operation != null) {
                        memory.grow(
                                StateKind.CONSUMER_GROUPS,
                                GroupSizes.growth(table.state(operation.getGroup()), operation));
                    }
                } catch (Refusal refusal) { // only this change fails
                    change.result().completeExceptionally(refusal);
                    continue;
                }
                if (operation == null || (change.givesWay() && groups.contains(operation.getGroup()))) {
                    needless.add(change);
                } else {
                    command.addOperations(operation);
                    bytes += operation.getSerializedSize();
                    written.add(change);
                    groups.add(operation.getGroup());
                }
            }
            return null;
        });
        needless.forEach(change -> change.result().complete(ConsumerGroupResult.getDefaultInstance()));
        if (written.isEmpty()) {
            return null;
        }

        return new CommandQueue.Decision<>(command.build(), (reply, failure) -> {
            finish(written, reply, failure);
            if (failure == null) {
                onApplied.accept(groups);
            }
            return surplus;
        });
    }

    private static void finish(List<Change> written, @Nullable ConsumerGroupReply reply, @Nullable Throwable failure) {
        if (reply == null || reply.getResultsCount() != written.size()) {
            Throwable why = failure != null ? failure : Refusal.replacedMeanwhile();
            written.forEach(change -> change.result().completeExceptionally(why));
            return;
        }
        for (int i = 0; i < written.size(); i++) {
            written.get(i).result().complete(reply.getResults(i));
        }
    }
}
