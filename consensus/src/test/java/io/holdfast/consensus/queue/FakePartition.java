package io.holdfast.consensus.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.EntryProposer;
import io.holdfast.consensus.component.FakeEntries;
import io.holdfast.consensus.component.Stamps;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.queue.state.QueueRows;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueReply;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongToIntFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A partition whose log is a list of keys, one record each, and whose Raft is a queue that a test empties. */
final class FakePartition implements QueuePartition {
    QueueTable table = new QueueTable();
    final OpenTransactions transactions = new OpenTransactions();
    final List<String> keys = new ArrayList<>();
    final Deque<Runnable> proposed = new ArrayDeque<>();
    private final Deque<CompletableFuture<List<QueueResult>>> results = new ArrayDeque<>();
    final List<QueueCommand> commands = new ArrayList<>();
    private final List<Runnable> watchers = new ArrayList<>();
    boolean leads = true;
    final FakeEntries entries = new FakeEntries(this::enter);

    /** Whether commands wait for {@link #applyNext}. */
    boolean slow;

    /** By which failures are noted. */
    long wallMs = System.currentTimeMillis();
    /** Run once, as if the next who asks lost the processor right after it had its answer; null for nothing. */
    @Nullable
    Runnable afterNextAnswer;

    /** What records have besides their keys, by offset. */
    LongFunction<List<RecordHeader>> headers = offset -> List.of();

    /** Append times, by offset. They must not decrease. Null: 0 for all, and {@link #appendedLater} answers questions about times. */
    @Nullable
    LongUnaryOperator appendMs;

    /** Size of the values, by offset. */
    LongToIntFunction valueBytes = offset -> 10;

    /** The offsets that a filter finds. */
    LongPredicate matches = offset -> true;

    /** Most offsets that one step of a search examines. */
    int searchStep = 100_000;

    /** A search that comes to this offset fails. */
    long damaged = -1;

    Copied copied = new Copied(0, false);
    long term = 1;
    long reads;
    private long appliedIndex;

    /** First offset that was appended after any time that is asked for. */
    int appendedLater = Integer.MAX_VALUE;

    /** Keys of records that the next entry appends. */
    final List<String> waiting = new ArrayList<>();

    FakePartition() {
        entries.appendBytes = () -> waiting.size() * 10L;
    }

    /** Makes the log go on later, as a restore of a compacted one does. */
    void skip(int offsets) {
        keys.addAll(Collections.nCopies(offsets, null));
    }

    /** Appends a record per key; an empty one for a record without. */
    void append(String... more) {
        keys.addAll(List.of(more));
        wakeWatchers();
    }

    void append(TransactionStamp transaction, String... more) {
        transactions.appended(transaction, keys.size(), more.length);
        keys.addAll(List.of(more));
    }

    void end(TransactionStamp transaction, boolean commit) {
        TransactionEnd end = Stamps.end(transaction, commit);
        transactions.end(end, wallMs).forEach(range -> {
            Collections.fill(keys.subList((int) range.from(), (int) range.until()), null);
            table.recordsAborted(range.from(), range.until());
        });
        table.transactionEnded(end, nextEntry());
        wakeWatchers();
    }

    /** Proposes an entry of the appends that wait, and of the coordinator's command for it; false if it had none. */
    boolean proposeWaiting() {
        boolean hasCommand = entries.proposeWithAppends();
        if (!hasCommand) {
            enter(QueueCommand.getDefaultInstance());
        }
        return hasCommand;
    }

    /** Lets time pass on the replicated clock; the next term counts on from there. */
    void passMs(long ms) {
        table.apply(QueueCommand.newBuilder().setClockMs(table.clockMs() + ms).build(), nextEntry());
        term++;
    }

    /** Loads the table from its rows, as a restart does. */
    void restart() {
        restart(row -> {});
    }

    /** @param change of what was stored */
    void restart(Consumer<QueueRow.Builder> change) {
        List<QueueRow> rows = new ArrayList<>();
        for (QueueState state : table.states()) {
            QueueRow.Builder row = QueueRows.rowOf(state).toBuilder();
            change.accept(row);
            rows.add(row.build());
        }
        table = QueueTable.of(table.clockMs(), rows);
    }

    AppliedEntry nextEntry() {
        return new AppliedEntry(++appliedIndex, term, wallMs, 0, keys.size(), transactions);
    }

    /** What was proposed first is lost. */
    void failNext() {
        proposed.remove();
        results.remove().completeExceptionally(notLeader());
    }

    private void wakeWatchers() {
        List<Runnable> woken = new ArrayList<>(watchers);
        watchers.clear();
        woken.forEach(Runnable::run);
    }

