package io.holdfast.consensus.retained;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.RetainAttempt;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainCommand;
import io.holdfast.internal.v1.RetainReply;
import io.holdfast.internal.v1.RetainResult;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.internal.v1.RetainedRow;
import io.holdfast.internal.v1.RetainedTableRow;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The retained MQTT messages. Replicated state: only the apply thread changes it. The table of any other partition stays empty. Not
 * thread-safe.
 *
 * <p>The messages are only on disk. Each command writes its rows at once, in one update with its own place in the Raft log, and the next
 * checkpoint flushes them. After a restart or a copy, the rows can therefore be ahead of the checkpoint. The table then skips the commands
 * that they already contain.
 */
public final class RetainedTable implements ReplicatedTable {
    public static final TableType<RetainedTable> TYPE = new TableType<>(9, RetainedTable::new);

    /** How long a row refuses earlier changes of its writer. Nodes repeat a change for a much shorter time, and a will has its own time. */
    static final long ORDERED_MS = 120_000;

    /** By which the clocks of nodes may differ. */
    private static final long CLOCK_MARGIN_MS = 5_000;

    /** What a row counts besides its subject and record. */
    static final int ROW_BYTES = 64;

    /** A command removes at most this many expired rows, and two more for each change. */
    private static final int REMOVALS_MIN = 256;

    private final RetainedRows rows;
    /** Every partition has this table, and only the shards need them. */
    private final Supplier<ReplacedRows> replaced = Suppliers.memoize(ReplacedRows::new);

    private RetainedTableRow head;
    private long lastIndex = -1;
    private int commandInEntry;

    private RetainedTable(ComponentRows stored) throws IOException {
        rows = new RetainedRows(stored);
        head = rows.head();
    }

    @Override
    public RetainReply apply(ByteString bytes, AppliedEntry entry) throws IOException {
        commandInEntry = entry.index() == lastIndex ? commandInEntry + 1 : 1;
        lastIndex = entry.index();
        RetainReply.Builder reply = RetainReply.newBuilder();
        if (isContained(entry)) {
            return reply.build();
        }
        RetainCommand command = RetainCommand.parseFrom(bytes);
        Draft draft = new Draft(entry.nowMs(), command.getBytesMax());
        if (!draft.admit(command.getAttempt())) {
            return reply.build();
        }
        draft.removeExpired(REMOVALS_MIN + 2 * command.getChangesCount());
        for (RetainChange change : command.getChangesList()) {
            reply.addResults(draft.apply(change));
        }
        head = draft.next
                .setTerm(entry.term())
                .setIndex(entry.index())
                .setCommand(commandInEntry)
                .build();
        rows.write(head, draft.changes);
        return reply.build();
    }

    private boolean isContained(AppliedEntry entry) {
        return entry.term() <= head.getTerm()
                && (entry.index() < head.getIndex()
                        || (entry.index() == head.getIndex() && commandInEntry <= head.getCommand()));
    }

    /** The rows are written already. */
    @Override
    public void store(ComponentRows to, Update checkpoint) {}

    /** What the rows count for the limit. */
    long bytes() {
        return head.getBytes();
    }

    public ReplacedRows replaced() {
        return replaced.get();
    }

    RetainedRows rows() {
        return rows;
    }

    /** Whether the row has a message that has not expired. */
    static boolean hasMessage(RetainedRow row, long nowMs) {
        return !row.getRecord().isEmpty() && (row.getExpireMs() == 0 || row.getExpireMs() > nowMs);
    }

    /** The changes of one command, before they are written. */
    private final class Draft {
        final Map<String, RetainedRows.Change> changes = new HashMap<>();
        final RetainedTableRow.Builder next = head.toBuilder();
        private final long nowMs;
        private final long bytesMax;

        Draft(long nowMs, long bytesMax) {
            this.nowMs = nowMs;
            this.bytesMax = bytesMax;
        }

        /** Returns false if the node has given the attempt up. A later one may be acknowledged, and replaced by other clients since. */
        boolean admit(RetainAttempt attempt) {
            for (int i = 0; i < next.getAttemptsCount(); i++) {
                RetainAttempt last = next.getAttempts(i);
                if (last.getNode() == attempt.getNode()) {
                    next.setAttempts(i, attempt);
                    return last.getRun() != attempt.getRun() || last.getNumber() <= attempt.getNumber();
                }
            }
            next.addAttempts(attempt);
            return true;
        }

