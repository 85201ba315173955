package io.holdfast.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.GroupBacklog;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.ListBacklogsResponse;
import io.holdfast.v1.ScheduledBacklog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BacklogPagesTest {
    /** For each node the groups that have one record there. */
    private static final Map<Integer, String> GROUPS = Map.of(1, "edcba", 2, "abf", 3, "af");

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 5, 6})
    void shouldListEachGroupOnceWithTheWorkOfAllNodes(int pageSize) {
        List<String> listed = new ArrayList<>();
        String token = "";
        do {
            ListBacklogsRequest request = ListBacklogsRequest.newBuilder()
                    .setPageSize(pageSize)
                    .setPageToken(token)
                    .build();
            Map<Integer, ListBacklogsResponse> answers = new TreeMap<>();
            GROUPS.forEach((node, groups) ->
                    answers.put(node, BacklogPages.of(backlogs(groups), request).build()));
            ListBacklogsResponse.Builder page = BacklogPages.merged(answers, request);
            assertThat(page.getBacklogsList()).hasSizeBetween(1, pageSize == 0 ? 6 : pageSize);
            page.getBacklogsList().forEach(one -> listed.add(one.getGroup() + one.getRecords()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());

        assertThat(listed).containsExactly("a3", "b2", "c1", "d1", "e1", "f2");
    }

    @Test
    void shouldAddUpParkedAndScheduledRecordsUpToTheLimitOfTopics() {
        Map<Integer, ListBacklogsResponse> answers = new TreeMap<>();
        for (int node = 1; node <= 2; node++) {
            ListBacklogsResponse.Builder answer = ListBacklogsResponse.newBuilder()
                    .addBacklogs(GroupBacklog.newBuilder().setGroup("g").setParked(node));
            for (int i = 0; i < ScheduledTopics.TOPICS_MAX; i++) {
                answer.addScheduled(ScheduledBacklog.newBuilder()
                        .setTopic("t" + (1000 + i * node))
                        .setRecords(node));
            }
            answers.put(node, answer.build());
        }

        ListBacklogsResponse.Builder merged = BacklogPages.merged(answers, ListBacklogsRequest.getDefaultInstance());

        assertThat(merged.getBacklogs(0).getParked()).isEqualTo(3);
        assertThat(merged.getScheduledList())
                .extracting(one -> one.getTopic() + " " + one.getRecords())
                .hasSize(ScheduledTopics.TOPICS_MAX)
                .startsWith("t1000 3", "t1001 1")
                .endsWith("t1998 3", "t1999 1");
        assertThat(merged.getMoreScheduled()).isTrue();
    }

    private static List<GroupBacklog> backlogs(String groups) {
        return groups.chars()
                .mapToObj(group -> GroupBacklog.newBuilder()
                        .setTopic("t")
                        .setGroup(Character.toString(group))
                        .setRecords(1)
                        .build())
                .toList();
    }
}
