package io.holdfast.protocols.mqtt.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnreleasedIdsTest {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final int LAST = 3 * UnreleasedIds.RECENT_MAX;

    private final UnreleasedIds ids = new UnreleasedIds();
    private final List<Integer> stored = new ArrayList<>();

    @Test
    void shouldStoreAgainOnlyAfterAFailureOrARelease() {
        offer(1, CompletableFuture.failedFuture(new IllegalStateException("refused")));
        IntStream.rangeClosed(2, LAST).forEach(id -> offer(id, DONE));
        assertThat(List.of(ids.release(2), ids.release(LAST))).containsOnly(true);
        assertThat(List.of(ids.release(2), ids.release(LAST))).containsOnly(false);
        stored.clear();

        IntStream.rangeClosed(1, LAST).forEach(id -> offer(id, DONE));

        assertThat(stored).containsExactly(1, 2, LAST);
    }

    @Test
    void shouldLetARepeatedMessageWaitForItsFirstCopy() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        offer(1, first);
        IntStream.rangeClosed(2, LAST).forEach(id -> offer(id, DONE));

        assertThat(offer(1, DONE)).isSameAs(first);
    }

    private CompletableFuture<Void> offer(int packetId, CompletableFuture<Void> result) {
        return ids.storeOnce(packetId, () -> {
            stored.add(packetId);
            return result;
        });
    }
}
