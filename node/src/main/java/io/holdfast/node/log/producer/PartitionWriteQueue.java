package io.holdfast.node.log.producer;

import io.holdfast.node.log.MessageLimits;
import io.holdfast.record.RecordBatch;
import io.holdfast.subject.Subject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The messages that wait for one partition, in order. Guarded by its {@link TopicWriter}. */
final class PartitionWriteQueue {
    private static final int BATCH_BYTES_MAX = 512 << 10;
    private static final int QUICK_BYTES_MAX = 16 << 10;
    /** Records and headers of a batch together: well below the limit for the lists of a forwarded request. */
    private static final int ELEMENTS_MAX = 16_384;

    final int partition;
    private final Deque<PendingRecord> waiting = new ArrayDeque<>();
    private int recordsMax = ELEMENTS_MAX;
    /** How many messages stayed when the last batch was taken. */
    private int passedOver;

    PartitionWriteQueue(int partition) {
        this.partition = partition;
    }

    void add(PendingRecord message) {
        waiting.add(message);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether the waiting messages are few and small, and have no due times or send ids. */
    boolean isQuick() {
        long bytes = 0;
        for (PendingRecord message : waiting) {
            bytes += message.bytesInBatch();
            if (bytes > QUICK_BYTES_MAX
                    || message.isScheduled()
                    || !message.sendId().isNone()) {
                return false;
            }
        }
        return true;
    }

    /** Takes at least one message. They are all scheduled, or none is: a full schedule must not refuse the others. */
    List<PendingRecord> takeBatch(MessageLimits limits) {
        List<PendingRecord> batch = new ArrayList<>();
        long bytesLeft = Math.min(BATCH_BYTES_MAX, limits.batchBytes()) - RecordBatch.HEADER_BYTES;
        int elementsLeft = ELEMENTS_MAX;
        for (PendingRecord next = waiting.peek(); next != null && batch.size() < recordsMax; next = waiting.peek()) {
            bytesLeft -= next.bytesInBatch();
            elementsLeft -= 1 + next.record().headers().size();
            if (!batch.isEmpty() && (bytesLeft < 0 || elementsLeft < 0 || !next.isLike(batch.get(0)))) {
                break;
            }
            batch.add(waiting.remove());
        }
        leaveIncompleteSeries(batch);
        while (!waiting.isEmpty()
                && !waiting.element().mayBeginBatch()
                && waiting.element().isLike(batch.get(0))) {
            batch.add(waiting.remove());
        }
        recordsMax = Math.min(ELEMENTS_MAX, 2 * recordsMax);
        passedOver = waiting.size();
        return batch;
    }

    /** Messages that belong together wait for the next batch, unless they alone fill this one. */
    private void leaveIncompleteSeries(List<PendingRecord> batch) {
        if (waiting.isEmpty() || waiting.element().mayBeginBatch()) {
            return;
        }
        int start = batch.size() - 1;
        while (start > 0 && !batch.get(start).mayBeginBatch()) {
            start--;
        }
        while (start > 0 && batch.size() > start) {
            waiting.addFirst(batch.remove(batch.size() - 1));
        }
    }

    /** Takes the messages that waited already when a refused one left, as far as they are of its kind. Smaller ones stay: they may fit. */
    List<PendingRecord> takePassedOver(PendingRecord refused) {
        List<PendingRecord> taken = new ArrayList<>();
        List<PendingRecord> smaller = new ArrayList<>();
        int refusedBytes = refused.bytesInBatch();
        boolean stays = false;
        for (int i = 0; i < passedOver && waiting.element().isScheduled() == refused.isScheduled(); i++) {
            PendingRecord next = waiting.remove();
            if (next.mayBeginBatch()) {
                stays = next.bytesInBatch() < refusedBytes;
            }
            (stays ? smaller : taken).add(next);
        }
        putBack(smaller, recordsMax);
        return taken;
    }

    /** Takes the messages that would overtake one of these: they have its subject. */
    List<PendingRecord> takeFollowers(List<PendingRecord> refused) {
        Set<Subject> subjects = refused.stream()
                .filter(one -> !one.isScheduled())
                .map(PendingRecord::subject)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        Predicate<PendingRecord> follows = one -> !one.isScheduled() && subjects.contains(one.subject());
        List<PendingRecord> taken = waiting.stream().filter(follows).toList();
        waiting.removeIf(follows);
        return taken;
    }

    List<PendingRecord> takeAll() {
        List<PendingRecord> all = new ArrayList<>(waiting);
        waiting.clear();
        return all;
    }

    /** The messages come first again, in a batch of at most so many records. */
    void putBack(List<PendingRecord> messages, int nextRecordsMax) {
        for (int i = messages.size() - 1; i >= 0; i--) {
            waiting.addFirst(messages.get(i));
        }
        recordsMax = nextRecordsMax;
    }
}
