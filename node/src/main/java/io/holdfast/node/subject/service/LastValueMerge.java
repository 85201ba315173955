package io.holdfast.node.subject.service;

import io.holdfast.node.request.Headers;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The last record of each subject in a topic, page by page in the order of the subjects. A subject can be in several partitions: the
 * latest append wins. For a page, each partition returns its next subjects, and the page ends where the first of these answers ends. So
 * the memory does not depend on the number of partitions. One page at a time.
 */
final class LastValueMerge {
    static final int PAGE_BYTES = 1 << 20;
    private static final int READS_MAX = 4;
    /** Records that all partitions together are asked for. */
    private static final int ASKED_MAX = 20_000;

    private static final int ASKED_MIN = 4;
    private static final int ASKED_OF_ONE_MAX = 1_000;
    /** Within a millisecond, a partition that has taken keys from another one is later. It has the higher number. */
    private static final Comparator<StoredRecord> BY_APPEND = Comparator.<StoredRecord>comparingLong(
                    record -> Headers.millis(record.getAppendTime()))
            .thenComparingInt(StoredRecord::getPartition);

    private final ReadLastValuesRequest template;
    private final Map<Integer, Long> ends;
    private final BiFunction<ReadLastValuesRequest, MemoryGrant, CompletableFuture<ReadLastValuesResponse>> read;
    /** How many records to ask for, of each partition that can have more. */
    private final Map<Integer, Integer> asked = new HashMap<>();

    /** @param through the next page begins after this subject; null if this page is the last */
    record Page(
            NavigableMap<Subject, StoredRecord> records,
            @Nullable Subject through) {}

    /** @param ends only records before these offsets count, by partition */
    LastValueMerge(
            TopicPartition topic,
            List<String> filters,
            Map<Integer, Long> ends,
            BiFunction<ReadLastValuesRequest, MemoryGrant, CompletableFuture<ReadLastValuesResponse>> read) {
        this.template = ReadLastValuesRequest.newBuilder()
                .setPartition(topic)
                .addAllSubjects(filters)
                .build();
        this.ends = Map.copyOf(ends);
        this.read = read;
        ends.forEach((partition, end) -> {
            if (end > 0) {
                asked.put(partition, Math.max(ASKED_MIN, ASKED_OF_ONE_MAX / ends.size()));
            }
        });
    }

    /** After a failure, the same page can be asked for again. Fails as {@link MemoryGrant#need} if a record exceeds the size. */
    CompletableFuture<Page> page(@Nullable Subject after, long bytesMax) {
        Round round = new Round(after, bytesMax);
        CompletableFuture<?>[] readers = new CompletableFuture<?>[READS_MAX];
        for (int i = 0; i < readers.length; i++) {
            readers[i] = round.readRemaining();
        }
        return CompletableFuture.allOf(readers).thenApply(ok -> round.page());
    }

    /** @param subjects that a partition has returned for a page */
    private record Answer(List<Subject> subjects, boolean hasMore) {}

    /** The reads for one page. They end on any thread. */
    private final class Round {
        private final String after;
        private final long bytesMax;

        // Guarded by this object.
        private final Deque<Integer> remaining = new ArrayDeque<>(asked.keySet());
        private final Map<Integer, Answer> answers = new HashMap<>();
        private final NavigableMap<Subject, StoredRecord> records = new TreeMap<>();
        private long bytes;
        private @Nullable Subject through;

        Round(@Nullable Subject after, long bytesMax) {
            this.bytesMax = bytesMax;
            this.after = after == null ? "" : after.toString();
        }

        CompletableFuture<Void> readRemaining() {
            Integer partition;
            synchronized (this) {
                partition = remaining.poll();
            }
            if (partition == null) {
                return CompletableFuture.completedFuture(null);
            }
            ReadLastValuesRequest request = template.toBuilder()
                    .setPartition(template.getPartition().toBuilder().setPartition(partition))
                    .setUntilOffset(ends.getOrDefault(partition, 0L))
                    .setAfterSubject(after)
                    .setPageSize(asked.getOrDefault(partition, ASKED_MIN))
                    .build();
            return readSome(request).thenCompose(response -> {
                add(partition, response);
                return readRemaining();
            });
        }

        /** A page without records does not say how far the partition has looked. */
        private CompletableFuture<ReadLastValuesResponse> readSome(ReadLastValuesRequest request) {
            CompletableFuture<ReadLastValuesResponse> found = new CompletableFuture<>();
            readSome(request, found);
            return found;
        }

        private void readSome(ReadLastValuesRequest request, CompletableFuture<ReadLastValuesResponse> found) {
            read.apply(request, MemoryGrant.upTo(bytesMax)).whenComplete((response, failure) -> {
                if (failure != null) {
                    found.completeExceptionally(failure);
                } else if (response.getRecordsCount() > 0
                        || response.getNextPageToken().isEmpty()) {
                    found.complete(response);
                } else {
                    readSome(
                            request.toBuilder()
                                    .setPageToken(response.getNextPageToken())
                                    .build(),
                            found);
                }
            });
        }

        private synchronized void add(int partition, ReadLastValuesResponse response) {
            String topic = template.getPartition().getTopic();
            List<Subject> subjects = response.getRecordsList().stream()
                    .map(record -> Subject.parse(FollowedHome.subject(record, topic)))
                    .toList();
            boolean hasMore = !response.getNextPageToken().isEmpty();
            answers.put(partition, new Answer(subjects, hasMore));
            if (hasMore && isInPage(subjects.get(subjects.size() - 1))) {
                through = subjects.get(subjects.size() - 1);
            }
            for (int i = 0; i < subjects.size() && isInPage(subjects.get(i)); i++) {
                StoredRecord record = response.getRecords(i);
                StoredRecord other = records.get(subjects.get(i));
                if (other == null || BY_APPEND.compare(record, other) > 0) {
                    records.put(subjects.get(i), record);
                    bytes += record.getSerializedSize() - (other == null ? 0 : other.getSerializedSize());
                }
            }
            while (!records.isEmpty() && !isInPage(records.lastKey())) {
                removeLast();
            }
            while (bytes > Math.min(PAGE_BYTES, bytesMax) && records.size() > 1) {
                removeLast();
                through = records.lastKey();
            }
        }

        private boolean isInPage(Subject subject) {
            return through == null || subject.compareTo(through) <= 0;
        }

        private void removeLast() {
            bytes -= records.pollLastEntry().getValue().getSerializedSize();
        }

        synchronized Page page() {
            answers.forEach((partition, answer) -> {
                int used = (int) answer.subjects.stream().filter(this::isInPage).count();
                if (used == answer.subjects.size() && !answer.hasMore) {
                    asked.remove(partition);
                } else {
                    int most = Math.min(ASKED_OF_ONE_MAX, ASKED_MAX / answers.size());
                    asked.put(partition, Math.max(ASKED_MIN, Math.min(most, 2 * used)));
                }
            });
            return new Page(records, through);
        }
    }
}
