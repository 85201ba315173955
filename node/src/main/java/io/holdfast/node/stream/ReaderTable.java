package io.holdfast.node.stream;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.ReaderState;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.StreamConsumerConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The readers of streams that this node knows, and when each was used. In memory only; any thread. */
public final class ReaderTable {
    /** A client needs a moment between two reads, and so does the news of a read at another node. */
    static final long GRACE_MS = 750;

    /** A deleted reader is remembered so long, so that a late copy does not bring it back. */
    private static final long DELETED_MS = 3_000;

    /** The other nodes learn of the use of a reader after this time at the latest. */
    private static final long USED_COPY_MS = 10_000;

    /** A reader that is unused for so long makes room for new ones of its owner. */
    static final long EVICTABLE_MS = 2_000;

    private static final int READER_BYTES = 1_000;
    private static final Comparator<ReaderState> ORDER =
            Comparator.comparingLong(ReaderState::getRevision).thenComparingLong(ReaderState::getStep);

    private final MemoryShare memory;

    /** The longest unused comes first. */
    private final Map<Key, Row> rows = new LinkedHashMap<>();

    private final SetMultimap<Long, Row> byTopic = HashMultimap.create();
    private final SetMultimap<String, Row> byDeliverSubject = HashMultimap.create();
    private final Map<String, Long> bytesByOwner = new HashMap<>();
    private long bytes;
    private long nowMs;
    private long pushVersion;

    /** Each owner has names of its own. */
    public record Key(long topicId, String owner, String name) {
        public static Key of(ReaderState reader) {
            return new Key(
                    reader.getTopicId(), reader.getOwner(), reader.getGroup().getName());
        }
    }

    /** @param used those of which the other nodes must get a copy */
    record Due(List<ReaderState> used, List<ReaderState> expired) {}

    private static final class Row {
        private final long bytes;
        private ReaderState state;
        private long usedMs;
        private long copiedMs;
        private boolean isUsedHere;
        private boolean hasArbiterMissedUse;

        Row(ReaderState state) {
            this.state = state;
            bytes = READER_BYTES + 2L * state.getSerializedSize();
        }

        StreamConsumerConfig config() {
            return state.getGroup().getConfig().getStreamConsumer();
        }
    }

    /** @param memory readers use at most a quarter of it */
    ReaderTable(MemoryShare memory) {
        this.memory = memory;
    }

    /** Also returns a reader that was deleted a moment ago. */
    public synchronized @Nullable ReaderState get(Key key) {
        Row row = rows.get(key);
        return row == null ? null : row.state;
    }

    public synchronized List<ReaderState> of(long topicId) {
        return byTopic.get(topicId).stream().map(row -> row.state).toList();
    }

    public synchronized List<ReaderState> deliveringTo(String subject) {
        return byDeliverSubject.get(subject).stream().map(row -> row.state).toList();
    }

    /** Rises whenever a reader with a deliver subject is created or changed. */
    public synchronized long pushVersion() {
        return pushVersion;
    }

    synchronized boolean isEmpty() {
        return rows.isEmpty();
    }

    /**
     * Keeps a state if it is newer than the known one.
     *
     * @return the state that stays instead; null if the offer has won
     * @throws Refusal OVERLOADED if the owner has no memory left
     */
    synchronized @Nullable ReaderState offer(ReaderState reader) {
        Key key = Key.of(reader);
        Row known = rows.get(key);
        if (known != null && ORDER.compare(reader, known.state) <= 0) {
            return known.state;
        }
        touch(key);
        if (known != null && known.state.getRevision() == reader.getRevision()) {
            known.state = reader;
            return null;
        }
        Row row = new Row(reader);
        makeRoom(key.owner, row.bytes - (known == null ? 0 : known.bytes));
        if (known != null) {
            forget(known);
        }
        add(key, row);
        return null;
    }

