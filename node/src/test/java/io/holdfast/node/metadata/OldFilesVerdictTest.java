package io.holdfast.node.metadata;

import static io.holdfast.node.metadata.OldFilesVerdict.KEEP;
import static io.holdfast.node.metadata.OldFilesVerdict.REJOIN;
import static io.holdfast.node.metadata.OldFilesVerdict.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.FilesState;
import io.holdfast.internal.v1.ReadTicksResponse;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Node 1 has old files. */
class OldFilesVerdictTest {
    private static OldFilesVerdict verdict(ReadTicksResponse... answers) {
        return OldFilesVerdict.of(1, Set.of(2, 3), List.of(answers));
    }

    private static ReadTicksResponse starting(int node, FilesState state) {
        ReadTicksResponse.Builder answer = ReadTicksResponse.newBuilder().setState(state);
        answer.getTicksBuilder().getOwnBuilder().setNodeId(node);
        return answer.build();
    }

    private static ReadTicksResponse old(int node) {
        return starting(node, FilesState.FILES_STATE_OLD);
    }

    private static ReadTicksResponse running(int node, int leader, Integer... voters) {
        return starting(node, FilesState.FILES_STATE_UNSPECIFIED).toBuilder()
                .setMetadataLeaderNode(leader)
                .addAllMetadataVoters(List.of(voters))
                .build();
    }

    @Test
    void shouldRejoinOnlyIfAnotherNodeLeads() {
        assertThat(verdict(running(2, 3, 1, 2, 3))).isEqualTo(REJOIN);
        assertThat(verdict(running(2, 1, 1, 2, 3))).isEqualTo(WAIT);
        assertThat(verdict(running(2, 0, 1, 2, 3))).isEqualTo(WAIT);
        assertThat(verdict()).isEqualTo(WAIT);
    }

    @Test
    void shouldKeepTheFilesIfTheOtherVotersAreNoMajority() {
        assertThat(verdict(old(2), running(3, 0, 1, 2, 3))).isEqualTo(KEEP);
        assertThat(verdict(running(2, 0, 1, 2))).isEqualTo(KEEP);
        assertThat(verdict(old(2), running(3, 0, 1, 2, 3, 4, 5))).isEqualTo(WAIT);
        assertThat(verdict(old(6), old(7), running(3, 0, 1, 2, 3, 4, 5))).isEqualTo(WAIT);
    }

    @Test
    void shouldKeepTheFilesIfNoNodeHasCurrentOnes() {
        assertThat(verdict(old(2), old(3))).isEqualTo(KEEP);
        assertThat(verdict(old(2))).isEqualTo(WAIT);
    }

    @Test
    void shouldFollowANodeThatHasKeptItsFiles() {
        assertThat(verdict(starting(2, FilesState.FILES_STATE_KEPT), running(3, 0, 1, 2, 3)))
                .isEqualTo(KEEP);
    }
}
