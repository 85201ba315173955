package io.holdfast.consensus.subject;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.DerivedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offsets of each subject, for the replicas of one node. It is derived from the logs, and exists only while a replica needs it. After a
 * failure it is deleted and built again; readers scan meanwhile. One thread, except where a method says otherwise.
 */
public final class SubjectIndex implements AutoCloseable {
    static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(SubjectIndex.class);

    private final Path directory;
    private final LongSupplier nanos;
    private final BooleanSupplier isDiskFull;
    private final ReadPlans plans = new ReadPlans();
    private final Map<GroupId, Indexed> replicas = new HashMap<>();
    private volatile @Nullable DerivedTable table;
    private volatile boolean isStopping;
    private volatile long lag;
    private long opensAtNanos;
    private long attachments;
    private boolean mayHaveOrphans = true;

    private static final class Indexed {
        final ReplicaSubjects readers;
        final IndexWriter writer;
        long stepsAtNanos;
        boolean isAttached;

        Indexed(ReplicaSubjects readers, IndexWriter writer, long nowNanos) {
            this.readers = readers;
            this.writer = writer;
            this.stepsAtNanos = nowNanos;
        }
    }

    public SubjectIndex(Path directory, LongSupplier nanos, BooleanSupplier isDiskFull) {
        this.directory = directory;
        this.nanos = nanos;
        this.isDiskFull = isDiskFull;
        this.opensAtNanos = nanos.getAsLong();
    }

    /** Offsets of all replicas that were not indexed after the last round. Any thread. */
    public long lag() {
        return lag;
    }

    /**
     * Does a bounded part of the work for each replica.
     *
     * @param isComplete false if other replicas may need their rows, because the node does not know all topics yet
     * @return whether more work waits
     */
    public boolean round(Map<GroupId, IndexSource> wanted, boolean isComplete) {
        boolean hasMore = false;
        try {
            forgetAllBut(wanted);
            if (!wanted.isEmpty() && nanos.getAsLong() - opensAtNanos >= 0) {
                hasMore = work(opened(), wanted, isComplete);
            } else if (wanted.isEmpty() && isComplete && mayHaveOrphans) {
                mayHaveOrphans = false;
                close();
                DerivedTable.delete(directory);
            }
        } catch (IOException e) {
            discard(e);
        }
        lag = wanted.entrySet().stream()
                .mapToLong(one -> lag(one.getKey(), one.getValue()))
                .sum();
        return hasMore;
    }

    private void forgetAllBut(Map<GroupId, IndexSource> wanted) {
        mayHaveOrphans |= replicas.entrySet().removeIf(one -> {
            IndexSource source = wanted.get(one.getKey());
            boolean isGone = source == null || source.subjects() != one.getValue().readers;
            if (isGone) {
                one.getValue().readers.use(null);
            }
            return isGone;
        });
    }

    private DerivedTable opened() throws IOException {
        DerivedTable open = table;
        if (open == null) {
            open = DerivedTable.open(directory);
            table = open;
            mayHaveOrphans = true;
        }
        return open;
    }

    private boolean work(DerivedTable open, Map<GroupId, IndexSource> wanted, boolean isComplete) throws IOException {
        if (isComplete && mayHaveOrphans) {
            deleteAllBut(open, wanted.keySet());
            mayHaveOrphans = false;
        }
        boolean hasMore = false;
        for (Map.Entry<GroupId, IndexSource> one : wanted.entrySet()) {
            long now = nanos.getAsLong();
            IndexSource source = one.getValue();
            Indexed replica = replicas.computeIfAbsent(
                    one.getKey(),
                    group -> new Indexed(source.subjects(), new IndexWriter(open, group, source, now), now));
            if (!isStopping && now - replica.stepsAtNanos >= 0) {
                hasMore |= step(open, one.getKey(), replica, now);
            }
            String failure = open.failure();
            if (failure != null) {
                throw new IOException(failure);
            }
        }
        return hasMore;
    }

    private static void deleteAllBut(DerivedTable open, Set<GroupId> wanted) throws IOException {
        int idBytes = GroupId.METADATA.bytes().length;
        List<byte[]> orphans = new ArrayList<>();
        try (DerivedTable.Cursor rows = open.cursor(new byte[0])) {
            for (byte[] from = {}; rows.seek(from); ) {
                byte[] id = Arrays.copyOf(rows.key(), idBytes);
                if (!wanted.contains(GroupId.of(id))) {
                    orphans.add(id);
                }
                from = DerivedTable.after(id);
            }
        }
        for (byte[] id : orphans) {
            open.deletePrefix(id);
        }
    }

    private boolean step(DerivedTable open, GroupId group, Indexed replica, long nowNanos) {
        boolean hasMore = false;
        try {
            hasMore = replica.writer.step(nowNanos, !isDiskFull.getAsBoolean());
        } catch (IOException | RuntimeException e) {
            replica.stepsAtNanos = nowNanos + AFTER_FAILURE.toNanos();
            LOG.info("could not index the subjects of {} yet: {}", group, e.toString());
        }
        if (!replica.isAttached && replica.writer.isVerified()) {
            replica.readers.use(new ReplicaIndex(++attachments, open, group, plans));
            replica.isAttached = true;
        }
        return hasMore;
    }

    private long lag(GroupId group, IndexSource source) {
        Indexed replica = replicas.get(group);
        long indexed = replica == null ? 0 : replica.writer.indexedUntil();
        long stable = source.stableOffset();
        return indexed >= stable ? 0 : Math.max(0, stable - Math.max(indexed, source.startOffset()));
    }

    private void discard(IOException failure) {
        close();
        if (isStopping) {
            return;
        }
        LOG.warn("building the index of subjects again; reads scan meanwhile: {}", failure.toString());
        opensAtNanos = nanos.getAsLong() + AFTER_FAILURE.toNanos();
        try {
            DerivedTable.delete(directory);
        } catch (IOException e) {
            LOG.warn("delete {}: the node cannot delete its index of subjects: {}", directory, e.toString());
        }
    }

    /** Makes the current round end soon. Any thread. */
    public void stop() {
        isStopping = true;
        DerivedTable open = table;
        if (open != null) {
            open.cancelReclaiming();
        }
    }

    @Override
    public void close() {
        replicas.values().forEach(replica -> replica.readers.use(null));
        replicas.clear();
        DerivedTable open = table;
        if (open != null) {
            table = null;
            open.close();
        }
    }
}
