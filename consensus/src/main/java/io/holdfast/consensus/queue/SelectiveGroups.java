package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.QueueAdvance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a partition that want only some records, at its leader. Keeps a {@link MatchSearch} for each, and moves their cursors where
 * no lease does. In memory only; any thread.
 */
public final class SelectiveGroups {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final QueueResources resources;
    private final Map<Long, MatchSearch> searches = new ConcurrentHashMap<>();

    /** Groups for which {@link #passOver} is under way. */
    private final Set<Long> moving = ConcurrentHashMap.newKeySet();

    SelectiveGroups(QueuePartition partition, QueueCoordinator coordinator, QueueResources resources) {
        this.partition = partition;
        this.coordinator = coordinator;
        this.resources = resources;
    }

    /** The search of a group; null if the group wants all records, or is unknown. */
    @Nullable
    MatchSearch of(long groupId, @Nullable QueuePolicy policy) {
        if (policy == null || !policy.isSelective()) {
            return null;
        }
        MatchSearch known = searches.get(groupId);
        if (known != null && !known.filter.equals(policy.filter()) && searches.remove(groupId, known)) {
            known.close();
        }
        return searches.computeIfAbsent(
                groupId,
                id -> new MatchSearch(partition, policy, () -> cursor(groupId, policy), resources, coordinator::wake));
    }

    MatchingOffsets matches(long groupId, @Nullable QueuePolicy policy) {
        MatchSearch search = of(groupId, policy);
        return search == null ? MatchingOffsets.UNKNOWN : search.matches();
    }

    private long cursor(long groupId, QueuePolicy policy) {
        Long started = partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null ? null : state.next();
        });
        return started != null ? started : policy.start().in(partition);
    }

    /** Completes when the leader has looked ahead for the group's records, or has tried for half a second, or cannot read on. */
    public CompletableFuture<Void> whenSearched(long groupId) {
        return whenSearched(groupId, resources.policies().of(groupId));
    }

    private CompletableFuture<Void> whenSearched(long groupId, @Nullable QueuePolicy policy) {
        MatchSearch search = of(groupId, policy);
        return search == null ? DONE : search.proceed().exceptionally(membersGetIt -> null);
    }

    /**
     * Moves the cursor of each group to the next record that it wants, so that the records before it hold back neither retention nor
     * hibernation. Call it once per second.
     *
     * @param groupIds all selective groups of the topic
     * @param activate is called before a write, because the partition may be hibernated
     * @return fails if a cursor could not be moved; the next call tries again
     */
    public CompletableFuture<Void> passOver(Collection<Long> groupIds, Supplier<CompletableFuture<Void>> activate) {
        keepOnly(groupIds);
        return CompletableFuture.allOf(groupIds.stream()
                .filter(moving::add)
                .map(groupId -> DONE.thenCompose(ok -> whenSearched(groupId))
                        .thenCompose(ok -> passOver(groupId, activate))
                        .whenComplete((ok, failure) -> moving.remove(groupId)))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> passOver(long groupId, Supplier<CompletableFuture<Void>> activate) {
        QueuePolicy policy = resources.policies().of(groupId);
        if (policy == null) {
            return DONE;
        }
        long cursor = cursor(groupId, policy);
        MatchingOffsets matches = matches(groupId, policy);
        long wanted = firstWanted(groupId, matches, cursor);
        return wanted == cursor
                ? DONE
                : activate.get()
                        .thenCompose(ok -> coordinator.operators().open(groupId, policy))
                        .thenCompose(ok -> advance(groupId, matches, cursor, wanted));
    }

    /** The first offset from the cursor on that the group may get. Matches do not count if a snapshot has settled them. */
    private long firstWanted(long groupId, MatchingOffsets matches, long cursor) {
        long until = matches.until(cursor);
        List<StatusRange> first = partition.ask(
                table -> matches.narrow(table.stateOrUnstarted(groupId, cursor).untouched(cursor, until), 1));
        return first.isEmpty() ? until : first.get(0).from();
    }

    /** Moves the cursor of a started group towards an offset, as far as the matches are known. A purge then counts only matches. */
    CompletableFuture<Void> advance(long groupId, QueuePolicy policy, long target) {
        return !policy.isSelective()
                ? DONE
                : whenSearched(groupId, policy)
                        .thenCompose(ok -> advance(groupId, matches(groupId, policy), cursor(groupId, policy), target));
    }

    private CompletableFuture<Void> advance(long groupId, MatchingOffsets matches, long cursor, long target) {
        if (cursor >= Math.min(target, matches.until(cursor))) {
            return DONE;
        }
        QueueAdvance advance = matches.advance(cursor, target);
        return write(groupId, advance)
                .thenCompose(ok -> advance(groupId, matches, MatchingOffsets.end(advance), target));
    }

    private CompletableFuture<Void> write(long groupId, QueueAdvance advance) {
        return coordinator
                .change(table ->
                        QueueCoordinator.operation(groupId).setAdvance(advance).build())
                .thenApply(result -> null);
    }

    void clear() {
        keepOnly(List.of());
    }

    private void keepOnly(Collection<Long> groupIds) {
        searches.forEach((groupId, search) -> {
            if (!groupIds.contains(groupId) && searches.remove(groupId, search)) {
                search.close();
            }
        });
    }
}
