package io.holdfast.protocols.mqtt.retained;

import io.holdfast.consensus.retained.RetainedSearch;
import io.holdfast.internal.v1.FoundRetained;
import io.holdfast.internal.v1.ReadRetainedRequest;
import io.holdfast.internal.v1.ReadRetainedResponse;
import io.holdfast.node.request.Page;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectKeys;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Finds one page of retained MQTT messages in the shards that can have a match. It asks them in turn, so it holds two pages at most. */
final class ShardedSearch {
    private static final Comparator<String> ROW_ORDER =
            Comparator.comparing(subject -> SubjectKeys.of(Subject.parse(subject)), Arrays::compareUnsigned);

    interface Reader {
        CompletableFuture<ReadRetainedResponse> read(int shard, ReadRetainedRequest request);
    }

    private ShardedSearch() {}

    static CompletableFuture<ReadRetainedResponse> run(ReadRetainedRequest request, int shards, Reader reader) {
        List<Integer> asked = request.getFiltersList().stream()
                .flatMap(filter -> shardsOf(filter, shards).boxed())
                .distinct()
                .toList();
        if (asked.size() == 1) {
            return reader.read(asked.get(0), request);
        }
        int messagesMax = Math.max(1, request.getMessagesMax());
        var page = CompletableFuture.completedFuture(ReadRetainedResponse.getDefaultInstance());
        for (int shard : asked) {
            // Twice its share, because subjects are not spread evenly.
            ReadRetainedRequest part = request.toBuilder()
                    .setMessagesMax(Math.max(1, messagesMax / asked.size() * 2))
                    .build();
            page = page.thenCompose(
                    earlier -> reader.read(shard, part).thenApply(found -> merge(earlier, found, messagesMax)));
        }
        return page;
    }

    private static IntStream shardsOf(String filter, int shards) {
        return SubjectFilter.parse(filter).isExact()
                ? IntStream.of(RetainedShards.shardOf(filter, shards))
                : IntStream.range(0, shards);
    }

    private static ReadRetainedResponse merge(ReadRetainedResponse one, ReadRetainedResponse other, int messagesMax) {
        Page<FoundRetained> both = Page.merge(
                List.of(
                        new Page<>(one.getMessagesList(), one.getNext()),
                        new Page<>(other.getMessagesList(), other.getNext())),
                FoundRetained::getSubject,
                ROW_ORDER,
                messagesMax);
        ReadRetainedResponse.Builder page = ReadRetainedResponse.newBuilder().setNext(both.nextToken());
        long bytes = 0;
        for (FoundRetained found : both.items()) {
            bytes += found.getSerializedSize();
            if (bytes > RetainedSearch.PAGE_BYTES_MAX && page.getMessagesCount() > 0) {
                page.setNext(page.getMessages(page.getMessagesCount() - 1).getSubject());
                break;
            }
            page.addMessages(found);
        }
        return page.build();
    }
}
