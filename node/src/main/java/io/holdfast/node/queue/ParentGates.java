package io.holdfast.node.queue;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.HeldKeys;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.FindHeldKeysRequest;
import io.holdfast.internal.v1.ParentPartition;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.node.metadata.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Determines which keys a group must not get from a partition yet. This applies to groups that keep an order, in a partition that was split
 * off from another: they must first settle the earlier records of a key in the parent partition. Dispatchers ask for the keys. They are
 * refreshed from the parents' leaders a few times per second, only while they are needed. A key that is free stays so until the group goes
 * back in the parent partition, or the partition gets another leader. In memory only; any thread.
 */
public final class ParentGates {
    private final ClusterState state;
    /** Gates that were checked since the last round and hold back keys. */
    private final Set<Gate> asked = ConcurrentHashMap.newKeySet();

    /** The questions to parents' leaders whose answers count. */
    private final Map<Gate, Object> questions = new ConcurrentHashMap<>();

    private final Map<Gate, Answer> answers = new ConcurrentHashMap<>();

    private record Gate(long queueGroupId, GroupId partition) {}

    /** @param term of the partition's leader when it asked */
    private record Answer(HeldKeys keys, long term) {}

    /** Asks the leader of a parent partition, which can be any node. */
    @FunctionalInterface
    interface Parents {
        CompletableFuture<HeldKeys> heldKeys(GroupId parent, FindHeldKeysRequest question);
    }

    public ParentGates(ClusterState state) {
        this.state = state;
    }

    /** The keys that a group must not get from a partition yet. */
    HeldKeys heldKeys(long queueGroupId, GroupId partition) {
        if (parent(partition) == null) {
            return HeldKeys.NONE;
        }
        Gate gate = new Gate(queueGroupId, partition);
        Answer answer = answers.get(gate);
        HeldKeys held = answer != null && answer.term == term(partition) ? answer.keys : HeldKeys.ALL;
        if (!held.isEmpty()) {
            asked.add(gate);
        }
        return held;
    }

    /** Holds back all keys until the parent's leader has answered again, because the group is going back in the parent partition. */
    synchronized void doubt(long queueGroupId, GroupId partition) {
        Gate gate = new Gate(queueGroupId, partition);
        questions.remove(gate);
        answers.remove(gate);
    }

    /** Returns whether the answer releases keys. */
    private synchronized boolean answered(Gate gate, Object question, @Nullable Answer answer) {
        if (!questions.remove(gate, question) || answer == null) {
            return false;
        }
        Answer before = answers.put(gate, answer);
        return !answer.equals(before) && !answer.keys.all();
    }

    private long term(GroupId partition) {
        PartitionReplica here = state.replica(partition);
        return here == null ? 0 : here.group().term();
    }

    private @Nullable ParentPartition parent(GroupId partition) {
        PartitionAssignment assignment = state.image().partition(partition);
        return assignment == null || !assignment.hasParent() ? null : assignment.getParent();
    }

    /** Asks the parents' leaders about all gates that were found to hold back keys. */
    void round(Parents parents) {
        for (Gate gate : List.copyOf(asked)) {
            asked.remove(gate);
            PartitionAssignment child = state.image().partition(gate.partition);
            Object question = new Object();
            if (child != null && child.getParent().hasEndOffset() && questions.putIfAbsent(gate, question) == null) {
                ask(parents, gate, child, question);
            }
        }
        answers.keySet().removeIf(gate -> parent(gate.partition) == null);
    }

    private void ask(Parents parents, Gate gate, PartitionAssignment child, Object question) {
        long term = term(gate.partition);
        ParentPartition parent = child.getParent();
        parents.heldKeys(
                        GroupId.ofPartition(gate.partition.topicId(), parent.getPartition()),
                        FindHeldKeysRequest.newBuilder()
                                .setGroupId(gate.queueGroupId)
                                .setPartition(parent.getPartition())
                                .setEndOffset(parent.getEndOffset())
                                .setFirstHash(child.getKeys().getFirst())
                                .build())
                .whenComplete((keys, failure) -> {
                    PartitionReplica here = state.replica(gate.partition);
                    if (answered(gate, question, failure == null ? new Answer(keys, term) : null) && here != null) {
                        here.queues().coordinator().wake();
                    }
                });
    }
}
