package io.holdfast.consensus.metadata;

import com.google.common.collect.Maps;
import com.google.protobuf.util.Durations;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.MirrorReportRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.MirrorProgress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The last report on each read-only topic. It is stored, so that the lag grows while no mirror runs. Immutable. */
public record MirrorReports(Map<Long, MirrorReportRow> byTopicId) implements MetadataSection {
    static final MirrorReports EMPTY = new MirrorReports(Map.of());

    static MirrorReports of(MetadataImageRow snapshot) {
        return new MirrorReports(Maps.uniqueIndex(snapshot.getMirrorReportsList(), MirrorReportRow::getTopicId));
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.addAllMirrorReports(byTopicId.values());
    }

    /** Null unless the topic follows a source. */
    public @Nullable MirrorProgress progress(TopicRow topic, long nowMs) {
        MirrorReportRow row = byTopicId.get(topic.getTopicId());
        return row == null || !Mirrors.follows(topic)
                ? null
                : row.getProgress().toBuilder()
                        .setLag(Durations.fromMillis(Math.max(0, nowMs - row.getCompleteMs())))
                        .setSilence(Durations.fromMillis(Math.max(0, nowMs - row.getReportedMs())))
                        .build();
    }

    /** Also forgets the topics that are not read-only any more. */
    MirrorReports with(MetadataImage image, List<MirrorReportRow> reports) {
        Map<Long, MirrorReportRow> rows = new TreeMap<>(byTopicId);
        for (MirrorReportRow report : reports) {
            rows.merge(
                    report.getTopicId(),
                    report,
                    (known, later) -> later.toBuilder()
                            .setCompleteMs(Math.max(known.getCompleteMs(), later.getCompleteMs()))
                            .build());
        }
        rows.keySet().removeIf(id -> !Mirrors.isReadOnly(image.topicIncludingDeleted(id)));
        return new MirrorReports(Collections.unmodifiableMap(rows));
    }
}
