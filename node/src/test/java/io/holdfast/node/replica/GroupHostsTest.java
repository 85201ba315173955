package io.holdfast.node.replica;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_SHARED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.ReplicatedGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that has failed to delete the journal, so that a part of it may be left. */
class GroupHostsTest {
    private final List<String> calls = new ArrayList<>();
    private boolean isFailing;
    private GroupHosts hosts;

    @BeforeEach
    void failToRemoveTheSharedEngine() throws IOException {
        hosts = new GroupHosts(new EmptyHost(), new Shared(), PARTITION_ENGINE_SHARED, false, Map.of());
        isFailing = true;
        assertThatThrownBy(() -> hosts.prepareFor(PARTITION_ENGINE_RATIS)).hasMessage("the disk fails");
        isFailing = false;
        calls.clear();
    }

    @Test
    void shouldDeleteTheRestOnce() throws IOException {
        hosts.prepareFor(PARTITION_ENGINE_RATIS);
        hosts.prepareFor(PARTITION_ENGINE_RATIS);

        assertThat(calls).containsExactly("remove");
    }

    @Test
    void shouldNeverOpenTheRest() throws IOException {
        hosts.prepareFor(PARTITION_ENGINE_SHARED);
        hosts.prepareFor(PARTITION_ENGINE_SHARED);

        assertThat(calls).containsExactly("remove", "start");
    }

    private final class Shared implements GroupHosts.OnDemand {
        @Override
        public GroupHost start() {
            calls.add("start");
            return new EmptyHost();
        }

        @Override
        public void remove() throws IOException {
            calls.add("remove");
            if (isFailing) {
                throw new IOException("the disk fails");
            }
        }
    }

    private static final class EmptyHost implements GroupHost {
        @Override
        public boolean exists(GroupId group) {
            return false;
        }

        @Override
        public boolean hasSharedLog() {
            return false;
        }

        @Override
        public ByteBuffer adopt(GroupId group, ClosedState state) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ReplicatedGroup closed(GroupId group, ClosedState closedState) {
            throw new UnsupportedOperationException();
        }
    }
}
