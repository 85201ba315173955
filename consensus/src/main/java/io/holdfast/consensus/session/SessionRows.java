package io.holdfast.consensus.session;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SubscriptionPage;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT sessions of a shard, by client id, by owner and by deadline. A row stays serialized, which takes a fraction of its objects'
 * memory.
 */
final class SessionRows {
    /** What the indexes need for a row, roughly. Replicas apply it, so a change needs a feature level. */
    private static final int OVERHEAD_BYTES = 240;

    private final NavigableMap<String, Entry> byId = new TreeMap<>();
    private final Map<Long, NavigableMap<String, Entry>> byOwner = new HashMap<>();
    private final NavigableSet<Entry> byDeadline =
            new TreeSet<>(Comparator.<Entry>comparingLong(entry -> entry.dueMs).thenComparing(entry -> entry.id));
    /** Client ids that changed since the last checkpoint. */
    private final Set<String> dirty = new HashSet<>();

    private final Map<String, Long> bytesByUser = new HashMap<>();
    private long bytes;

    /** Immutable. */
    static final class Entry {
        final String id;
        final long owner;
        final long epoch;
        final boolean shares;
        private final String user;
        private final long dueMs;
        private final long bytes;

        /** Without its pages, so that an operation does not copy them. */
        private final byte[] row;

        private final List<SubscriptionPage> pages;

        private Entry(SessionRow row) {
            id = row.getClientId();
            owner = row.getOwner();
            epoch = row.getEpoch();
            shares = row.getShares();
            user = row.getUser();
            dueMs = SessionTimes.dueMs(row);
            bytes = bytesOf(row);
            pages = row.getPagesList();
            this.row = (pages.isEmpty() ? row : row.toBuilder().clearPages().build()).toByteArray();
        }

        private byte[] toBytes() {
            return pages.isEmpty() ? row : row().toByteArray();
        }

        SessionRow row() {
            try {
                return SessionRow.newBuilder().mergeFrom(row).addAllPages(pages).build();
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("the row of session '" + id + "' has changed in memory", e);
            }
        }
    }

    @Nullable
    SessionRow get(String id) {
        Entry entry = byId.get(id);
        return entry == null ? null : entry.row();
    }

    void put(SessionRow row) {
        remove(row.getClientId());
        load(row);
    }

    /** Adds a row that the last checkpoint has. */
    void load(SessionRow row) {
        Entry entry = new Entry(row);
        byId.put(entry.id, entry);
        if (entry.owner != 0) {
            byOwner.computeIfAbsent(entry.owner, first -> new TreeMap<>()).put(entry.id, entry);
        }
        if (entry.dueMs != Long.MAX_VALUE) {
            byDeadline.add(entry);
        }
        count(entry.user, entry.bytes);
    }

    private void count(String user, long growth) {
        bytes += growth;
        bytesByUser.merge(user, growth, (before, added) -> before + added == 0 ? null : before + added);
    }

    void remove(String id) {
        dirty.add(id);
        Entry entry = byId.remove(id);
        if (entry == null) {
            return;
        }
        byOwner.computeIfPresent(entry.owner, (owner, owned) -> {
            owned.remove(id);
            return owned.isEmpty() ? null : owned;
        });
        byDeadline.remove(entry);
        count(entry.user, -entry.bytes);
    }

    /** In the order of the client ids. */
    Collection<Entry> from(String id, boolean inclusive) {
        return byId.tailMap(id, inclusive).values();
    }

    /** In the order of the client ids. */
    Collection<Entry> ownedBy(long owner) {
        NavigableMap<String, Entry> owned = byOwner.get(owner);
        return owned == null ? List.of() : owned.values();
    }

    /** When the next will or expiry is due; {@link Long#MAX_VALUE} if none is. */
    long nextDueMs() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().dueMs;
    }

    SessionRow nextDue() {
        return byDeadline.first().row();
    }

    int count() {
        return byId.size();
    }

    int connectedCount() {
        return byOwner.values().stream().mapToInt(Map::size).sum();
    }

    long bytes() {
        return bytes;
    }

    long bytesOfUser(String user) {
        return bytesByUser.getOrDefault(user, 0L);
    }

    /** What a row adds to {@link #bytes}. */
    static long bytesOf(SessionRow row) {
        return OVERHEAD_BYTES + row.getSerializedSize();
    }

    /** Passes each row that has changed since the last call; null for a removed one. */
    void takeChanges(BiConsumer<String, byte @Nullable []> to) {
        for (String id : dirty) {
            Entry entry = byId.get(id);
            to.accept(id, entry == null ? null : entry.toBytes());
        }
        dirty.clear();
    }
}
