package io.holdfast.node.gateway.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EmptyGroupsTest {
    private final EmptyGroups groups = new EmptyGroups();

    @Test
    void shouldForgetOldAndObsoleteGroups() {
        groups.add("old", "consumer", 0);
        groups.add("moved", "consumer", 1);
        groups.add("recent", "connect", 1);

        assertThat(groups.views(EmptyGroups.KEEP_NANOS + 1, "moved"::equals)).containsOnlyKeys("recent");
    }

    @Test
    void shouldForgetTheOldestGroupAtTheLimit() {
        for (int i = 0; i <= EmptyGroups.GROUPS_MAX; i++) {
            groups.add("group-" + i, "consumer", 0);
        }

        assertThat(groups.views(0, name -> false))
                .hasSize(EmptyGroups.GROUPS_MAX)
                .doesNotContainKey("group-0");
    }
}
