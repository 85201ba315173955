package io.holdfast.node.metadata;

import com.google.common.base.Stopwatch;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.FollowMetadataResponse;
import io.holdfast.storage.log.DamagedLogException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces this node's replica of the metadata if it is damaged (docs/design/log.md). The replica may have lost entries or votes, so it
 * stays closed while it is a voter. The node reports the damage, and the controller takes it out of the voters. When that change is
 * committed, the replica gets an empty log, and the controller can add it again. All steps run on the thread of the reconciler.
 */
public final class MetadataRepair implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataRepair.class);
    private static final long TICK_MS = 250;
    private static final long REMIND_NANOS = 30_000_000_000L;

    private final MetadataReplica replica;
    private final MetadataOpening opening;
    private final MetadataFollower follower;
    private final DamagedReplicas damaged;
    private final Path data;
    private final ScheduledExecutorService thread;
    private boolean isGroupClosed;
    private boolean isAsking;
    private long remindAtNanos = System.nanoTime();
    /** Guarded by this object, which a step holds while it changes files. */
    private boolean closed;

    public MetadataRepair(
            MetadataReplica replica,
            MetadataOpening opening,
            MetadataFollower follower,
            DamagedReplicas damaged,
            Path data,
            ScheduledExecutorService thread) {
        this.replica = replica;
        this.opening = opening;
        this.follower = follower;
        this.damaged = damaged;
        this.data = data;
        this.thread = thread;
    }

    /**
     * Begins to watch the replica.
     *
     * @param patience how long a damaged node that knows no other one waits for a call. Its cluster may have grown since its checkpoint
     * @throws DamagedLogException if the replica is damaged, and there is no other node
     */
    public void start(Duration patience) throws IOException, InterruptedException {
        Stopwatch waited = Stopwatch.createStarted();
        while (replica.isDamaged() && !follower.knowsOthers()) {
            if (waited.elapsed().compareTo(patience) >= 0) {
                throw new DamagedLogException("run 'holdfast node repair " + data + "': the metadata are damaged, and"
                        + " this node knows no other one that has them: " + replica.damage());
            }
            Thread.sleep(TICK_MS);
        }
        thread.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized void tick() {
        if (closed || isAsking || !replica.isDamaged()) {
            return;
        }
        remind();
        closeGroup();
        isAsking = true;
        follower.askCurrent().whenCompleteAsync((answer, failure) -> take(answer), thread);
    }

    private void remind() {
        if (System.nanoTime() - remindAtNanos >= 0) {
            remindAtNanos = System.nanoTime() + REMIND_NANOS;
            LOG.warn(
                    "the metadata of this node are damaged, so it does not vote on them until it has a new copy: {}."
                            + " That needs a majority of intact nodes. If there is none, stop the node and run"
                            + " 'holdfast node repair {}'",
                    replica.damage(),
                    data);
        }
    }

    /** For damage that was found while the replica ran. */
    private void closeGroup() {
        if (!isGroupClosed && replica.group().isOpen()) {
            isGroupClosed = true;
            try {
                replica.group().close();
            } catch (IOException | RuntimeException e) { // it reads the end of the log after it has closed
                LOG.info("the damaged replica of the metadata has closed with an error: {}", e.toString());
            }
        }
    }

    /** @param answer null if no voter has given one */
    private synchronized void take(@Nullable FollowMetadataResponse answer) {
        isAsking = false;
        if (closed || answer == null || !isLeftOut(replica.self(), answer)) {
            return;
        }
        List<Peer> voters = voters(answer);
        try {
            opening.replaceLog(answer.getTerm(), voters);
            replica.startAgain(voters);
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot replace the damaged replica of the metadata yet: {}", e.toString());
            return;
        }
        isGroupClosed = false;
        damaged.remove(GroupId.METADATA);
        LOG.info("replaced the damaged replica of the metadata, and kept its files in raft/metadata-discarded");
    }

    /** Whether the committed voters of a current answer do not include this node. */
    static boolean isLeftOut(Peer self, FollowMetadataResponse answer) {
        return answer.getVotes()
                && answer.getVotersIndex() <= answer.getAppliedIndex()
                && !Peer.names(voters(answer)).contains(self.name());
    }

    private static List<Peer> voters(FollowMetadataResponse answer) {
        return answer.getVotersList().stream().map(MetadataImage::peer).toList();
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
