package io.holdfast.node.placement;

import com.google.common.util.concurrent.Uninterruptibles;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.replica.LocalReplicas;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the replicas of deleted topics in the background. Closing an active replica takes up to a second, and new topics must not wait for
 * hundreds of them. A node that stops meanwhile finds the remaining replicas at its next start. Any thread.
 */
final class ReplicaDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDeletions.class);
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    private final LocalReplicas replicas;
    private final Executor deleters;
    private final Set<PartitionReplica> pending = ConcurrentHashMap.newKeySet();
    /** Each running deletion holds the read lock. */
    private final ReadWriteLock running = new ReentrantReadWriteLock();

    private volatile boolean isClosed;

    /** @param deleters threads that do nothing urgent, because their queue can be long */
    ReplicaDeletions(LocalReplicas replicas, Executor deleters) {
        this.replicas = replicas;
        this.deleters = deleters;
    }

    /** Has no effect if the replica is pending already. */
    void add(PartitionReplica replica) {
        if (pending.add(replica)) {
            ThreadPools.tryExecute(deleters, () -> delete(replica));
        }
    }

    boolean isPending(PartitionReplica replica) {
        return pending.contains(replica);
    }

    private void delete(PartitionReplica replica) {
        running.readLock().lock();
        try {
            if (!isClosed) {
                replicas.delete(replica);
            }
        } catch (RuntimeException e) {
            LOG.error("could not completely delete {}", replica.group().group(), e);
        } finally {
            pending.remove(replica);
            running.readLock().unlock();
        }
    }

    /** Begins no further deletion, and waits for the running ones. They need the Raft groups and the state tables, which close next. */
    void close() {
        isClosed = true;
        if (Uninterruptibles.tryLockUninterruptibly(running.writeLock(), CLOSE_PATIENCE)) {
            running.writeLock().unlock();
        }
    }
}
