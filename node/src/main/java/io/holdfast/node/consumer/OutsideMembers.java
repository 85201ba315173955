package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Groups whose members a gateway keeps in memory, because they assign partitions among themselves. Nobody else can join such a group, or change
 * its offsets, until these members have left. Asked on the node that coordinates the group. Any thread.
 */
final class OutsideMembers {
    private volatile Predicate<String> hasMembers = group -> false;
    private volatile Supplier<CompletableFuture<?>> storeSubscriptions = () -> CompletableFuture.completedFuture(null);

    /** @param members whether a group has members that only the gateway knows. Must not block */
    void areKnownTo(Predicate<String> members, Supplier<CompletableFuture<?>> storeSubscriptions) {
        hasMembers = members;
        this.storeSubscriptions = storeSubscriptions;
    }

    /** Topics can be created, or begin to keep records for groups, after a member has joined. */
    CompletableFuture<?> storeSubscriptions() {
        return storeSubscriptions.get();
    }

    boolean areIn(String group) {
        return hasMembers.test(group);
    }

    /** @throws Refusal if the group has such members */
    void check(String group) {
        if (areIn(group)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY,
                    "stop the members of consumer group '" + group
                            + "' first: they use Kafka's classic protocol, which excludes others");
        }
    }
}
