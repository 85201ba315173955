package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.protocols.mqtt.session.delivery.TailReaders.Reader;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.StoredRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The newest messages of one partition that MQTT sessions of this node want, by filter. A session at the end of the log sleeps here, and
 * costs nothing until one of its filters matches. In memory only. Any thread.
 */
final class PartitionTail {
    static final long BYTES_MAX = 8 << 20;

    private static final int BATCH_BYTES = 200;
    private static final int FILTER_BYTES = 120;
    private static final int MATCH_BYTES = 8;

    private final TailReaders readers;
    private final MemoryShare memory;

    /** By their first offset, without gaps up to {@link #next}. Guarded by this object, like all that follows. */
    private final NavigableMap<Long, Batch> batches = new TreeMap<>();

    private final Map<Reader, CompletableFuture<Long>> sleepers = new HashMap<>();
    private long next;
    private long bytes;
    private boolean isClosed;

    /** @param version of the readers when the search for matches began */
    private record Batch(Map<SubjectFilter, List<LoggedMessage>> matches, long version, long bytes) {}

    /** @param memory of all tails of the node */
    PartitionTail(long offset, TailReaders readers, MemoryShare memory) {
        this.next = offset;
        this.readers = readers;
        this.memory = memory;
    }

    /** Takes the records from {@link #next} up to an offset, and wakes the readers that want one. */
    void append(TopicRow topic, List<StoredRecord> records, long untilOffset) {
        List<CompletableFuture<Long>> woken = new ArrayList<>();
        long from;
        // The search holds the lock, so that a reader cannot fall asleep with filters that the search has missed.
        synchronized (this) {
            from = next;
            if (isClosed || untilOffset <= from) {
                return;
            }
            Batch batch = search(topic, records, woken);
            next = untilOffset;
            keep(from, batch);
        }
        woken.forEach(sleep -> sleep.complete(from));
    }

    private Batch search(TopicRow topic, List<StoredRecord> records, List<CompletableFuture<Long>> woken) {
        long version = readers.version();
        Map<SubjectFilter, List<LoggedMessage>> matches = new HashMap<>();
        List<Map.Entry<SubjectFilter, Set<Reader>>> found = new ArrayList<>();
        long size = BATCH_BYTES;
        for (StoredRecord record : records) {
            Subject subject = LoggedMessage.subject(topic.getName(), record.getRecord());
            if (subject == null) {
                continue;
            }
            found.clear();
            readers.forEachMatch(subject, (filter, wanting) -> found.add(Map.entry(filter, wanting)));
            LoggedMessage message = found.isEmpty() ? null : LoggedMessage.of(topic, subject, record);
            if (message == null || message.isOnlyLive()) {
                continue;
            }
            size += message.bytes() + (long) MATCH_BYTES * found.size();
            for (Map.Entry<SubjectFilter, Set<Reader>> match : found) {
                List<LoggedMessage> ofFilter = matches.computeIfAbsent(match.getKey(), first -> new ArrayList<>(1));
                if (ofFilter.isEmpty()) {
                    wake(match.getValue(), woken);
                }
                ofFilter.add(message);
            }
        }
        return new Batch(matches, version, size + (long) FILTER_BYTES * matches.size());
    }

    private void wake(Set<Reader> wanting, List<CompletableFuture<Long>> woken) {
        for (Reader reader : wanting) {
            CompletableFuture<Long> sleep = sleepers.remove(reader);
            if (sleep != null) {
                woken.add(sleep);
            }
        }
    }

    /** Older batches make room. If that is not enough, it keeps none, and the readers read the log. */
    private void keep(long from, Batch batch) {
        while ((!batches.isEmpty() && bytes + batch.bytes > BYTES_MAX) || !memory.tryTake(batch.bytes)) {
            if (batches.isEmpty()) {
                return;
            }
            free(batches.pollFirstEntry().getValue());
        }
        batches.put(from, batch);
        bytes += batch.bytes;
    }

    private void free(Batch batch) {
        bytes -= batch.bytes;
        memory.release(batch.bytes);
    }

    /** Null if the reader must read the log itself: it is too far behind, or its filters are newer than these messages. */
    synchronized @Nullable LogPage read(Reader reader, long offset, LogPage.Limit limit) {
        if (isClosed) {
            return null;
        }
        if (offset >= next) {
            return new LogPage(List.of(), offset, offset);
        }
        Map.Entry<Long, Batch> first = batches.floorEntry(offset);
        if (first == null || !reader.isKnownAt(first.getValue().version)) {
            return null;
        }
        List<LoggedMessage> page = new ArrayList<>();
        long size = 0;
        for (Batch batch : batches.tailMap(first.getKey()).values()) {
            for (LoggedMessage message : messages(batch, reader.filters())) {
                if (page.size() >= limit.messages() || size >= limit.bytes()) {
                    return new LogPage(page, message.offset(), next);
                }
                if (message.offset() >= offset) {
                    page.add(message);
                    size += message.bytes();
                }
            }
        }
        return new LogPage(page, next, next);
    }

    /** Each once, in order. */
    private static Collection<LoggedMessage> messages(Batch batch, Set<SubjectFilter> filters) {
        List<List<LoggedMessage>> lists = new ArrayList<>(1);
        for (SubjectFilter filter : filters.size() <= batch.matches.size() ? filters : batch.matches.keySet()) {
            List<LoggedMessage> ofFilter = batch.matches.get(filter);
            if (ofFilter != null && filters.contains(filter)) {
                lists.add(ofFilter);
            }
        }
        if (lists.size() == 1) {
            return lists.get(0);
        }
        Set<LoggedMessage> merged = new TreeSet<>(Comparator.comparingLong(LoggedMessage::offset));
        lists.forEach(merged::addAll);
        return merged;
    }

    /**
     * Waits for a message of the reader, who has got all before the offset.
     *
     * @return completes with an offset before which there is no further message for the reader. Null if the tail begins after the offset
     */
    synchronized @Nullable CompletableFuture<Long> sleep(Reader reader, long offset) {
        if (isClosed || offset < (batches.isEmpty() ? next : batches.firstKey())) {
            return null;
        }
        return offset < next
                ? CompletableFuture.completedFuture(offset)
                : sleepers.computeIfAbsent(reader, asleep -> new CompletableFuture<>());
    }

    /** The offset up to which a sleeping reader has missed nothing; 0 if it does not sleep here. */
    synchronized long passed(Reader reader) {
        return sleepers.containsKey(reader) ? next : 0;
    }

    synchronized void forget(Reader reader) {
        sleepers.remove(reader);
    }

    /** Frees the messages before an offset. */
    synchronized void trim(long untilOffset) {
        Map<Long, Batch> old = batches.headMap(untilOffset);
        old.values().forEach(this::free);
        old.clear();
    }

    /** Its readers read the log themselves from now on. */
    void close() {
        List<CompletableFuture<Long>> woken;
        long end;
        synchronized (this) {
            isClosed = true;
            end = next;
            trim(end);
            woken = List.copyOf(sleepers.values());
            sleepers.clear();
        }
        woken.forEach(sleep -> sleep.complete(end));
    }
}
