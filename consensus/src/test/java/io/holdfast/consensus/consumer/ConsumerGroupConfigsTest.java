package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.holdfast.v1.ConsumerGroupConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumerGroupConfigsTest {
    @ParameterizedTest
    @CsvSource({"60000, 0, 60000", "60000, 1000, 60000", "60000, 300000, 300000", "5000, 300000, 5000"})
    void shouldGiveAMemberItsOwnTimeUnlessTheGroupHasChosenOne(long ofGroup, long ofMember, long expected) {
        ConsumerGroupConfig config = ConsumerGroupConfig.newBuilder()
                .setRebalanceTimeout(Durations.fromMillis(ofGroup))
                .build();

        assertThat(ConsumerGroupConfigs.rebalanceMs(config, ofMember)).isEqualTo(expected);
    }
}
