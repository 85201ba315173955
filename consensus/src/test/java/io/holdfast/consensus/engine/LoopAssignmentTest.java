package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopAssignmentTest {
    private boolean maySpread;
    private final LoopAssignment assignment = new LoopAssignment(3, () -> maySpread);

    @Test
    void shouldUseOnlyTheFirstLoopUntilItMaySpreadAndThenMoveNoReplica() {
        assertThat(loopsOfTopic(1)).containsExactly(0, 0, 0);

        maySpread = true;

        assertThat(loopsOfTopic(2)).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(loopsOfTopic(1)).containsExactly(0, 0, 0);
    }

    @Test
    void shouldKeepAReplicaWithItsJournal() throws IOException {
        assignment.found(GroupId.ofPartition(3, 1), 5);

        assertThat(loopsOfTopic(3)).containsExactly(0, 5, 0);
    }

    private List<Integer> loopsOfTopic(long topicId) {
        return IntStream.range(0, 3)
                .mapToObj(partition -> assignment.choose(GroupId.ofPartition(topicId, partition)))
                .toList();
    }
}
