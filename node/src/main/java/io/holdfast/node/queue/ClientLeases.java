package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.connection.HeldRecords;
import io.holdfast.node.connection.SampledCount;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.Settlement;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases that one client has got on one stream or connection, by token. One thread at a time changes it; any thread may look.
 * A settlement that takes another way goes unnoticed, and its lease counts until its end.
 */
final class ClientLeases implements HeldRecords {
    private static final int LEASE_BYTES = 200;
    private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final MemoryShare memory;
    private final LongSupplier nanoTime;
    private final SampledCount settled = new SampledCount();
    /** Oldest first. */
    private final Map<Key, Lease> leases = new LinkedHashMap<>();

    private @Nullable IntConsumer onEnded;
    private long searchedNanos;
    private long incompleteUntilNanos;
    private boolean isUnlisted;

    /** How the client names a lease. */
    private sealed interface Key {}

    private record Token(ByteString bytes) implements Key {}

    private record Offset(int partition, long value) implements Key {}

    private record Lease(Place place, int bytes, long sinceMs, long endNanos) {}

    ClientLeases(MemoryShare memory, LongSupplier nanoTime) {
        this.memory = memory;
        this.nanoTime = nanoTime;
        searchedNanos = nanoTime.getAsLong();
        incompleteUntilNanos = searchedNanos;
    }

    /** Gives the listener the size of each record whose lease ends. From now on, no lease is left out to save memory. */
    synchronized void onEnded(IntConsumer listener) {
        onEnded = listener;
    }

    /** @param mark what the client's tokens have before those of the response; null if it settles by offsets */
    synchronized void add(PollResponse response, @Nullable ByteString mark) {
        boolean isKept = !isUnlisted && (onEnded != null || memory.used() < memory.bytesMax() / 4);
        long nowNanos = nanoTime.getAsLong();
        long nowMs = WallClock.millis();
        int before = leases.size();
        for (Delivery one : response.getDeliveriesList()) {
            long endNanos = nowNanos + Durations.toNanos(one.getLease());
            if (isKept) {
                Place place = new Place(
                        0,
                        response.getGroupId(),
                        one.getRecord().getPartition(),
                        one.getRecord().getOffset());
                leases.put(
                        mark == null
                                ? new Offset(place.partition(), place.offset())
                                : new Token(mark.concat(one.getLeaseToken())),
                        new Lease(place, one.getSerializedSize(), nowMs, endNanos));
            } else if (endNanos - incompleteUntilNanos > 0) {
                incompleteUntilNanos = endNanos;
            }
        }
        memory.take((long) LEASE_BYTES * (leases.size() - before));
    }

    /** @param leaseOfGroup for extensions that name no time */
    synchronized void settled(List<Settlement> settlements, Duration leaseOfGroup) {
        long nowNanos = nanoTime.getAsLong();
        int before = leases.size();
        Map<Integer, Long> acceptedThrough = new HashMap<>();
        for (Settlement one : settlements) {
            Key key =
                    one.hasOffset() ? new Offset(one.getPartition(), one.getOffset()) : new Token(one.getLeaseToken());
            if (one.hasOffset() && one.getCumulative()) {
                acceptedThrough.merge(one.getPartition(), one.getOffset(), Math::max);
            }
            if (one.getOutcome() == Outcome.OUTCOME_EXTEND) {
                long endNanos = nowNanos + Durations.toNanos(one.hasDelay() ? one.getDelay() : leaseOfGroup);
                leases.computeIfPresent(
                        key, (token, lease) -> new Lease(lease.place, lease.bytes, lease.sinceMs, endNanos));
            } else {
                ended(leases.remove(key));
            }
        }
        if (!acceptedThrough.isEmpty()) {
            endIf((key, lease) -> key instanceof Offset offset
                    && offset.value <= acceptedThrough.getOrDefault(offset.partition, -1L));
        }
        settled.add(before - leases.size());
        memory.release((long) LEASE_BYTES * (before - leases.size()));
    }

    /** Forgets expired leases. It searches only a few times per second. */
    synchronized void dropExpired() {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - searchedNanos < SEARCH_NANOS) {
            return;
        }
        searchedNanos = nowNanos;
        int before = leases.size();
        endIf((key, lease) -> lease.endNanos - nowNanos <= 0);
        memory.release((long) LEASE_BYTES * (before - leases.size()));
    }

    private void endIf(BiPredicate<Key, Lease> hasEnded) {
        for (Iterator<Map.Entry<Key, Lease>> all = leases.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Key, Lease> one = all.next();
            Lease lease = one.getValue();
            if (hasEnded.test(one.getKey(), lease)) {
                all.remove();
                ended(lease);
            }
        }
    }

    private void ended(@Nullable Lease lease) {
        if (lease != null && onEnded != null) {
            onEnded.accept(lease.bytes);
        }
    }

    /** The deliveries, with nothing but their tokens. */
    synchronized List<Delivery> tokens() {
        return leases.keySet().stream()
                .filter(Token.class::isInstance)
                .map(token -> Delivery.newBuilder()
                        .setLeaseToken(((Token) token).bytes)
                        .build())
                .toList();
    }

    @Override
    public synchronized int count() {
        return incompleteUntilNanos - nanoTime.getAsLong() > 0 ? UNKNOWN : (int) live().count();
    }

    @Override
    public synchronized List<Entry> oldest(Predicate<Place> isWanted, int countMax) {
        return live().filter(lease -> isWanted.test(lease.place))
                .limit(countMax)
                .map(lease -> new Entry(lease.place, lease.sinceMs))
                .toList();
    }

    private Stream<Lease> live() {
        long nowNanos = nanoTime.getAsLong();
        return leases.values().stream().filter(lease -> lease.endNanos - nowNanos > 0);
    }

    @Override
    public SampledCount settled() {
        return settled;
    }

    @Override
    public synchronized void unlisted() {
        isUnlisted = true;
        memory.release((long) LEASE_BYTES * leases.size());
        leases.clear();
    }
}
