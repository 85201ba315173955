package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.node.LeadershipTransfer.LocalGroup;
import io.holdfast.node.metadata.ClusterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeadershipTransferTest {
    private final List<String> transferred = new ArrayList<>();

    @Test
    void shouldWaitForEntriesInFlightWithoutDelayingOtherGroups() {
        LocalGroup busy = new LocalGroup(led("busy"), transferred::isEmpty);
        LocalGroup idle = new LocalGroup(led("idle"), () -> false);

        LeadershipTransfer.run(new ClusterState("c", 1), List.of(busy, idle), Duration.ofHours(1));

        assertThat(transferred).containsExactly("idle", "busy");
    }

    /** A group that node 1 leads. */
    private ReplicatedGroup led(String name) {
        return Reflection.newProxy(ReplicatedGroup.class, (group, method, arguments) -> switch (method.getName()) {
            case "isLeader", "isCaughtUp" -> true;
            case "group" -> GroupId.METADATA;
            case "members" -> List.of(new Peer(1, "a", ""), new Peer(2, "b", ""));
            case "transferLeadership" -> {
                transferred.add(name);
                yield CompletableFuture.completedFuture(null);
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }
}
