package io.holdfast.consensus.ratis;

import java.util.NavigableMap;
import org.apache.ratis.server.RaftServer;

/** Frees the memory that Ratis 3.3 keeps for each past term of an open group. Any thread. */
final class PastTerms {
    /** While Ratis installs a checkpoint, it goes back to an earlier configuration for a moment. */
    private static final int EARLIER_CONFIGURATIONS = 2;

    private final Object manager;
    private final NavigableMap<Long, ?> configurations;

    @SuppressWarnings("unchecked")
    PastTerms(RaftServer.Division division) {
        manager = RatisMember.STATE_CONFIGURATIONS.get(RatisMember.DIVISION_STATE.get(division));
        configurations = (NavigableMap<Long, ?>) RatisMember.CONFIGURATIONS_BY_INDEX.get(manager);
    }

    /** Call it for each new configuration. Each term begins with one. */
    void trim(long appliedIndex) {
        synchronized (manager) {
            NavigableMap<Long, ?> earlier = configurations.headMap(appliedIndex, true);
            for (int excess = earlier.size() - EARLIER_CONFIGURATIONS; excess > 0; excess--) {
                earlier.pollFirstEntry();
            }
        }
    }
}
