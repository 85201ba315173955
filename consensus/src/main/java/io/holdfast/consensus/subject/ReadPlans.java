package io.holdfast.consensus.subject;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.subject.SubjectFilter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest plan for each replica and list of filters, so that a reader's next call does not search again. Any thread. */
final class ReadPlans {
    private static final long BYTES_MAX = 16 << 20;
    private static final int OBJECT_BYTES = 100;

    /** @param index identifies the replica */
    private record Key(long index, List<SubjectFilter> filters) {}

    private final Cache<Key, ReadPlan> plans = CacheBuilder.newBuilder()
            .maximumWeight(BYTES_MAX)
            .weigher(ReadPlans::bytes)
            .expireAfterAccess(Duration.ofMinutes(1))
            .build();

    /** Null if no plan covers the offset. */
    @Nullable
    ReadPlan find(long index, List<SubjectFilter> filters, long offset) {
        ReadPlan plan = plans.getIfPresent(new Key(index, filters));
        return plan != null && plan.covers(offset) ? plan : null;
    }

    void keep(long index, List<SubjectFilter> filters, ReadPlan plan) {
        if (plan.until() > plan.from()) {
            plans.put(new Key(index, filters), plan);
        }
    }

    private static int bytes(Key key, ReadPlan plan) {
        long[] offsets = plan.offsets();
        return 2 * OBJECT_BYTES
                + (offsets == null ? 0 : offsets.length * Long.BYTES)
                + key.filters.stream()
                        .mapToInt(filter -> OBJECT_BYTES + 2 * filter.toString().length())
                        .sum();
    }
}