        void removeExpired(int rowsMax) throws IOException {
            long firstMs = next.getFirstExpireMs();
            if (firstMs == 0 || firstMs > nowMs) {
                return;
            }
            next.clearFirstExpireMs();
            rows.scanExpiries(firstMs, (expireMs, subject) -> {
                if (expireMs > nowMs || changes.size() == rowsMax) {
                    next.setFirstExpireMs(expireMs);
                    return false;
                }
                replace(subject, rows.get(subject), null);
                return true;
            });
        }

        RetainResult apply(RetainChange change) throws IOException {
            String subject = change.getSubject();
            RetainedRows.Change earlier = changes.get(subject);
            RetainedRow old = earlier == null ? rows.get(subject) : earlier.after();
            if (change.hasWithdraws()) {
                return withdraw(change, old);
            }
            RetainedRow wanted = change.getRow().getRetainMs() == 0
                    ? change.getRow().toBuilder().setRetainMs(nowMs).build()
                    : change.getRow();
            boolean hadMessage = old != null && hasMessage(old, nowMs);
            if ((hadMessage && change.getIfAbsent())
                    || (old != null && (isLate(wanted, old) || isOvertaken(wanted, old)))) {
                return RetainResult.RETAIN_RESULT_UNCHANGED;
            }
            if (wanted.hasWriter()) {
                replaced().add(wanted.getWriter(), old);
            }
            if (!hasMessage(wanted, nowMs)) {
                RetainedRow trace = RetainedRow.newBuilder()
                        .setRetainMs(nowMs)
                        .setExpireMs(nowMs + ORDERED_MS)
                        .setWriter(wanted.getWriter())
                        .build();
                replace(subject, old, wanted.hasWriter() && fits(subject, old, trace) ? trace : null);
                return hadMessage ? RetainResult.RETAIN_RESULT_CHANGED : RetainResult.RETAIN_RESULT_UNCHANGED;
            }
            if (!fits(subject, old, wanted)) {
                return RetainResult.RETAIN_RESULT_FULL;
            }
            replace(subject, old, wanted);
            return RetainResult.RETAIN_RESULT_CHANGED;
        }

        private RetainResult withdraw(RetainChange change, @Nullable RetainedRow old) {
            if (old == null || !old.hasWriter() || !old.getWriter().equals(change.getWithdraws())) {
                return RetainResult.RETAIN_RESULT_UNCHANGED;
            }
            replace(change.getSubject(), old, change.hasRow() ? change.getRow() : null);
            return RetainResult.RETAIN_RESULT_CHANGED;
        }

        /** Whether the row has this change, or a later one of the same client. */
        private boolean isLate(RetainedRow wanted, RetainedRow old) {
            RetainWriter ours = wanted.getWriter();
            RetainWriter theirs = old.getWriter();
            return wanted.hasWriter()
                    && old.hasWriter()
                    && ours.getClient() == theirs.getClient()
                    && wanted.getRetainMs() - old.getRetainMs() < ORDERED_MS
                    && (ours.getEpoch() < theirs.getEpoch()
                            || (ours.getEpoch() == theirs.getEpoch() && ours.getSequence() <= theirs.getSequence()));
        }

        /** Whether another writer has changed the row since a will was due. Each new leader of its outbox repeats a will that waits. */
        private boolean isOvertaken(RetainedRow wanted, RetainedRow old) {
            return wanted.hasWriter()
                    && wanted.getWriter().getClient() != old.getWriter().getClient()
                    && Math.min(old.getRetainMs(), nowMs) - wanted.getRetainMs() > CLOCK_MARGIN_MS;
        }

        private boolean fits(String subject, @Nullable RetainedRow old, RetainedRow row) {
            long growth = size(subject, row) - size(subject, old);
            return growth <= 0 || next.getBytes() + growth <= bytesMax;
        }

        private void replace(String subject, @Nullable RetainedRow old, @Nullable RetainedRow row) {
            next.setBytes(next.getBytes() + size(subject, row) - size(subject, old));
            long expireMs = row == null ? 0 : row.getExpireMs();
            if (expireMs != 0 && (next.getFirstExpireMs() == 0 || expireMs < next.getFirstExpireMs())) {
                next.setFirstExpireMs(expireMs);
            }
            RetainedRows.Change earlier = changes.get(subject);
            long storedExpireMs = old == null ? 0 : old.getExpireMs();
            changes.put(
                    subject, new RetainedRows.Change(earlier == null ? storedExpireMs : earlier.storedExpireMs(), row));
        }

        private static long size(String subject, @Nullable RetainedRow row) {
            return row == null
                    ? 0
                    : ROW_BYTES + subject.length() + row.getRecord().size();
        }
    }
}
