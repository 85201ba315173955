package io.holdfast.protocols.mqtt.retained;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.retained.RetainedSearch;
import io.holdfast.internal.v1.FoundRetained;
import io.holdfast.internal.v1.ReadRetainedRequest;
import io.holdfast.internal.v1.ReadRetainedResponse;
import io.holdfast.v1.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardedSearchTest {
    /** In the order of rows, which is not that of strings. */
    private static final List<String> SUBJECTS = IntStream.range(10, 60)
            .boxed()
            .flatMap(i -> Stream.of(i + ".a", i + "-a"))
            .toList();

    @ParameterizedTest
    @CsvSource({"2, 1, 1", "3, 7, 1", "8, 1000, 1", "8, 1000, 200000"})
    void shouldReturnEachMessageOnceInBoundedPages(int shards, int messagesMax, int valueBytes) {
        Record record = Record.newBuilder()
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        var request = ReadRetainedRequest.newBuilder().addFilters(">").setMessagesMax(messagesMax);
        List<String> found = new ArrayList<>();
        do {
            ReadRetainedResponse page = ShardedSearch.run(
                            request.build(), shards, (shard, part) -> read(shard, shards, part, record))
                    .join();
            assertThat(page.getMessagesCount()).isBetween(1, messagesMax);
            assertThat(page.getSerializedSize()).isLessThan(RetainedSearch.PAGE_BYTES_MAX);
            page.getMessagesList().forEach(one -> found.add(one.getSubject()));
            request.setAfter(page.getNext());
        } while (!request.getAfter().isEmpty());

        assertThat(found).isEqualTo(SUBJECTS);
    }

    @Test
    void shouldAskOnlyTheShardThatHasAlwaysStoredASubject() {
        List<Integer> asked = new ArrayList<>();
        for (String subject : List.of("a", "b", "c", "sensors.7.temp")) {
            ShardedSearch.run(
                    ReadRetainedRequest.newBuilder().addFilters(subject).build(), 8, (shard, part) -> {
                        asked.add(shard);
                        return CompletableFuture.completedFuture(ReadRetainedResponse.getDefaultInstance());
                    });
        }

        assertThat(asked).containsExactly(1, 4, 7, 5);
    }

    private static CompletableFuture<ReadRetainedResponse> read(
            int shard, int shards, ReadRetainedRequest request, Record record) {
        List<String> rest = SUBJECTS.stream()
                .skip(SUBJECTS.indexOf(request.getAfter()) + 1L)
                .filter(subject -> RetainedShards.shardOf(subject, shards) == shard)
                .toList();
        int most = request.getMessagesMax();
        var page = ReadRetainedResponse.newBuilder().setNext(rest.size() > most ? rest.get(most - 1) : "");
        rest.stream()
                .limit(most)
                .forEach(subject -> page.addMessages(
                        FoundRetained.newBuilder().setSubject(subject).setRecord(record)));
        return CompletableFuture.completedFuture(page.build());
    }
}
