package io.holdfast.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.metadata.GroupHealth;
import io.holdfast.v1.ReplicaState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessTest {
    /** The first replica is that of the node which has returned. */
    @ParameterizedTest
    @CsvSource({
        "EMPTY IN_SYNC IN_SYNC, UNDER_REPLICATED, true",
        "EMPTY IN_SYNC DOWN, MAJORITY_DOWN, true",
        "EMPTY EMPTY LEADERLESS, MAJORITY_LOST, false",
        "EMPTY, MAJORITY_LOST, false",
        "BEHIND IN_SYNC DOWN, RECOVERING, true",
        "BEHIND LEADERLESS DOWN, RECOVERING, true",
        "IN_SYNC DOWN DOWN, MAJORITY_DOWN, false",
        "LEADERLESS IN_SYNC IN_SYNC, UNDER_REPLICATED, true",
        "LEADERLESS LEADERLESS LEADERLESS, RECOVERING, false",
        "DAMAGED IN_SYNC IN_SYNC, UNDER_REPLICATED, false",
        "JOINING IN_SYNC IN_SYNC IN_SYNC, HEALTHY, false",
        "JOINING IN_SYNC IN_SYNC, UNDER_REPLICATED, true"
    })
    void shouldWaitOnlyForReplicasThatAreNeededAndCanCatchUp(String states, String condition, boolean waits) {
        Map<Integer, ReplicaState> replicas = new HashMap<>();
        for (String state : states.split(" ", -1)) {
            replicas.put(replicas.size() + 1, ReplicaState.valueOf("REPLICA_STATE_" + state));
        }
        Set<Integer> voters = new HashSet<>(replicas.keySet());
        voters.removeIf(node -> replicas.get(node) == ReplicaState.REPLICA_STATE_JOINING);
        GroupHealth group = new GroupHealth(replicas, voters, 3);

        assertThat(group.condition().name()).isEqualTo("GROUP_CONDITION_" + condition);
        assertThat(Readiness.waitsFor(group, 1)).isEqualTo(waits);
    }
}