    /** Some clients leave a reader behind for each list of keys. */
    private void makeRoom(String owner, long more) {
        Iterator<Row> oldest = rows.values().iterator();
        while (more > 0 && !fits(owner, more)) {
            Row row = oldest.hasNext() ? oldest.next() : null;
            if (row == null || nowMs - row.usedMs < EVICTABLE_MS) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "use fewer readers at a time: the node has no memory for more");
            }
            if (row.state.getOwner().equals(owner)) {
                oldest.remove();
                forget(row);
            }
        }
    }

    /** An owner gets three quarters of what the others have left. */
    private boolean fits(String owner, long more) {
        long own = bytesByOwner.getOrDefault(owner, 0L);
        return own + more <= (memory.bytesMax() / 4 - (bytes - own)) / 4 * 3;
    }

    private void add(Key key, Row row) {
        row.usedMs = nowMs;
        row.copiedMs = nowMs;
        rows.put(key, row);
        if (!row.state.getDeleted()) {
            byTopic.put(key.topicId, row);
        }
        if (!row.config().getDeliverSubject().isEmpty()) {
            byDeliverSubject.put(row.config().getDeliverSubject(), row);
            pushVersion++;
        }
        bytesByOwner.merge(key.owner, row.bytes, Long::sum);
        bytes += row.bytes;
        memory.take(row.bytes);
    }

    private void forget(Row row) {
        byTopic.remove(row.state.getTopicId(), row);
        byDeliverSubject.remove(row.config().getDeliverSubject(), row);
        bytesByOwner.computeIfPresent(row.state.getOwner(), (owner, own) -> own == row.bytes ? null : own - row.bytes);
        bytes -= row.bytes;
        memory.release(row.bytes);
    }

    /** A client of this node uses the reader. */
    public synchronized void used(Key key) {
        Row row = touch(key);
        if (row != null) {
            row.isUsedHere = true;
        }
    }

    /** The arbiter has not got the copy that reports a use. It would end the reader too early. */
    synchronized void missedByArbiter(Key key) {
        Row row = rows.get(key);
        if (row != null) {
            row.hasArbiterMissedUse = true;
        }
    }

    /** The readers whose copies must be repeated, as far as their arbiters answer. */
    synchronized List<ReaderState> takeMissed(IntPredicate answers) {
        List<ReaderState> missed = new ArrayList<>();
        for (Row row : rows.values()) {
            if (row.hasArbiterMissedUse && answers.test(row.state.getArbiter())) {
                row.hasArbiterMissedUse = false;
                missed.add(row.state);
            }
        }
        return missed;
    }

    /** A client of another node has used the reader. */
    synchronized void copied(ReaderState reader) {
        touch(Key.of(reader));
        try {
            offer(reader);
        } catch (Refusal noMemory) {
            // The reader works at the other nodes.
        }
    }

    private @Nullable Row touch(Key key) {
        Row row = rows.remove(key);
        if (row != null) {
            row.usedMs = nowMs;
            rows.put(key, row);
        }
        return row;
    }

    /** Moves the clock, and forgets the readers that were unused for too long. */
    synchronized Due pass(long elapsedMs) {
        nowMs += elapsedMs;
        Due due = new Due(new ArrayList<>(), new ArrayList<>());
        for (Iterator<Row> all = rows.values().iterator(); all.hasNext(); ) {
            Row row = all.next();
            long idleMsMax = row.state.getDeleted()
                    ? DELETED_MS
                    : Durations.toMillis(row.config().getIdleMax());
            if (nowMs - row.usedMs > idleMsMax + GRACE_MS) {
                all.remove();
                forget(row);
                due.expired.add(row.state);
            } else if (row.isUsedHere && nowMs - row.copiedMs >= Math.min(USED_COPY_MS, idleMsMax / 4)) {
                row.isUsedHere = false;
                row.copiedMs = nowMs;
                due.used.add(row.state);
            }
        }
        due.expired.removeIf(ReaderState::getDeleted);
        return due;
    }
}
