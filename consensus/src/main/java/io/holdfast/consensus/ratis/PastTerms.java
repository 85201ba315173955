package io.holdfast.consensus.ratis;

import static io.holdfast.consensus.ratis.Reflection.field;
import static io.holdfast.consensus.ratis.Reflection.get;

import java.util.Map;
import java.util.NavigableMap;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/** Frees the memory that Ratis 3.3 keeps for each past term of an open group. Any thread. */
final class PastTerms {
    /** While Ratis installs a checkpoint, it goes back to an earlier configuration for a moment. */
    private static final int EARLIER_CONFIGURATIONS = 2;

    /**
     * All groups share this cache of entry ids, by term. It drops the unused ids of a term only while it gets new ones, or when all are
     * unused, which one idle group prevents. Ratis compares ids by value, so it needs none of them.
     */
    private static final Map<?, ?> ENTRY_IDS =
            (Map<?, ?>) get(get(field(TermIndex.Impl.class, "CACHE"), TermIndex.Impl.class), "map");

    private final Object manager;
    private final NavigableMap<Long, ?> configurations;

    @SuppressWarnings("unchecked")
    PastTerms(RaftServer.Division division) {
        manager = get(get(division, "state"), "configurationManager");
        configurations = (NavigableMap<Long, ?>) get(manager, "configurations");
    }

    /** Call it for each new configuration. Each term begins with one. */
    void trim(long appliedIndex) {
        synchronized (manager) {
            NavigableMap<Long, ?> earlier = configurations.headMap(appliedIndex, true);
            for (int excess = earlier.size() - EARLIER_CONFIGURATIONS; excess > 0; excess--) {
                earlier.pollFirstEntry();
            }
        }
        ENTRY_IDS.clear();
    }
}
