package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopAssignmentTest {

    private final LoopAssignment assignment = new LoopAssignment(3);

    @Test
    void shouldSpreadThePartitionsOfATopic() {
        assertThat(loopsOfTopic(2)).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void shouldKeepAReplicaWithItsJournal() throws IOException {
        assignment.found(GroupId.ofPartition(3, 1), 5);

        assertThat(loopsOfTopic(3)).containsExactly(0, 5, 2);
    }

    private List<Integer> loopsOfTopic(long topicId) {
        return IntStream.range(0, 3)
                .mapToObj(partition -> assignment.of(GroupId.ofPartition(topicId, partition)))
                .toList();
    }
}
