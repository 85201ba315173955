package io.holdfast.client.grpc;

import io.holdfast.client.GroupBacklogs;
import io.holdfast.client.NodeMetrics;
import io.holdfast.v1.GroupBacklog;
import io.holdfast.v1.GroupKind;
import io.holdfast.v1.ListBacklogsResponse;
import io.holdfast.v1.NodeMetricHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Messages of the metric service. */
public final class MetricMessages {
    private MetricMessages() {}

    public static NodeMetrics metrics(NodeMetricHistory node) {
        Instant start = CommonMessages.fromProto(node.getStart());
        Map<String, List<Float>> series = new LinkedHashMap<>();
        node.getSeriesList().forEach(one -> series.put(one.getName(), one.getValuesList()));
        return new NodeMetrics(
                node.getNodeId(),
                node.getElapsedMsList().stream().map(start::plusMillis).toList(),
                series,
                node.getError().getMessage());
    }

    public static GroupBacklogs backlogs(List<ListBacklogsResponse> pages) {
        return new GroupBacklogs(
                pages.stream()
                        .flatMap(page -> page.getBacklogsList().stream())
                        .map(MetricMessages::backlog)
                        .toList(),
                pages.stream()
                        .flatMap(page -> page.getMissingNodesList().stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    private static GroupBacklogs.Backlog backlog(GroupBacklog backlog) {
        return new GroupBacklogs.Backlog(
                backlog.getKind() == GroupKind.GROUP_KIND_QUEUE,
                backlog.getTopic(),
                backlog.getGroup(),
                backlog.getRecords(),
                backlog.hasOldestAge() ? CommonMessages.fromProto(backlog.getOldestAge()) : null,
                backlog.getDeadLetters(),
                backlog.hasFinishedPerSecond() ? backlog.getFinishedPerSecond() : null,
                backlog.getDisplayName(),
                Duration.ofSeconds(backlog.getStalledSeconds()));
    }
}
