package io.holdfast.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TransactionStamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StampedWritesTest {
    private final StampedWrites<String> writes = new StampedWrites<>();
    private final List<CompletableFuture<TransactionStamp>> enlistments = new ArrayList<>();
    private final List<String> begun = new ArrayList<>();
    private final CompletableFuture<Void> stored = new CompletableFuture<>();

    @Test
    void shouldBeginWritesInTheirOrderWithOneStamp() {
        write("first", () -> write("during the first", () -> {}));
        write("second", () -> {});
        assertThat(begun).isEmpty();

        enlistments.get(0).complete(stamp(1));
        write("later", () -> {});

        assertThat(begun).containsExactly("first 1", "second 1", "during the first 1", "later 1");
        assertThat(enlistments).hasSize(1);
    }

    @Test
    void shouldForgetTheStampBeforeTheLastWriteIsAnswered() {
        CompletableFuture<Void> next = write("first", () -> {}).thenCompose(ok -> write("next", () -> {}));
        enlistments.get(0).complete(stamp(1));

        stored.complete(null);
        enlistments.get(1).complete(stamp(2));

        assertThat(next).isCompleted();
        assertThat(begun).containsExactly("first 1", "next 2");
    }

    @Test
    void shouldFailTheWaitingWritesAndAskAgainForTheNext() {
        List<CompletableFuture<Void>> refused = List.of(write("first", () -> {}), write("second", () -> {}));

        enlistments.get(0).completeExceptionally(Refusal.invalid("no"));
        write("again", () -> {});
        enlistments.get(1).complete(stamp(1));

        assertThat(refused).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(begun).containsExactly("again 1");
    }

    private CompletableFuture<Void> write(String name, Runnable meanwhile) {
        return writes.run("writer", this::enlist, stamp -> {
            begun.add(name + " " + stamp.getNumber());
            meanwhile.run();
            return stored;
        });
    }

    private CompletableFuture<TransactionStamp> enlist() {
        CompletableFuture<TransactionStamp> enlistment = new CompletableFuture<>();
        enlistments.add(enlistment);
        return enlistment;
    }

    private static TransactionStamp stamp(long number) {
        return TransactionStamp.newBuilder().setNumber(number).build();
    }
}
