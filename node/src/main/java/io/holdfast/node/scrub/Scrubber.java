package io.holdfast.node.scrub;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.ReplicaLog.Checked;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.record.WallClock;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the journal, the logs of all replicas on this node and the state tables, and verifies their checksums. It does this slowly every few
 * days, and at full speed on request. Damage of a replica is reported like that found by any other read, and the controller repairs it.
 * It has a thread of its own; any thread may call the methods.
 *
 * <p>Data in the page cache is not read from disk, so a damaged byte below it is only found in a later round.
 */
public final class Scrubber implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final int PIECE_BYTES = 1 << 20;
    private static final long LOOK_MS = 60_000;

    private final ClusterState state;
    private final NodeIdentity identity;
    private final StateTables tables;
    private final Supplier<JournalHealth> journal;
    private final ObjectScrub objects;
    private final Duration interval;
    private final long bytesPerSecond;
    private final Object lock = new Object();
    // Guarded by {@code lock}.
    private boolean asked;
    private boolean readsObjects;
    private boolean closed;
    private Status status = new Status(false, 0, 0, 0, Map.of(), List.of());

    /**
     * The current round, or the last one.
     *
     * @param bytesTotal bytes to read, determined at the start of the round
     * @param finishedMs end of the last complete round; 0 if there was none
     * @param damaged damage found in the round
     * @param journal damaged files of the journal that the round has found
     */
    record Status(
            boolean running,
            long bytesChecked,
            long bytesTotal,
            long finishedMs,
            Map<GroupId, String> damaged,
            List<JournalScrub.Damage> journal) {}

    /**
     * @param interval time between the end of a round and the next one; zero to run only on request
     * @param bytesPerSecond speed of a regular round
     */
    Scrubber(
            ClusterState state,
            NodeIdentity identity,
            StateTables tables,
            Supplier<JournalHealth> journal,
            ObjectScrub objects,
            Duration interval,
            long bytesPerSecond)
            throws IOException {
        this.state = state;
        this.identity = identity;
        this.tables = tables;
        this.journal = journal;
        this.objects = objects;
        this.interval = interval;
        this.bytesPerSecond = bytesPerSecond;
        this.status = new Status(false, 0, 0, identity.scrubbedMs(), Map.of(), List.of());
        Thread thread = new Thread(this::run, "scrub");
        thread.setDaemon(true);
        thread.start();
    }

    Status status() {
        synchronized (lock) {
            return status;
        }
    }

    /**
     * Starts a round, or speeds up the current one.
     *
     * @param withObjects whether to read all bytes of the objects in the tier
     */
    public void start(boolean withObjects) {
        synchronized (lock) {
            readsObjects |= withObjects;
            asked = true;
            if (!status.running) {
                status = new Status(true, 0, 0, status.finishedMs, Map.of(), List.of());
            }
            lock.notifyAll();
        }
    }

    private void run() {
        try {
            while (awaitNext()) {
                round();
            }
        } catch (InterruptedException e) {
            LOG.debug("stopping");
        }
    }

    private boolean awaitNext() throws InterruptedException {
        synchronized (lock) {
            while (!closed && !asked && !isDue()) {
                lock.wait(LOOK_MS);
            }
            return !closed;
        }
    }

    private boolean isDue() {
        return !interval.isZero() && WallClock.millis() - status.finishedMs > interval.toMillis();
    }

    private void round() throws InterruptedException {
        Map<GroupId, PartitionReplica> replicas = Map.copyOf(state.replicas());
        long total = replicas.values().stream()
                .mapToLong(replica -> replica.log().bytesOnDisk())
                .sum();
        Map<GroupId, String> damaged = new LinkedHashMap<>();
        total += verifyJournal(total);
        long checked = status().bytesChecked;
        for (Map.Entry<GroupId, PartitionReplica> one : replicas.entrySet()) {
            long before = checked;
            long offset = 0;
            try {
                one.getValue().log().verify(false);
                Checked piece = one.getValue().log().check(offset, PIECE_BYTES);
                while (piece.bytes() > 0) {
                    checked += piece.bytes();
                    offset = piece.nextOffset();
                    progress(checked, total, damaged);
                    pace(piece.bytes());
                    piece = one.getValue().log().check(offset, PIECE_BYTES);
                }
            } catch (DamagedLogException e) {
                LOG.error("{} is damaged: {}", one.getKey(), e.getMessage());
                damaged.put(one.getKey(), String.valueOf(e.getMessage()));
            } catch (IOException e) {
                LOG.info("{} was not read completely: {}", one.getKey(), e.getMessage());
            }
            LOG.debug("{}: {} bytes have correct checksums", one.getKey(), checked - before);
        }
        verifyTables(damaged);
        objects.run(takeReadsObjects(), this::pace);
        finish(checked, damaged);
    }

    private boolean takeReadsObjects() {
        synchronized (lock) {
            boolean reads = readsObjects;
            readsObjects = false;
            return reads;
        }
    }

    /** Comes first, because damage there would cost the node its identity at the next start. Returns the size of the journal. */
    private long verifyJournal(long otherBytes) throws InterruptedException {
        synchronized (lock) {
            status = new Status(true, 0, otherBytes, status.finishedMs, Map.of(), List.of());
        }

        try {
            JournalScrub scrub = new JournalScrub(journal.get());
            long total = otherBytes + scrub.bytes();
            List<JournalScrub.Damage> found = scrub.run(PIECE_BYTES, bytes -> {
                progress(status().bytesChecked + bytes, total, Map.of());
                pace(bytes);
            });
            synchronized (lock) {
                status = new Status(true, status.bytesChecked, total, status.finishedMs, Map.of(), found);
            }
            return scrub.bytes();
        } catch (IOException e) {
            LOG.info("the journal was not read completely: {}", e.getMessage());
            return 0;
        }
    }

    /** The tables belong to the whole node, so their damage is listed under the metadata group. No copy repairs it. */
    private void verifyTables(Map<GroupId, String> damaged) {
        try {
            tables.verify();
        } catch (DamagedLogException e) {
            LOG.error("{}", e.getMessage());
            damaged.put(GroupId.METADATA, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            LOG.info("the state tables were not read completely: {}", e.getMessage());
        }
    }

    private void progress(long checked, long total, Map<GroupId, String> damaged) {
        synchronized (lock) {
            status = new Status(
                    true, checked, Math.max(total, checked), status.finishedMs, Map.copyOf(damaged), status.journal);
        }
    }

    private void pace(long bytes) throws InterruptedException {
        synchronized (lock) {
            long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) * bytes / Math.max(1, bytesPerSecond);
            long left = until - System.nanoTime();
            while (!closed && !asked && left > 0) {
                lock.wait(left / 1_000_000, (int) (left % 1_000_000));
                left = until - System.nanoTime();
            }
            if (closed) {
                throw new InterruptedException("closed");
            }
        }
    }

    private void finish(long checked, Map<GroupId, String> damaged) {
        long now = WallClock.millis();
        try {
            identity.storeScrubbed(now);
        } catch (IOException e) {
            LOG.warn("could not store the end of the round: {}", e.getMessage());
        }
        LOG.info("verified {} bytes; {} replicas are damaged", checked, damaged.size());
        synchronized (lock) {
            asked = readsObjects; // that request came too late for this round
            status = new Status(asked, checked, checked, now, Map.copyOf(damaged), status.journal);
        }
    }

    /** Lets the current read finish, because an interrupt would close the file for all readers. */
    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            lock.notifyAll();
        }
    }
}
