package io.holdfast.node.gateway.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.gateway.kafka.group.ClassicMember.Joining;
import io.holdfast.node.gateway.kafka.wire.ClientProgram;
import io.holdfast.protocols.kafka.StoredGeneration.Protocol;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** What a classic group concludes from the subscriptions of consumers. */
class StaticMemberTest {
    private static final long NOW = ClassicGroup.FIRST_ROUND_NANOS;
    private final ClassicGroup group = new ClassicGroup(0);

    StaticMemberTest() {
        group.join(consumer("first", "orders", List.of(new TopicPartition("orders", 0))), 0);
        group.tick(NOW);
        group.sync("first", 1, Map.of("first", new byte[] {7}), NOW);
    }

    private static Joining consumer(String id, String topic, List<TopicPartition> owned) {
        byte[] metadata =
                Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of(topic), null, owned)));
        return new Joining(
                id,
                "instance",
                new ClientProgram("", ""),
                "consumer",
                List.of(new Protocol("range", metadata)),
                10 * NOW,
                10 * NOW);
    }

    @Test
    void shouldNotRebalanceForAProcessThatHasForgottenItsPartitions() {
        assertThat(group.join(consumer("second", "orders", List.of()), NOW)
                        .join()
                        .generation())
                .isEqualTo(1);
        assertThat(group.sync("second", 1, Map.of(), NOW).join().assignment()).containsExactly(7);
    }

    @Test
    void shouldRebalanceForOtherTopics() {
        assertThat(group.join(consumer("second", "refunds", List.of()), NOW)
                        .join()
                        .generation())
                .isEqualTo(2);
    }

    @Test
    void shouldKnowWhichTopicsAreRead() {
        assertThat(group.mayRead("orders")).isTrue();
        assertThat(group.mayRead("refunds")).isFalse();
    }
}
