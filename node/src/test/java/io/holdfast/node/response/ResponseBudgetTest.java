package io.holdfast.node.response;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.TestMemory;
import io.holdfast.node.subject.router.SteppedTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseBudgetTest {
    private static final int MIB = 1 << 20;
    private static final int LARGEST = 17 * MIB;

    private final MemoryBudget root = TestMemory.ofDefaultNode();
    private final MemoryShare share = root.share(MemoryUse.RESPONSES);
    private final SteppedTime timer = new SteppedTime();
    private final ResponseBudget budget = new ResponseBudget(share, timer, timer);

    /** Asks for one response, and reads it at a fixed speed without ever finishing. */
    private final class Reader implements ResponseSink {
        final CompletableFuture<Reservation> granted;
        final long bytesPerSecond;
        boolean isEvicted;

        Reader(ResponseRecipient recipient, int bytesMin, long bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
            granted = recipient.reserve(bytesMin, MIB);
            granted.thenAccept(memory -> memory.sending(this));
        }

        @Override
        public long sentBytes() {
            return TimeUnit.NANOSECONDS.toSeconds(timer.nanoTime()) * bytesPerSecond;
        }

        @Override
        public void evict() {
            isEvicted = true;
            leave();
        }

        void leave() {
            if (!granted.cancel(false)) {
                granted.join().close();
            }
        }
    }

    private ResponseRecipient connection() {
        return budget.recipient(() -> "ann");
    }

    private List<Reader> crowd(int bytesMin, long bytesPerSecond) {
        return Stream.generate(() -> new Reader(connection(), bytesMin, bytesPerSecond))
                .limit(1000)
                .toList();
    }

    private void pass(int seconds) {
        timer.pass(Duration.ofSeconds(seconds));
    }

    @Test
    void shouldGrantSmallResponsesWhileCrowdsWaitForLargerOnes() {
        List<Reader> all = Stream.of(LARGEST, MIB, 100_000, 1)
                .flatMap(bytes -> crowd(bytes, 0).stream())
                .toList();

        try (Reservation small = connection().tryReserve(1, MIB)) {
            assertThat(small.bytes()).isBetween(4096L, MIB - 1L);
            assertThat(share.used()).isLessThanOrEqualTo(share.bytesMax());
        }

        all.forEach(Reader::leave);
        pass(1);
        assertThat(share.used()).isZero();
    }

    @Test
    void shouldServeTheNewestAndTheOldestWaiterWhenHoldersHaveStopped() {
        Reader oldest = crowd(LARGEST, 0).stream()
                .filter(one -> !one.granted.isDone())
                .findFirst()
                .orElseThrow();
        CompletableFuture<Reservation> newest = connection().reserve(LARGEST, LARGEST);

        pass(3);
        assertThat(newest).isNotDone();
        pass(9);

        assertThat(newest).isCompleted();
        assertThat(oldest.granted).isCompleted();
    }

    @Test
    void shouldServeALoneWaiterBetweenTwoCrowds() {
        crowd(LARGEST, 0);
        pass(1);
        CompletableFuture<Reservation> lone = connection().reserve(LARGEST, LARGEST);
        pass(1);
        crowd(LARGEST, 0);

        pass(25);

        assertThat(lone).isCompleted();
    }

    @Test
    void shouldServeANewConnectionThatBeginsToWaitAmidOldOnes() {
        List<ResponseRecipient> followers =
                Stream.generate(this::connection).limit(1000).toList();
        pass(1);

        followers.subList(0, 500).forEach(one -> new Reader(one, LARGEST, 0));
        CompletableFuture<Reservation> newcomer = connection().reserve(LARGEST, LARGEST);
        followers.subList(500, 1000).forEach(one -> new Reader(one, LARGEST, 0));
        pass(12);

        assertThat(newcomer).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeNewConnectionsOfEachOwnerBesideCrowdsThatReconnect(boolean hasOnlyItsGuarantee) {
        List<String> owners = List.of("ann", "bob", "cid", "dan");
        if (hasOnlyItsGuarantee) {
            root.share(MemoryUse.STATE).take(root.share(MemoryUse.STATE).available());
        }
        List<Reader> slow = new ArrayList<>();
        for (String owner : owners) {
            Stream.generate(() -> new Reader(budget.recipient(() -> owner), LARGEST, 1000))
                    .limit(250)
                    .forEach(slow::add);
        }
        pass(2);

        List<CompletableFuture<Void>> fast = Stream.concat(owners.stream(), owners.stream())
                .map(owner ->
                        budget.recipient(() -> owner).reserve(LARGEST, LARGEST).thenAccept(Reservation::close))
                .toList();
        for (int second = 0; second < 60; second++) {
            pass(1);
            slow.replaceAll(one ->
                    one.isEvicted ? new Reader(one.granted.join().recipient().sibling(), LARGEST, 1000) : one);
        }

        assertThat(fast).allMatch(CompletableFuture::isDone);
    }

    /** Their connections take the common memory, so only one of the largest responses fits at a time. */
    @ParameterizedTest
    @CsvSource({"false, 40, 15", "true, 40, 30", "true, 180, 60"})
    void shouldServeTheLargestResponsesBesideTenThousandClients(boolean reconnect, int startSecond, int secondsMax) {
        root.share(MemoryUse.CONNECTIONS).take(root.share(MemoryUse.CONNECTIONS).available());
        List<Reader> slow = new ArrayList<>();
        IntStream.range(0, 10_000)
                .forEach(i -> slow.add(new Reader(budget.recipient(() -> "port " + i % 5), LARGEST, 1000)));
        List<CompletableFuture<Void>> fast = new ArrayList<>();

        int second = 0;
        while (second < 600 && (fast.isEmpty() || !fast.stream().allMatch(CompletableFuture::isDone))) {
            pass(1);
            slow.replaceAll(one -> reconnect && one.isEvicted
                    ? new Reader(one.granted.join().recipient().sibling(), LARGEST, 1000)
                    : one);
            if (++second == startSecond) {
                IntStream.range(0, 10)
                        .forEach(i -> fast.add(budget.recipient(() -> "port " + i % 5)
                                .reserve(LARGEST, LARGEST)
                                .thenAccept(Reservation::close)));
            }
        }

        assertThat(second - startSecond).isLessThanOrEqualTo(secondsMax);
    }

    @Test
    void shouldKeepAProvenReaderGoingBesideACrowd() {
        ResponseRecipient fast = connection();
        new Reader(fast, LARGEST, 0).leave();
        crowd(LARGEST, 0);

        for (int i = 0; i < 10; i++) {
            Reader next = new Reader(fast, LARGEST, 0);
            assertThat(next.granted).isCompleted();
            next.leave();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LARGEST})
    void shouldLetConnectionsTakeTurnsHoweverManyReadsTheyHaveSent(int bytesReadBefore) {
        ResponseRecipient modest = connection();
        ResponseRecipient greedy = connection();
        modest.hasRead(bytesReadBefore, 0);
        greedy.hasRead(bytesReadBefore, 0);
        Reservation all = budget.recipient(() -> "bob").count(share.bytesMax());
        List<ResponseRecipient> served = new ArrayList<>();
        for (int i = 0; i <= 200; i++) {
            (i == 100 ? modest : greedy).reserve(MIB * 5, MIB * 5).thenAccept(memory -> {
                served.add(memory.recipient());
                memory.close();
            });
        }

        all.resize(share.bytesMax() / 8 * 3 - MIB); // room for one at a time
        pass(1);

        assertThat(served).hasSize(201);
        assertThat(served.indexOf(modest)).isLessThan(5);
    }

    @Test
    void shouldEvictNobodyWhileNobodyWaits() {
        Reader stopped = new Reader(connection(), LARGEST, 0);

        pass(60);

        assertThat(stopped.isEvicted).isFalse();
    }

    @Test
    void shouldKeepSlowReadersThatMakeProgress() {
        List<Reader> slow = crowd(MIB, 20_000);

        pass(40);

        assertThat(slow).noneMatch(one -> one.isEvicted);
    }

    @Test
    void shouldLeaveVerySlowReadersOnlyHalfOfTheirClass() {
        List<Reader> verySlow = crowd(LARGEST, 1000);
        CompletableFuture<Reservation> newest = connection().reserve(LARGEST, LARGEST);

        pass(40);

        assertThat(newest).isCompleted();
        assertThat(verySlow.get(0).isEvicted).isFalse();
    }

    @Test
    void shouldKeepMemoryFromReadersThatAreKnownAsSlow() {
        List<ResponseRecipient> slow =
                Stream.generate(this::connection).limit(200).toList();
        List<Reader> first = slow.stream().map(one -> new Reader(one, 1, 1000)).toList();
        pass(2);
        first.forEach(Reader::leave);

        slow.forEach(one -> one.reserve(MIB, MIB));

        assertThat(connection().tryReserve(MIB, MIB)).isNotNull();
    }

    @Test
    void shouldLetNeitherOneConnectionNorOneOwnerTakeAll() {
        ResponseRecipient greedy = connection();
        for (int stream = 0; stream < 1000; stream++) {
            greedy.reserve(MIB, MIB);
        }
        assertThat(connection().tryReserve(MIB, MIB)).isNotNull();

        crowd(MIB, 0);

        assertThat(connection().tryReserve(MIB, MIB)).isNull();
        assertThat(budget.recipient(() -> "bob").tryReserve(MIB, MIB)).isNotNull();
    }

    @Test
    void shouldCountMovedBytesOnceAndNoneAfterClosing() {
        Reservation whole = connection().count(1000);
        Reservation part = whole.split(400, connection());
        assertThat(share.used()).isEqualTo(1000);

        whole.close();
        whole.resize(5000);
        assertThat(share.used()).isEqualTo(400);

        whole.replaceBy(part);
        assertThat(share.used()).isZero();
    }
}
