package io.holdfast.consensus.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.compaction.Compactions;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.StreamCommand;
import io.holdfast.internal.v1.StreamRefusal;
import io.holdfast.internal.v1.StreamReply;
import io.holdfast.internal.v1.StreamRules;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.DescribeStreamResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Mirror;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.StreamConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The stream of a replica: answers questions, and at the leader proposes removals. Any thread; calls block only for the local disk. */
public final class ReplicaStream implements ReplicaComponent {
    /** A replica whose changed rows take so much heap takes a checkpoint, even if another replica must then copy it again. */
    public static final long CHANGED_BYTES_URGENT = 24 << 20;

    private static final long CHANGED_BYTES_MAX = 32 << 20;

    /** A partition with a record that expires within this time does not hibernate. */
    private static final long SOON_MS = 5_000;

    private final Replica replica;
    private final LongFunction<@Nullable TopicRow> topics;
    private final Predicate<TopicRow> isReadOnly;
    private final Predicate<Mirror> hasNewerLog;
    private final LongSupplier promotedAt;

    /** Null until the node knows the topic. */
    private volatile @Nullable Boolean isStream;

    /**
     * @param topics finds a topic by its id
     * @param promotedAt where the log ended at its last promotion
     */
    public ReplicaStream(
            Replica replica,
            LongFunction<@Nullable TopicRow> topics,
            Predicate<TopicRow> isReadOnly,
            Predicate<Mirror> hasNewerLog,
            LongSupplier promotedAt) {
        this.replica = replica;
        this.topics = topics;
        this.isReadOnly = isReadOnly;
        this.hasNewerLog = hasNewerLog;
        this.promotedAt = promotedAt;
    }

    public boolean isStream() {
        if (isStream == null) {
            TopicRow topic = topics.apply(replica.group().group().topicId());
            isStream = topic == null ? null : topic.getConfig().hasStream();
        }
        return Boolean.TRUE.equals(isStream);
    }

    /** For the next entry; null unless the topic is a stream. A mirror loses a record only when its source does. */
    public @Nullable StreamRules rules() {
        TopicRow topic = isStream() ? topics.apply(replica.group().group().topicId()) : null;
        if (topic == null || !topic.getConfig().hasStream()) {
            return null;
        }
        StreamConfig.Builder config = topic.getConfig().getStream().toBuilder().clearJetstreamJson();
        if (isReadOnly.test(topic)) {
            config.clearSubjectRecordsMax()
                    .clearRecordsMax()
                    .clearBytesMax()
                    .clearAgeMax()
                    .clearFirstOffset()
                    .clearSettled();
        } else if (topic.hasMirror() && config.getSettledValue() > SettledRetention.SETTLED_RETENTION_KEEP_VALUE) {
            config = withRoomForCopiedJobs(config.build(), topic.getMirror()).toBuilder();
        }
        return StreamRules.newBuilder()
                .setVersion(topic.getVersion())
                .setTopic(topic.getName())
                .setConfig(config)
                .build();
    }

    /** Takes no lock, because each entry needs the rules. */
    private StreamConfig withRoomForCopiedJobs(StreamConfig set, Mirror mirror) {
        AtomicReference<CopiedJobs> jobs = new AtomicReference<>();
        replica.number(StreamTable.TYPE, table -> {
            jobs.set(table.jobs());
            return 0;
        });
        return Objects.requireNonNull(jobs.get()).withRoom(set, promotedAt.getAsLong(), hasNewerLog.test(mirror));
    }

    @Override
    public boolean isActive() {
        return isStream() && replica.isOpen() && dueMs() < replica.nowMs() + SOON_MS;
    }

    /** When the rules remove the next record. */
    public long dueMs() {
        return replica.number(StreamTable.TYPE, StreamTable::dueMs);
    }

    /** The heap of the rows that wait for a checkpoint. */
    private long changedBytes() {
        return isStream() && replica.isOpen() ? replica.number(StreamTable.TYPE, StreamTable::changedBytes) : 0;
    }

    /** Refuses a batch before it is proposed, if the stream is known to be full. Otherwise each retry would take space on the disks. */
    public void checkRoom(ByteBuffer batch) {
        if (!isStream() || !replica.isOpen()) {
            return;
        }
        checkMemory();
        if (replica.number(StreamTable.TYPE, table -> table.wasFull() ? 1 : 0) == 1
                && !needsEnforcing(replica.nowMs())) {
            ask(table -> {
                        StreamRefusal refusal = table.check(
                                BatchHeader.getDefaultInstance(), table.decode(batch), replica.highWatermark());
                        return table.wasFull() ? Optional.ofNullable(refusal) : Optional.<StreamRefusal>empty();
                    })
                    .ifPresent(refusal -> {
                        throw StreamRefusals.of(refusal);
                    });
        }
    }