    void applyNext() {
        proposed.remove().run();
    }

    @Override
    public GroupId group() {
        return GroupId.ofPartition(1, 0);
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public Refusal notLeader() {
        return Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, "");
    }

    @Override
    public long nowMs() {
        return wallMs;
    }

    @Override
    public CompletableFuture<Void> whenActive() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public EntryProposer entries() {
        return entries;
    }

    private CompletableFuture<ByteString> enter(ByteString command) {
        try {
            return enter(QueueCommand.parseFrom(command))
                    .thenApply(results -> QueueReply.newBuilder()
                            .addAllResults(results)
                            .build()
                            .toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private CompletableFuture<List<QueueResult>> enter(QueueCommand command) {
        CompletableFuture<List<QueueResult>> result = new CompletableFuture<>();
        List<String> along = List.copyOf(waiting);
        waiting.clear();
        results.add(result);
        proposed.add(() -> {
            results.remove();
            commands.add(command);
            keys.addAll(along);
            List<QueueResult> applied = table.apply(command, nextEntry());
            if (!along.isEmpty()) {
                wakeWatchers(); // as the high watermark does, after all of the entry
            }
            result.complete(applied);
        });
        if (!slow) {
            applyNext();
        }
        return result;
    }

    @Override
    public <T> T ask(Function<QueueTable, T> question) {
        T answer = question.apply(table);
        Runnable next = afterNextAnswer;
        afterNextAnswer = null;
        if (next != null) {
            next.run();
        }
        return answer;
    }

    @Override
    public LogSlice read(long from, long untilOffset, int bytesMax) {
        reads++;
        long offset = from;
        while (offset < stableOffset() && keys.get((int) offset) == null) {
            offset++;
        }
        if (offset >= stableOffset()) {
            return LogSlice.empty(offset);
        }
        String key = keys.get((int) offset);
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
        builder.add(new LogRecord(
                0,
                key.isEmpty() ? null : key.getBytes(UTF_8),
                new byte[valueBytes.applyAsInt(offset)],
                headers.apply(offset)));
        ByteBuffer batch = builder.build();
        RecordBatch.stamp(batch, offset, term);
        long timeMs = appendMs == null ? 0 : appendMs.applyAsLong(offset);
        return new LogSlice(
                List.of(new BatchEntry(offset, 1, 0, 0, batch.remaining(), 0, 0, term, timeMs, 0)), batch, offset + 1);
    }

    @Override
    public boolean isRemoved(long offset) {
        return false;
    }

    @Override
    public Copied copied() {
        return copied;
    }

    @Override
    public Finder finder(QueuePolicy policy) {
        String topic = policy.topic();
        GroupFilter filter = policy.filter();
        return (from, until, max) -> {
            long end = Math.min(until, from + searchStep);
            if (from <= damaged && damaged < end) {
                throw Refusal.of(ErrorReason.ERROR_REASON_DATA_DAMAGED, "damaged");
            }
            long[] found = LongStream.range(from, end)
                    .filter(offset -> matches.test(offset) && keys.get((int) offset) != null)
                    .limit(max)
                    .toArray();
            return new MatchingOffsets(from, found.length == max ? found[max - 1] + 1 : end, found);
        };
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public long firstOffset() {
        return 0;
    }

    @Override
    public long localStart() {
        return 0;
    }

    @Override
    public long highWatermark() {
        return keys.size();
    }

    @Override
    public long stableOffset() {
        return transactions.stableOffset(keys.size());
    }

    @Override
    public long records(long from, long until) {
        return LongStream.range(from, until)
                .filter(offset -> keys.get((int) offset) != null)
                .count();
    }

    @Override
    public long recordsEnd(long untilOffset) {
        long end = untilOffset;
        while (end > localStart() && keys.get((int) end - 1) == null) {
            end--;
        }
        return end;
    }

    @Override
    public <T> T askTransactions(Function<OpenTransactions, T> question) {
        return question.apply(transactions);
    }

    @Override
    public long offsetAt(long timeMs) {
        LongUnaryOperator times = appendMs;
        if (times != null) {
            return LongStream.range(0, keys.size())
                    .filter(offset -> times.applyAsLong(offset) < timeMs)
                    .count();
        }
        return Math.min(appendedLater, keys.size());
    }

    @Override
    public Runnable whenReadable(long offset, Runnable wake) {
        if (stableOffset() > offset) {
            wake.run();
        } else {
            watchers.add(wake);
        }
        return () -> watchers.remove(wake);
    }
}
