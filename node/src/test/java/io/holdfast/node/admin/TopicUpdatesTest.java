package io.holdfast.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.UpdateTopicRequest;
import org.junit.jupiter.api.Test;

class TopicUpdatesTest {
    private static final TopicRow TOPIC = TopicRow.newBuilder()
            .setName("t")
            .setReplicas(3)
            .addAssignments(PartitionAssignment.getDefaultInstance())
            .addAssignments(PartitionAssignment.getDefaultInstance())
            .setConfig(TopicConfig.newBuilder()
                    .setRetainFor(Durations.fromHours(1))
                    .setRetainBytes(1000)
                    .setProtectUnsettled(true))
            .build();

    private static TopicConfig wanted(String fields, TopicConfig.Builder config) {
        return TopicUpdates.wanted(
                TOPIC,
                UpdateTopicRequest.newBuilder()
                        .setConfig(config)
                        .setUpdateMask(FieldMaskUtil.fromString(fields))
                        .build());
    }

    @Test
    void shouldChangeOnlyWhatTheMaskNames() {
        TopicConfig after = wanted(
                "retain_bytes", TopicConfig.newBuilder().setRetainBytes(2000).setRetainFor(Durations.fromHours(9)));
        assertThat(after.getRetainBytes()).isEqualTo(2000);
        assertThat(after.getRetainFor()).isEqualTo(Durations.fromHours(1));
        assertThat(after.getProtectUnsettled()).isTrue();
        assertThat(after.getPartitions()).isEqualTo(2);
        assertThat(after.getReplicas()).isEqualTo(3);
    }

    @Test
    void shouldRefuseOnlyANewLocalLimitAboveTheRetention() {
        TopicConfig stored = TOPIC.getConfig();
        TopicConfig longer =
                stored.toBuilder().setRetainLocalFor(Durations.fromHours(2)).build();
        TopicConfig larger = stored.toBuilder().setRetainLocalBytes(1001).build();

        assertThatThrownBy(() -> TopicSettings.checkLocalLimits(stored, longer))
                .hasMessageContaining("above retain_for");
        assertThatThrownBy(() -> TopicSettings.checkLocalLimits(stored, larger))
                .hasMessageContaining("above retain_bytes");
        TopicSettings.checkLocalLimits(
                longer, longer.toBuilder().setRetainLocalBytes(1000).build());
        TopicSettings.checkLocalLimits(
                larger,
                larger.toBuilder().setRetainLocalFor(Durations.fromHours(1)).build());
        TopicSettings.checkLocalLimits(
                stored, longer.toBuilder().clearRetainFor().build());
        TopicSettings.checkLocalLimits(
                stored, larger.toBuilder().clearRetainBytes().build());
    }

    @Test
    void shouldClearWhatTheMaskNamesAndTheRequestLeavesOut() {
        TopicConfig after = wanted("retain_for,protect_unsettled", TopicConfig.newBuilder());
        assertThat(after.hasRetainFor()).isFalse();
        assertThat(after.getProtectUnsettled()).isFalse();
        assertThat(after.getRetainBytes()).isEqualTo(1000);
    }

    @Test
    void shouldKeepPartitionsAndReplicasThatAreNotGiven() {
        TopicConfig after =
                wanted("partitions,replicas", TopicConfig.newBuilder().setPartitions(4));
        assertThat(after.getPartitions()).isEqualTo(4);
        assertThat(after.getReplicas()).isEqualTo(3);
    }
}
