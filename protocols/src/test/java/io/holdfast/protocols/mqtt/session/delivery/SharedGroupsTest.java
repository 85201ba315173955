package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.Start;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedGroupsTest {
    private static final List<GroupRow> GROUPS =
            List.of(group("other", 1, 10_000), group("jobs", 7, 70_000), group("jobs", 5, 50_000));

    private static GroupRow group(String name, long version, long createdMs) {
        return GroupRow.newBuilder()
                .setName(name)
                .setVersion(version)
                .setCreatedMs(createdMs)
                .build();
    }

    private static Start startInHome(long version) {
        return SharedGroups.startOfNewMember(
                GROUPS, TopicRow.newBuilder().setVersion(version).build(), "jobs");
    }

    @Test
    void shouldBeginWithTheSubscriptionInAHomeThatCameLater() {
        assertThat(startInHome(9)).isEqualTo(TopicReads.since(50_000));
    }

    @Test
    void shouldBeginAtTheEndOfAnOlderHome() {
        assertThat(startInHome(3)).isEqualTo(TopicReads.LATEST);
    }
}