    private void checkMemory() {
        if (changedBytes() > CHANGED_BYTES_MAX) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "try again in a moment: the stream is writing its index to disk",
                    Duration.ofMillis(50));
        }
    }

    // ---- questions

    private <T> T ask(TableQuestion<StreamTable, T> question) {
        return replica.ask(StreamTable.TYPE, question);
    }

    /** Asks a short question under the state lock. */
    public <T> T search(StreamSearch.Question<T> question) {
        return ask(table -> question.of(table.search()));
    }

    /** The first records that match. There are none only if none is before {@code until}. */
    public StreamSearch.Step find(StreamFilter filter, long from, long until, int max) {
        StreamSearch.Step step = new StreamSearch.Step(new long[0], from);
        while (step.offsets().length == 0 && step.next() < until) {
            long next = step.next();
            step = search(search -> search.find(filter, next, until, max));
        }
        return step;
    }

    /** Like {@link #find} to the end of the log, but stops at an uncommitted record that matches. */
    public StreamSearch.Step findReadable(StreamFilter filter, long from, int max) {
        StreamSearch.Step found = find(filter, from, replica.highWatermark(), max);
        return search(search -> search.untilUncommitted(found));
    }

    /** The offset of the last committed record that matches; -1 if there is none. */
    public long last(StreamFilter filter) {
        List<Subject> exact = filter.exactSubjects();
        OptionalLong known = exact.isEmpty() ? OptionalLong.empty() : search(search -> search.last(exact));
        if (known.isPresent()) {
            return known.getAsLong();
        }
        long stable;
        long last;
        do { // the record can be replaced during the search, also by a commit
            stable = replica.stableOffset();
            last = fromEnd(filter, 1);
        } while (last < 0
                && committed(filter, stable, replica.highWatermark()).findAny().isPresent());
        return last;
    }

    /** The offset of the committed record that matches and has this place, counted from 1 at the end; -1 if there are fewer. */
    public long fromEnd(StreamFilter filter, long place) {
        long left = place;
        long until = replica.highWatermark();
        for (int width = RecordPage.OFFSETS; until > 0; width = Math.min(2 * width, StreamSearch.STEP_RECORDS)) {
            long from = Math.max(0, until - width);
            long[] offsets = committed(filter, from, until).toArray();
            if (offsets.length >= left) {
                return offsets[(int) (offsets.length - left)];
            }
            left -= offsets.length;
            until = search(search -> search.endBefore(from));
        }
        return -1;
    }

    private LongStream committed(StreamFilter filter, long from, long until) {
        return steps(filter, from, until)
                .<long[]>map(found -> search(search -> search.committed(found)))
                .flatMapToLong(Arrays::stream);
    }

    /** All offsets that match in a range, in parts. */
    public Stream<long[]> steps(StreamFilter filter, long from, long until) {
        return Stream.iterate(
                        find(filter, from, until, StreamSearch.STEP_RECORDS),
                        step -> step.offsets().length > 0,
                        step -> find(filter, step.next(), until, StreamSearch.STEP_RECORDS))
                .map(StreamSearch.Step::offsets);
    }

    /** How many records match from an offset on. A reader that keeps its id pays for each record once while the replica is open. */
    public long count(long readerId, StreamFilter filter, long from) {
        TableQuestion<StreamTable, Long> step =
                table -> table.search().count(readerId, filter, from, replica.highWatermark());
        long count = -1;
        while (count < 0) {
            count = replica.ask(StreamTable.TYPE, step, rows -> {
                StreamTable closed = StreamTable.TYPE.loader().load(rows);
                long all = -1;
                while (all < 0) {
                    all = step.of(closed);
                }
                return all;
            });
        }
        return count;
    }

    /** Visits the subjects that match, with their numbers of records, in the order of their bytes. */
    public void forEachSubject(SubjectFilter filter, ObjLongConsumer<Subject> visitor) {
        byte[] prefix = String.join(".", filter.head()).getBytes(UTF_8);
        for (Optional<byte[]> next = Optional.of(prefix); next.isPresent(); ) {
            byte[] from = next.get();
            next = search(search -> Optional.ofNullable(search.subjects(prefix, from, (subject, records) -> {
                if (filter.matches(subject)) {
                    visitor.accept(subject, records);
                }
            })));
        }
    }

    public DescribeStreamResponse.Builder describe() {
        return ask(table -> table.describe(replica.highWatermark()));
    }

    // ---- the leader's commands

    /** Whether a command would apply new rules, or remove records that were due at this time. */
    public boolean needsEnforcing(long timeMs) {
        StreamRules rules = rules();
        return rules != null
                && (replica.highWatermark() > 0 || rules.getConfig().getFirstOffset() > 0)
                && (dueMs() <= timeMs || ask(table -> table.wouldChangeTo(rules)));
    }

    /** Removes at most {@link StreamSearch#STEP_RECORDS} records, in ascending order. Completes with how many were there. */
    public CompletableFuture<Long> remove(long... offsets) {
        checkMemory();
        return propose(StreamCommand.newBuilder()
                .addAllRemoved(
                        Compactions.command(OffsetRange.covering(offsets)).getRemovedList()));
    }

    /** The command that takes some removed records before an offset out of the log; null if there are none. */
    public StreamCommand.@Nullable Builder planRelease(long until) {
        long trimmable = Math.min(until, replica.stableOffset()); // no trim passes an open transaction
        StreamCommand.Builder release = ask(table -> StreamCommand.newBuilder()
                .addAllReleased(Compactions.command(table.unreleased(until)).getRemovedList())
                .setReleasedBefore(
                        table.isStream() ? Math.min(trimmable, table.firstOffset(replica.highWatermark())) : 0));
        release.setReleasedBefore(replica.log().startWithout(release.getReleasedBefore()));
        return release.getReleasedCount() > 0
                        || release.getReleasedBefore() > replica.log().localStart()
                ? release
                : null;
    }

    /** Whether one command cannot release them all. */
    public boolean hasManyUnreleased() {
        return ask(StreamTable::unreleasedCount) > StreamSearch.STEP_RECORDS;
    }

    /** Completes with the number of records that the command has named and removed. */
    public CompletableFuture<Long> propose(StreamCommand.Builder command) {
        Optional.ofNullable(rules()).ifPresent(command::setRules);
        return replica.activate()
                .thenCompose(ok -> replica.propose(StreamTable.TYPE, command.build(), StreamReply.parser()))
                .thenApply(StreamReply::getRemoved);
    }
}
