package io.holdfast.node.monitor;

import com.google.protobuf.util.Durations;
import io.holdfast.node.request.Page;
import io.holdfast.v1.GroupBacklog;
import io.holdfast.v1.ListBacklogsRequest;
import io.holdfast.v1.ListBacklogsResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Pages of backlogs. Each node makes a page for the partitions that it leads, and the node of the request adds them up. Any thread. */
final class BacklogPages {
    private BacklogPages() {}

    static ListBacklogsResponse.Builder of(Collection<GroupBacklog> backlogs, ListBacklogsRequest request) {
        Page<GroupBacklog> page = Page.of(
                backlogs.stream()
                        .sorted(Comparator.comparing(BacklogPages::key))
                        .toList(),
                BacklogPages::key,
                request.getPageSize(),
                request.getPageToken());
        return ListBacklogsResponse.newBuilder().addAllBacklogs(page.items()).setNextPageToken(page.nextToken());
    }

    /** A space comes before all characters of topic names, so the keys are in the order of topics. */
    private static String key(GroupBacklog backlog) {
        return backlog.getTopic() + ' ' + backlog.getGroup() + ' ' + backlog.getKindValue();
    }

    /** @param answers the page of each node. The answer for a node that has failed has a missing node */
    static ListBacklogsResponse.Builder merged(
            Map<Integer, ListBacklogsResponse> answers, ListBacklogsRequest request) {
        NavigableMap<String, GroupBacklog> sums = new TreeMap<>();
        answers.values()
                .forEach(answer ->
                        answer.getBacklogsList().forEach(one -> sums.merge(key(one), one, BacklogPages::sum)));
        // After the end of the first page that continues, the sums lack the part of its node.
        String complete = answers.values().stream()
                .map(ListBacklogsResponse::getNextPageToken)
                .filter(token -> !token.isEmpty())
                .min(Comparator.naturalOrder())
                .orElse("");
        ListBacklogsResponse.Builder page =
                of((complete.isEmpty() ? sums : sums.headMap(complete, true)).values(), request);
        if (page.getNextPageToken().isEmpty()) {
            page.setNextPageToken(complete);
        }
        answers.forEach((id, answer) -> {
            if (answer.getMissingNodesCount() > 0) {
                page.addMissingNodes(id);
            }
        });
        ScheduledTopics.addMerged(page, answers.values());
        return page;
    }

    static GroupBacklog sum(GroupBacklog one, GroupBacklog other) {
        GroupBacklog.Builder sum = one.toBuilder()
                .setRecords(one.getRecords() + other.getRecords())
                .setPartitions(one.getPartitions() + other.getPartitions())
                .setLeased(one.getLeased() + other.getLeased())
                .setWaiting(one.getWaiting() + other.getWaiting())
                .setStalledSeconds(Math.max(one.getStalledSeconds(), other.getStalledSeconds()))
                .setParked(one.getParked() + other.getParked())
                .setDeadLetters(one.getDeadLetters() + other.getDeadLetters());
        if (one.hasProducedPerSecond() && other.hasProducedPerSecond()) {
            sum.setProducedPerSecond(one.getProducedPerSecond() + other.getProducedPerSecond())
                    .setFinishedPerSecond(one.getFinishedPerSecond() + other.getFinishedPerSecond());
        } else {
            sum.clearProducedPerSecond().clearFinishedPerSecond();
        }
        boolean isOlder = other.hasOldestAge()
                && (!one.hasOldestAge() || Durations.compare(other.getOldestAge(), one.getOldestAge()) > 0);
        return isOlder ? sum.setOldestAge(other.getOldestAge()).build() : sum.build();
    }
}
