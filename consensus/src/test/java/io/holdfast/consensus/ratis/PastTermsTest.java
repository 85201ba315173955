package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PastTermsTest {
    @Test
    void shouldNotGrowWithEachElection(@TempDir Path folder) throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, Duration.ofSeconds(5))) {
            TermIndex ofIdleGroup = TermIndex.valueOf(1, 1_000);

            for (int election = 1; election <= 6; election++) {
                RaftTrio.get(trio.replica((election - 1) % 3)
                        .transferLeadership(trio.founders().get(election % 3), Duration.ofSeconds(60)));
                RaftTrio.await(trio.replica(election % 3)::isReadyLeader);
            }

            assertThat(trio.leader().members()).containsExactlyInAnyOrderElementsOf(trio.founders());
            assertThat(trio.leader())
                    .extracting("division.state.configurationManager.configurations", MAP)
                    .hasSize(3);
            assertThat(TermIndex.valueOf(1, 1_000)).isEqualTo(ofIdleGroup).isNotSameAs(ofIdleGroup);
        }
    }
}
