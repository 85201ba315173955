package io.holdfast.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.WakeUps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Each item is its own size in bytes. */
class PeerStreamTest {
    private static final int UNWRITABLE = 13;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private boolean hasRoom = true;

    private final PeerTransport<String> transport = new PeerTransport<>() {
        @Override
        public void send(String message) {
            events.add(message);
        }

        @Override
        public void close() {
            events.add("closed");
        }
    };

    private final PeerStream<Integer> stream = new PeerStream<>(transport, tasks::add, 100, Integer::longValue) {
        @Override
        protected boolean hasRoom() {
            return hasRoom;
        }

        @Override
        protected void write(List<Integer> batch, long bytes) {
            if (batch.contains(UNWRITABLE)) {
                throw new IllegalStateException("expected by the test");
            }
            transport.send(batch.toString());
        }

        @Override
        protected void discarded(Integer item) {
            events.add("discarded " + item);
        }

        @Override
        protected void ended() {
            events.add("ended");
        }
    };

    private List<String> run() {
        events.clear();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return events;
    }

    @Test
    void shouldWriteWhatHasCollectedInBoundedBatches() {
        List.of(60, 50, 1, 600_000, 2).forEach(stream::send);

        assertThat(tasks).hasSize(1);
        assertThat(run()).containsExactly("[60, 50]", "[1]", "[600000]", "[2]");
    }

    @Test
    void shouldFlushAfterTheWorkOfTheSender() {
        WakeUps.together(() -> {
            stream.sendAfterWork(1);
            assertThat(tasks).isEmpty();
        });

        assertThat(run()).containsExactly("[1]");
    }

    @Test
    void shouldKeepItemsUntilThereIsRoom() {
        hasRoom = false;
        List.of(1, 2, 3).forEach(stream::send);
        assertThat(run()).containsExactly("[]");

        stream.removeUnsent(item -> item == 2);
        hasRoom = true;
        stream.flushSoon();

        assertThat(stream.itemCount()).isEqualTo(2);
        assertThat(run()).containsExactly("[1, 3]");
        assertThat(stream.itemCount()).isEqualTo(2);
    }

    @Test
    void shouldSendHeartbeatsUntilTheOtherEndIsSilent() {
        stream.tick(1);
        stream.heard();
        stream.tick(1);
        assertThat(run()).containsExactly("[]");

        stream.tick(1);
        assertThat(run()).containsExactly("closed", "ended");
    }

    @Test
    void shouldEndOnceAndDiscardTheRest() {
        stream.send(1);
        stream.end();
        assertThat(run()).containsExactly("discarded 1", "closed", "ended");

        stream.send(2);
        stream.end();
        assertThat(run()).containsExactly("discarded 2");
    }

    @Test
    void shouldEndIfAWriteFails() {
        stream.send(UNWRITABLE);

        assertThat(run()).containsExactly("closed", "ended");
    }
}
