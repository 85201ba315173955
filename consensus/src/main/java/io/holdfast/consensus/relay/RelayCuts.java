package io.holdfast.consensus.relay;

import com.google.common.collect.Lists;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.internal.v1.RelayProgress;
import io.holdfast.internal.v1.RelayRow;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.internal.v1.RelayedCommand;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.internal.v1.TopicRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Takes the {@link RelayTable} of a partition to another cluster, which has other ids and versions, and none of the removed routes. */
public final class RelayCuts {
    /** An entry has room for 64 KiB in addition to its batches. The terms of a range can have a topic's name. */
    private static final int RANGES_PER_PART = 200;

    private static final int ROUTE_BYTES_PER_PART = 32 << 10;

    private RelayCuts() {}

    /** Empty if no record before {@code end} waits. The routes of the metadata become restored ones. */
    static RelayCut take(RelayRow row, MetadataImage image, long end) {
        List<RelayRange> waiting =
                RelayRange.of(row).stream().filter(range -> range.from() < end).toList();
        if (waiting.isEmpty()) {
            return RelayCut.getDefaultInstance();
        }
        List<RemovedRoute> routes = image.removedRoutes()
                .after(waiting.stream()
                        .mapToLong(range -> range.terms().getRoutesVersion())
                        .min()
                        .orElseThrow());
        Map<Long, Integer> routesAfter = new HashMap<>();
        List<RelayRange> ranges = new ArrayList<>();
        for (RelayRange range : waiting) {
            RelayTerms.Builder terms = range.terms().toBuilder();
            int needed = terms.getRestoredRoutes() > 0
                    ? routes.size() + terms.getRestoredRoutes()
                    : routesAfter.computeIfAbsent(
                            terms.getRoutesVersion(),
                            version -> image.removedRoutes().after(version).size());
            terms.setRestoredRoutes(needed).clearRoutesVersion();
            ranges.add(new RelayRange(range.from(), Math.min(end, range.until()), terms.build()));
        }
        RelayCut.Builder cut = RelayCut.newBuilder()
                .setRow(RelayRange.toRow(ranges)
                        .addAllRestoredRoutes(routes)
                        .addAllRestoredRoutes(row.getRestoredRoutesList()));
        RelayProgress.Builder progress = cut.getRowBuilder()
                .getProgressBuilder()
                .setPassedOffset(Math.min(end, row.getProgress().getPassedOffset()));
        row.getProgress().getLaggingMap().forEach((topicId, offset) -> {
            TopicRow queue = image.topicIncludingDeleted(topicId);
            if (queue != null) {
                progress.putLagging(topicId, Math.min(end, offset));
                cut.putQueueTopics(topicId, queue.getName());
            }
        });
        return cut.build();
    }

    /**
     * The records that may have waited at a time between two cuts of a partition. Each queue continues where it was in the earlier cut.
     *
     * @param from the records from this offset on count as waiting, unless the later cut tells that they never did
     * @param end of the partition at that time
     */
    public static RelayCut join(RelayCut earlier, RelayCut later, long from, long end) {
        List<RelayRange> older = RelayRange.of(earlier.getRow());
        List<RelayRange> newer = RelayRange.of(later.getRow());
        long olderEnd = older.isEmpty() ? 0 : older.get(older.size() - 1).until();
        RelayRange relayed =
                new RelayRange(from, newer.isEmpty() ? end : newer.get(0).from(), RelayTerms.getDefaultInstance());
        int newerRoutes = later.getRow().getRestoredRoutesCount();
        List<RelayRange> ranges = new ArrayList<>();
        older.forEach(range -> ranges.add(withMoreRoutes(range, newerRoutes)));
        ranges.add(withMoreRoutes(relayed.within(olderEnd, end), newerRoutes));
        newer.forEach(range -> ranges.add(range.within(olderEnd, end)));
        ranges.removeIf(range -> range.from() >= range.until());
        return earlier.toBuilder()
                .setRow(RelayRange.toRow(ranges)
                        .setProgress(earlier.getRow().getProgress())
                        .addAllRestoredRoutes(later.getRow().getRestoredRoutesList())
                        .addAllRestoredRoutes(earlier.getRow().getRestoredRoutesList()))
                .build();
    }

    private static RelayRange withMoreRoutes(RelayRange range, int count) {
        RelayTerms.Builder terms = range.terms().toBuilder();
        terms.setRestoredRoutes(terms.getRestoredRoutes() + count);
        return new RelayRange(range.from(), range.until(), terms.build());
    }

    /** The commands that restore a cut, in order. The ranges come last, so a new leader finds none without its routes. */
    static List<RelayedCommand> commands(RelayCut cut, MetadataImage image) {
        RelayRow row = cut.getRow();
        List<RelayRow.Builder> parts = new ArrayList<>();
        parts.add(RelayRow.newBuilder().setProgress(progress(cut, image)));
        int bytes = ROUTE_BYTES_PER_PART;
        for (RemovedRoute route : row.getRestoredRoutesList()) {
            if (bytes >= ROUTE_BYTES_PER_PART) {
                parts.add(RelayRow.newBuilder());
                bytes = 0;
            }
            parts.get(parts.size() - 1).addRestoredRoutes(route);
            bytes += route.getSerializedSize();
        }
        long version = image.routesVersion();
        List<RelayRange> ranges = Lists.transform(
                RelayRange.of(row),
                range -> new RelayRange(
                        range.from(),
                        range.until(),
                        range.terms().toBuilder().setRoutesVersion(version).build()));
        Lists.partition(ranges, RANGES_PER_PART).forEach(some -> parts.add(RelayRange.toRow(some)));
        return parts.stream()
                .map(part -> RelayedCommand.newBuilder().setRestored(part).build())
                .toList();
    }

    private static RelayProgress progress(RelayCut cut, MetadataImage image) {
        RelayProgress.Builder progress = cut.getRow().getProgress().toBuilder().clearLagging();
        cut.getRow().getProgress().getLaggingMap().forEach((topicId, offset) -> {
            TopicRow queue = image.topic(cut.getQueueTopicsOrDefault(topicId, ""));
            if (queue != null) {
                progress.putLagging(queue.getTopicId(), offset);
            }
        });
        return progress.build();
    }
}
