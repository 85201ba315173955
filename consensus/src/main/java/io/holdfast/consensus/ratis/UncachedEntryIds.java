package io.holdfast.consensus.ratis;

import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Turns off Ratis' cache of entry ids, which all groups share. It makes a weak reference for each entry, which lengthens the pauses of the
 * garbage collector, and it keeps the ids of past terms. Ratis compares ids by value, so it needs no cache.
 */
public final class UncachedEntryIds {
    private UncachedEntryIds() {}

    /** Any thread; it may be called again. */
    public static void install() {
        RatisMember.CACHE_CONTENT.set(RatisMember.ENTRY_ID_CACHE.get(null), new OfAllTerms());
    }

    @SuppressWarnings("serial")
    private static final class OfAllTerms extends ConcurrentHashMap<Long, Object> {
        private final OfOneTerm ids = new OfOneTerm();

        @Override
        public Object computeIfAbsent(Long term, Function<? super Long, ?> newMap) {
            return ids;
        }
    }

    @SuppressWarnings("serial")
    private static final class OfOneTerm extends ConcurrentHashMap<Long, Object> {
        @Override
        public Object computeIfAbsent(Long index, Function<? super Long, ?> newId) {
            return newId.apply(index);
        }
    }
}
