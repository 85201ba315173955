package io.holdfast.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.FieldMask;
import io.holdfast.client.TopicConfig;
import org.junit.jupiter.api.Test;

class TopicMaskTest {
    @Test
    void shouldLeaveOutOnlyUnusedSettingsForOlderNodes() {
        TopicConfig config = TopicConfig.builder().subjects("orders.>").build();
        var sent = TopicMessages.toProto(config);

        FieldMask older = TopicMessages.forOlderNodes(TopicMessages.allSettings(config), sent)
                .orElseThrow();

        assertThat(older.getPathsList()).contains("subjects", "retain_for").doesNotContain("deduplicate", "stream");
        assertThat(TopicMessages.forOlderNodes(older, sent)).isEmpty();
    }
}
