package io.holdfast.cli.mirror;

import com.google.common.hash.Hashing;
import io.holdfast.cli.mirror.RecordCursor.Placed;
import io.holdfast.cli.mirror.RecordFindings.Kind;
import io.holdfast.record.WallClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Judges what two sides have at each offset of a partition, in rising order. Each side compacts at its own pace. So in a compacted topic, a
 * record that only one side has is a difference only if no later record of that side has its key. Not thread-safe.
 */
final class RecordMatcher {
    private final RecordFindings findings;
    private final @Nullable Duration keepTombstones;
    private final int keysMax;

    /** The offsets of the records that only one side has, and that no later record has replaced so far. In their order. */
    private final Map<Key, Long> unreplaced = new LinkedHashMap<>();

    private long firstSkipped = Long.MAX_VALUE;

    private record Key(Kind kind, long hash) {}

    /**
     * @param keepTombstones null unless the topic is compacted
     * @param keysMax that it remembers
     */
    RecordMatcher(RecordFindings findings, @Nullable Duration keepTombstones, int keysMax) {
        this.findings = findings;
        this.keepTombstones = keepTombstones;
        this.keysMax = keysMax;
    }

    void compare(@Nullable Placed source, @Nullable Placed target) {
        pass(source, target);
        if (source != null && target != null) {
            findings.compare(source.offset(), source.record(), target.record());
        } else if (source != null) {
            alone(Kind.MISSING, source);
        } else if (target != null) {
            alone(Kind.EXTRA, target);
        }
    }

    /** For an offset that is not compared. Its records still replace earlier ones. */
    void pass(@Nullable Placed source, @Nullable Placed target) {
        replace(Kind.MISSING, source);
        replace(Kind.EXTRA, target);
    }

    /** For an offset after the common records. A side can have compacted because of a record that the other side does not have yet. */
    void passLater(@Nullable Placed source, @Nullable Placed target) {
        for (Kind kind : new Kind[] {Kind.MISSING, Kind.EXTRA}) {
            replace(kind, source);
            replace(kind, target);
        }
    }

    private void replace(Kind kind, @Nullable Placed later) {
        byte[] key = later == null ? null : later.record().key();
        if (key != null && !unreplaced.isEmpty()) {
            unreplaced.remove(key(kind, key));
        }
    }

    private void alone(Kind kind, Placed one) {
        byte[] key = one.record().key();
        if (keepTombstones == null || key == null) {
            findings.add(kind, one.offset());
            return;
        }
        if (one.record().value() == null && WallClock.millis() - one.appendMs() >= keepTombstones.toMillis()) {
            return;
        }
        if (unreplaced.size() < keysMax && one.offset() < firstSkipped) {
            unreplaced.put(key(kind, key), one.offset());
        } else {
            firstSkipped = Math.min(firstSkipped, one.offset());
        }
    }

    private static Key key(Kind kind, byte[] key) {
        return new Key(kind, Hashing.murmur3_128().hashBytes(key).asLong());
    }

    /** Whether later records could change the findings. */
    boolean needsLaterRecords() {
        return !unreplaced.isEmpty();
    }

    /** Call it when there are no later records. */
    void finish() {
        unreplaced.forEach((key, offset) -> findings.add(key.kind, offset));
        unreplaced.clear();
    }

    /** Where another pass must begin, because a record is not judged; {@code Long.MAX_VALUE} if all are. */
    long firstOpen() {
        return unreplaced.isEmpty()
                ? firstSkipped
                : unreplaced.values().iterator().next();
    }
}
