package io.holdfast.node.subject.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.node.request.Headers;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ReadLastValuesRequest;
import io.holdfast.v1.ReadLastValuesResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Partitions answer with short pages, empty pages and failures, and the reader begins again in the middle. */
class LastValueMergeTest {
    private static final long[] SEEDS = Seeds.many(40);
    private static final ByteString LARGE = ByteString.copyFrom(new byte[300_000]);

    @Test
    void shouldGiveTheLatestRecordOfEachSubjectOnceAndInOrder() {
        for (long seed : SEEDS) {
            Topic topic = new Topic(new Random(seed));
            List<String> found = new ArrayList<>();
            LastValueMerge merge = topic.merge();
            Subject after = null;
            for (boolean hasMore = true; hasMore; ) {
                LastValueMerge.Page page = merge.page(after, LastValueMerge.PAGE_BYTES)
                        .exceptionally(failure -> null)
                        .join();
                if (page != null) {
                    assertThat(page.records().values().stream()
                                    .mapToLong(StoredRecord::getSerializedSize)
                                    .sum())
                            .as("seed %d", seed)
                            .isLessThanOrEqualTo(1 << 20);
                    page.records().values().forEach(record -> found.add(place(record)));
                    after = page.through();
                    hasMore = after != null;
                }
                merge = topic.random.nextInt(5) == 0 ? topic.merge() : merge;
            }

            assertThat(found)
                    .as("seed %d", seed)
                    .isEqualTo(topic.latest.values().stream()
                            .map(LastValueMergeTest::place)
                            .toList());
        }
    }

    private static String place(StoredRecord record) {
        return record.getRecord().getSubject() + " " + record.getPartition() + "@" + record.getOffset();
    }

    private static final class Topic {
        private final Random random;
        private final Map<Integer, NavigableMap<Subject, StoredRecord>> partitions = new HashMap<>();
        private final Map<Integer, Long> ends = new HashMap<>();
        private final NavigableMap<Subject, StoredRecord> latest = new TreeMap<>();

        Topic(Random random) {
            this.random = random;
            int count = 1 + random.nextInt(9);
            ends.put(count, 0L);
            for (int time = random.nextInt(200); time < 200; time++) {
                int partition = random.nextInt(count);
                // A dash sorts before a dot in text, but not in subjects.
                Subject subject = Subject.parse((random.nextBoolean() ? "a." : "a-b.") + random.nextInt(40));
                StoredRecord record = StoredRecord.newBuilder()
                        .setPartition(partition)
                        .setOffset(ends.merge(partition, 1L, Long::sum) - 1)
                        .setAppendTime(Headers.timestamp(time))
                        .setRecord(Record.newBuilder()
                                .setSubject(subject.toString())
                                .setValue(random.nextInt(8) == 0 ? LARGE : ByteString.EMPTY))
                        .build();
                partitions.computeIfAbsent(partition, first -> new TreeMap<>()).put(subject, record);
                latest.put(subject, record);
            }
        }

        LastValueMerge merge() {
            return new LastValueMerge(
                    TopicPartition.getDefaultInstance(), List.of(">"), ends, (request, grant) -> read(request));
        }

        private CompletableFuture<ReadLastValuesResponse> read(ReadLastValuesRequest request) {
            int partition = request.getPartition().getPartition();
            assertThat(request.getUntilOffset()).isEqualTo(ends.get(partition));
            if (random.nextInt(30) == 0) {
                return CompletableFuture.failedFuture(new IOException("no answer"));
            }
            NavigableMap<Subject, StoredRecord> left = request.getAfterSubject().isEmpty()
                    ? partitions.get(partition)
                    : partitions.get(partition).tailMap(Subject.parse(request.getAfterSubject()), false);
            int size = random.nextInt(1 + Math.min(request.getPageSize(), 20));
            return CompletableFuture.completedFuture(ReadLastValuesResponse.newBuilder()
                    .addAllRecords(left.values().stream().limit(size).toList())
                    .setNextPageToken(size > left.size() ? "" : "more")
                    .build());
        }
    }
}
