package io.holdfast.protocols.mqtt.session.retention;

import io.holdfast.subject.FilterMap;
import io.holdfast.subject.SubjectFilter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Counts the records that one pass has kept for MQTT sessions, although retention would delete them. One thread. */
final class OverdueBacklog {
    /** One filter gets the limit divided by this, so that its sessions cannot stop the messages of others. */
    private static final int FILTER_PART = 4;

    private final Map<SubjectFilter, Kept> byFilter = new HashMap<>();
    private long bytes;

    private record Kept(long firstOffset, long bytes) {}

    void add(long offset, long size, Set<SubjectFilter> filters) {
        bytes += size;
        for (SubjectFilter filter : filters) {
            byFilter.merge(
                    filter,
                    new Kept(offset, size),
                    (before, next) -> new Kept(before.firstOffset, before.bytes + size));
        }
    }

    long bytes() {
        return bytes;
    }

    /** The filters whose new messages must be refused, with their bytes. */
    FilterMap<Long> full(long bytesMax) {
        FilterMap<Long> full = new FilterMap<>();
        byFilter.forEach((filter, kept) -> {
            if (kept.bytes >= bytesMax / FILTER_PART) {
                full.put(filter, kept.bytes);
            }
        });
        if (bytes >= bytesMax) {
            full.put(PartitionReaders.ALL, bytes);
        }
        return full;
    }

    Optional<SubjectFilter> largest() {
        return byFilter.entrySet().stream()
                .max(Comparator.comparingLong(entry -> entry.getValue().bytes))
                .map(Map.Entry::getKey);
    }

    boolean hasShrunk(PartitionReaders readers, long startOffset) {
        return byFilter.entrySet().stream()
                .anyMatch(entry ->
                        Math.max(startOffset, readers.slowest(entry.getKey()).nextOffset())
                                > entry.getValue().firstOffset);
    }
}
