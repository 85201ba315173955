package io.holdfast.node.replica;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.node.metadata.ClusterState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers over a restart how far the replicas had applied their logs. Raft stores no commit index, so a replica that finds no leader
 * would stay at its last checkpoint. The entries are also {@link LogWitnesses}. It has a thread of its own, because the disk can block.
 */
public final class KnownCommits implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(KnownCommits.class);
    private static final long ROUND_MS = 100;
    /** In an ordinary start, the groups have leaders before this round. */
    private static final int FIRST_RECALL = 30;
    /** For each this many open replicas, a round passes without a write. So the cost does not grow with their number. */
    private static final int REPLICAS_PER_ROUND = 200;

    private final CommitFile file;
    private final ClusterState state;
    private final MetadataReplica metadata;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(ThreadPools.daemons("commits"));
    private final RateLimiter warnings = RateLimiter.create(1 / 600.0);
    /** Entries from before the start that their replicas have not applied again. */
    private final Map<GroupId, EntryId> earlier;

    private Map<GroupId, EntryId> stored = Map.of();
    private long rounds;

    /** The node must have added the replicas that it had before, and not have opened them. */
    public KnownCommits(Path path, ClusterState state, MetadataReplica metadata, LogWitnesses witnesses) {
        this.file = new CommitFile(path, metadata.self().incarnation());
        this.state = state;
        this.metadata = metadata;
        this.earlier = read(file);
        witnesses.appliedBeforeStart(earlier, path);
        state.replaying().addAll(earlier.keySet());
        thread.scheduleWithFixedDelay(() -> round(false), ROUND_MS, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    private static Map<GroupId, EntryId> read(CommitFile file) {
        try {
            return file.read();
        } catch (IOException e) {
            LOG.warn("check the disk: the node starts without {}, which it cannot read: {}", file.path(), e.toString());
            return new HashMap<>();
        }
    }

    private void round(boolean isLast) {
        try {
            if (++rounds >= FIRST_RECALL) {
                earlier.entrySet().removeIf(one -> recall(one.getKey(), one.getValue()));
                state.replaying().retainAll(earlier.keySet());
            }
            if (isLast || rounds % (1 + state.openReplicas().size() / REPLICAS_PER_ROUND) == 0) {
                store();
            }
        } catch (IOException | RuntimeException e) {
            if (warnings.tryAcquire()) {
                LOG.warn("cannot update {}, and will try again: {}", file.path(), e.toString());
            }
        }
    }

    /** Returns whether the entry is applied, or cannot be: a log of the shared engine can lose its unflushed end. */
    private boolean recall(GroupId id, EntryId committed) {
        PartitionReplica replica = state.replica(id);
        if (id.isPartition() && replica == null) {
            return true;
        }
        ReplicatedGroup group = replica == null ? metadata.group() : replica.group();
        if (group.leaderNode() == 0) {
            group.recallCommit(committed);
        }
        EntryId end = group.logEnd();
        boolean isMissing = group.isOpen() && (end.index() < committed.index() || end.term() < committed.term());
        return isMissing || group.appliedIndex() >= committed.index();
    }

    private void store() throws IOException {
        Map<GroupId, EntryId> commits = new HashMap<>(earlier);
        add(commits, GroupId.METADATA, metadata.appliedAfterCheckpoint());
        state.openReplicas()
                .forEach(replica -> add(commits, replica.group().group(), replica.appliedAfterCheckpoint()));
        if (!commits.equals(stored)) {
            file.write(commits);
            stored = commits;
        }
    }

    private static void add(Map<GroupId, EntryId> commits, GroupId group, @Nullable EntryId applied) {
        if (applied != null) {
            commits.merge(group, applied, Comparators::max);
        }
    }

    @Override
    public void close() {
        thread.execute(() -> round(true));
        MoreExecutors.shutdownAndAwaitTermination(thread, 10, TimeUnit.SECONDS);
    }
}
