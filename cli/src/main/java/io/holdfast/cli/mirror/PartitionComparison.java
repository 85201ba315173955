package io.holdfast.cli.mirror;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.primitives.Longs;
import io.holdfast.cli.mirror.MirrorSource.Chunk;
import io.holdfast.cli.mirror.RecordCursor.Placed;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the records that a partition had on both sides when it was first described. This can take several passes, each after a new
 * description: a read can fail, retention can overtake it, and deletions reach a mirror later. For one thread.
 */
final class PartitionComparison {
    private static final int READ_BYTES = 1 << 20;
    private static final int KEYS_MAX = 250_000;
    private static final int FAILURES_MAX = 3;

    private final HoldfastClient client;
    private final String topic;
    private final int number;
    private final String subject;
    private final MirroredTopic.Partition described;
    private final long start;
    private final long end;
    private final RecordFindings findings;
    private final Stopwatch sinceFindings = Stopwatch.createUnstarted();

    /** The offsets to judge. */
    private RangeSet<Long> wanted;

    private long nextPass;
    private long reached;
    private long records;
    private int failures;
    private String problem = "";
    private boolean isDone;

    /** @param rangesMax see {@link RecordFindings} */
    PartitionComparison(HoldfastClient client, TopicComparison first, int number, int rangesMax) {
        this.client = client;
        this.number = number;
        topic = first.from().name();
        subject = first.subject(number);
        start = commonStart(first);
        described = first.from().partitions().get(number);
        end = Math.min(described.end(), first.copiedEnd(number));
        findings = new RecordFindings(rangesMax);
        wanted = ImmutableRangeSet.of(Range.lessThan(end));
        reached = start;
        isDone = start >= end;
    }

    private long commonStart(TopicComparison both) {
        return Math.max(
                both.from().partitions().get(number).start(),
                both.to().partitions().get(number).start());
    }

    String topic() {
        return topic;
    }

    boolean isDone() {
        return isDone;
    }

    /** Those of the source that it has compared. */
    long records() {
        return records;
    }

    /** How many offsets no pass has reached. */
    long offsetsLeft() {
        return Math.max(0, described.offsetsFrom(reached) - described.offsetsFrom(end));
    }

    int number() {
        return number;
    }

    /** Counts a pass that has not moved on. */
    void fail(String why) {
        if (++failures >= FAILURES_MAX) {
            problem = why;
            isDone = true;
        }
    }

    /** Once it is done. */
    List<String> differences() {
        List<String> lines = problem.isEmpty()
                ? findings.lines()
                : Stream.concat(findings.lines().stream(), Stream.of("not all records are compared: " + problem))
                        .toList();
        return lines.stream().map(line -> subject + ": " + line).toList();
    }

    /** @param patience how long a finding may wait for the mirror to copy a deletion */
    Pass begin(TopicComparison both, Duration patience) {
        return new Pass(both, patience);
    }

    /** One walk through both sides. The caller brings the chunks of the source, and the pass reads the target. */
    final class Pass {
        private final TopicComparison both;
        private final Duration patience;
        private final RecordCursor source;
        private final RecordCursor target;
        private final RecordMatcher matcher;
        private final Stopwatch silence = Stopwatch.createStarted();
        private long position;
        private boolean isOver;

        private Pass(TopicComparison both, Duration patience) {
            this.both = both;
            this.patience = patience;
            position = Longs.max(start, nextPass, commonStart(both));
            source = new RecordCursor(position);
            target = new RecordCursor(position);
            matcher = new RecordMatcher(findings, both.from().keepTombstones(), KEYS_MAX);
            advance();
        }

        TopicPartition partition() {
            return both.from().status().partition(number);
        }

        long wantedOffset() {
            return source.read();
        }

        boolean isOver() {
            return isOver;
        }

        Duration silence() {
            return silence.elapsed();
        }

        void accept(Chunk chunk) {
            if (isOver || chunk.from() != source.read()) {
                return;
            }
            if (chunk.next() < 0) {
                interrupt("at the source: "
                        + (chunk.problem().isEmpty() ? "it cannot read offset " + chunk.from() : chunk.problem()));
            } else if (chunk.next() > chunk.from()) {
                source.add(chunk);
                advance();
                silence.reset().start();
            }
        }

        private void advance() {
            try {
                walkUntil(source.read());
                boolean isAtEnd =
                        source.read() >= both.from().partitions().get(number).end();
                if (isAtEnd) {
                    walkUntil(Long.MAX_VALUE);
                }
                if (isAtEnd || !needs(position)) {
                    finish();
                }
            } catch (HoldfastException | IllegalStateException e) {
                interrupt("at the target: " + e.getMessage());
            }
        }

        private boolean needs(long offset) {
            return offset < wanted.span().upperEndpoint() || matcher.needsLaterRecords();
        }

        private void walkUntil(long until) {
            while (position < until && needs(position)) {
                long offset = Longs.min(until, offsetOf(source.peek()), nextOfTarget(until));
                if (offset < until) {
                    judge(offset, source.take(offset), target.take(offset));
                }
                position = offset < until ? offset + 1 : until;
                reached = Math.max(reached, Math.min(position, end));
            }
        }

        private long nextOfTarget(long until) {
            long readable = Math.min(until, both.to().partitions().get(number).end());
            while (target.peek() == null && target.read() < readable) {
                Chunk chunk =
                        HoldfastSource.read(client, both.to().status().partition(number), target.read(), READ_BYTES);
                if (chunk.next() <= chunk.from()) {
                    throw new IllegalStateException("its log ends at offset " + chunk.from());
                }
                target.add(chunk);
            }
            return offsetOf(target.peek());
        }

        private void judge(long offset, @Nullable Placed there, @Nullable Placed here) {
            if (offset >= end) {
                matcher.passLater(there, here);
            } else if (wanted.contains(offset)) {
                matcher.compare(there, here);
                records += there != null && offset >= reached ? 1 : 0;
            } else {
                matcher.pass(there, here);
            }
        }

        void interrupt(String why) {
            isOver = true;
            long open = Math.min(position, matcher.firstOpen());
            boolean hasMoved = open > nextPass;
            nextPass = open;
            failures = hasMoved ? 0 : failures;
            fail(why);
        }

        private void finish() {
            isOver = true;
            failures = 0;
            matcher.finish();
            nextPass = matcher.firstOpen();
            if (nextPass < Long.MAX_VALUE) {
                return;
            }
            isDone = findings.isEmpty()
                    || !SourceCheck.deletesInside(both.from())
                    || (sinceFindings.isRunning() && sinceFindings.elapsed().compareTo(patience) >= 0);
            if (!isDone) {
                if (!sinceFindings.isRunning()) {
                    sinceFindings.start();
                }
                wanted = findings.takeOffsets();
                nextPass = wanted.span().lowerEndpoint();
            }
        }
    }

    private static long offsetOf(@Nullable Placed record) {
        return record == null ? Long.MAX_VALUE : record.offset();
    }
}
